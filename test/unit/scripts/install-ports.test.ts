import { spawn } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { InstallStage } from '../../support/install-stage.ts';

/** Starts a program that listens on a free TCP port. */
async function startServer(): Promise<{ readonly pid: string; readonly port: string }> {
  const program = `const server = net.createServer().listen(0, '127.0.0.1', () => console.log('%i', server.address().port))`;
  const child = spawn(process.execPath, ['--eval', program]);
  onTestFinished(() => void child.kill());
  const printed: unknown[] = await once(child.stdout, 'data');
  return { pid: String(child.pid), port: String(printed[0]).trim() };
}

describe('the check of the ports', () => {
  let stage: InstallStage;

  beforeEach(() => {
    stage = new InstallStage();
  });

  afterEach(() => rmSync(stage.folder, { recursive: true }));

  it('names the program that uses a UDP port', async () => {
    const socket = createSocket('udp4').bind(0, '127.0.0.1');
    await once(socket, 'listening');
    stage.set('ports', `${socket.address().port}/udp`);
    const { all } = await stage.run(['--check']);
    socket.close();
    expect(all).toMatch(/port \d+\/udp is in use by node \(process \d+\)/);
  });

  it('reports a port whose process it cannot see', async () => {
    const { port } = await startServer();
    stage.set('ports', port);
    stage.stub('find', 'true');
    expect((await stage.run(['--check'])).all).toContain(`port ${port} is in use by a process that is not`);
  });

  it('does not report a port whose process ends during the check', async () => {
    const { pid, port } = await startServer();
    stage.set('ports', port);
    const end = `kill ${pid}; while [ -e /proc/${pid} ]; do sleep 0.05; done`;
    stage.stub('find', `case $* in *socket:*) ${end} ;; esac`);
    expect((await stage.run(['--check'])).all).not.toContain('is in use');
  });
});
