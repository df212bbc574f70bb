import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

import { eventually, type Lab, type LabMachine, openLab, startLoad } from '../harness/index.ts';
import { traces } from '../harness/traces.ts';

const PING = ['bash', '-c', 'exec 3<>/dev/tcp/$0/9 && echo answered'] as const;
const REFUSAL_DEADLINE_MS = 1_500;

/** Whether packets arrive in both directions: a closed port answers with a refusal. */
const reaches = async (from: LabMachine, to: LabMachine): Promise<boolean> => {
  const result = await from.exec([...PING, to.address], { reject: false, timeoutMs: REFUSAL_DEADLINE_MS });
  return result.stderr.includes('refused');
};

describe('the lab', () => {
  let before: string[];
  let lab: Lab;
  let b1: LabMachine;
  let b2: LabMachine;
  let b3: LabMachine;

  beforeAll(async () => {
    before = await traces();
    lab = await openLab({
      machines: 3,
      bare: true,
      shape: { b2: { init: 'none', memBytes: 512 * 2 ** 20 }, b3: { release: 13 } },
    });
    [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
  });

  afterAll(async () => lab.close());

  test('a second lab is refused with the process that uses the first one', async () => {
    await expect(openLab({ machines: 1, bare: true })).rejects.toThrow(/already in use since/);
  });

  test('a command gets its input and returns its output, errors and exit code', async () => {
    const result = await b1.exec(['sh', '-c', 'cat; echo trouble >&2; exit 7'], {
      input: 'hello\n',
      reject: false,
    });
    expect(result).toEqual({ stdout: 'hello\n', stderr: 'trouble\n', exitCode: 7 });
    await expect(b1.exec(['false'])).rejects.toThrow(/ended with 1/);
  });

  test('after the time limit, a command is killed with its children', async () => {
    const result = await b1.exec(['sh', '-c', 'sleep 4711; true'], { timeoutMs: 300, reject: false });
    expect(result.exitCode).toBe(124);
    await eventually(
      'the child has ended',
      async () => (await b1.exec(['pgrep', '-f', 'sleep 4711'], { reject: false })).exitCode === 1,
      { deadlineMs: 5_000 },
    );
  });

  test('a machine with systemd and a container have their own limits and disks', async () => {
    expect((await b1.exec(['systemctl', 'is-system-running'], { reject: false })).stdout.trim()).toBe(
      'running',
    );
    expect((await b2.exec(['test', '-d', '/run/systemd/system'], { reject: false })).exitCode).toBe(1);
    const limit = '/sys/fs/cgroup/memory/memory.limit_in_bytes';
    expect((await b1.readFile(limit)).trim()).toBe(String(2 * 2 ** 30));
    expect((await b2.readFile(limit)).trim()).toBe(String(512 * 2 ** 20));
    expect((await b1.exec(['stat', '-f', '-c', '%T', '/srv'])).stdout.trim()).toBe('xfs');
    expect((await b1.exec(['sh', '-c', 'command -v curl haproxy'], { reject: false })).stdout).toBe('');
  });

  test('Debian 13 boots in the same lab', async () => {
    expect(await b3.readFile('/etc/os-release')).toContain('VERSION_ID="13"');
    expect((await b3.exec(['systemctl', 'is-system-running'])).stdout.trim()).toBe('running');
  });

  test('put and get copy files and folders', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'lab-'));
    await writeFile(join(folder, 'a'), 'one', { mode: 0o750 });
    await b1.put(folder, '/root/in');
    await b1.get('/root/in/a', join(folder, 'b'));
    expect(await readFile(join(folder, 'b'), 'utf8')).toBe('one');
    expect((await b1.exec(['stat', '-c', '%a', '/root/in/a'])).stdout.trim()).toBe('750');
    await rm(folder, { recursive: true });
  });

  test('the disk stays after a power loss', async () => {
    for (const machine of [b1, b2]) {
      await machine.writeFile('/srv/kept', machine.name);
      await machine.writeFile('/etc/kept', machine.name);
      await machine.kill();
      expect(await machine.state()).toBe('off');
      await expect(machine.exec(['true'])).rejects.toThrow(/is off/);
      await machine.start();
      expect(await machine.readFile('/srv/kept')).toBe(machine.name);
      expect(await machine.readFile('/etc/kept')).toBe(machine.name);
    }
  });

  test('a link is cut in one or both directions, and restored', async () => {
    expect(await reaches(b1, b2)).toBe(true);
    await b1.cut(b2);
    expect(await reaches(b1, b2)).toBe(false);
    await b2.kill();
    await b2.start();
    expect(await reaches(b1, b2)).toBe(false);
    await b1.mend(b2);
    expect(await reaches(b1, b2)).toBe(true);
    await b2.cut(b1, { oneWay: true });
    expect(await reaches(b1, b2)).toBe(false);
    await b2.mend(b1);
  });

  test('packets are dropped until the loss is set to 0', async () => {
    await b2.loss(100);
    expect(await reaches(b1, b2)).toBe(false);
    await b2.loss(0);
    expect(await reaches(b1, b2)).toBe(true);
  });

  test('a load reports every request', async () => {
    const failures: number[] = [];
    const load = startLoad({
      url: `http://${b1.address}:9/`,
      requestsPerSecond: 100,
      onFailure: ({ atMs }) => failures.push(atMs),
    });
    await eventually('some requests have failed', async () => failures.length > 10, { deadlineMs: 5_000 });
    const report = await load.stop();
    expect(report).toMatchObject({ ok: 0, failed: report.sent, kinds: { refused: report.sent } });
    expect(failures).toHaveLength(report.sent);
  });

  test('several links can be changed at the same time', async () => {
    await Promise.all([b1.cut(b2), b1.loss(1), b2.loss(1)]);
    expect(await reaches(b1, b2)).toBe(false);
    await Promise.all([b1.mend(b2), b1.loss(0), b2.loss(0)]);
    expect(await reaches(b1, b2)).toBe(true);
  });

  test('a frozen machine runs no commands until it is thawed', async () => {
    const before = await b1.readFile('/proc/sys/kernel/random/boot_id');
    await b1.freeze();
    expect(await b1.state()).toBe('frozen');
    await expect(b1.exec(['true'])).rejects.toThrow(/is frozen/);
    await b1.thaw();
    expect(await b1.readFile('/proc/sys/kernel/random/boot_id')).toBe(before);
  });

  test('close removes everything from the host, also if a process waits for a frozen disk', async () => {
    await b1.exec(['fsfreeze', '--freeze', '/srv']);
    await b1.exec(['systemd-run', '--unit=writer', '--service-type=exec', 'mkdir', '/srv/waits']);
    await lab.close();
    expect(await traces()).toEqual(before);
  });
});

test('close reports the crash of an agent, also on a machine that is off or frozen', async () => {
  const before = await traces();
  const lab = await openLab({ machines: 3, bare: true });
  const agents = { b1: 'echo Node.js v24.0.0; exit 1', b2: 'kill -SEGV 0', b3: 'kill -KILL 0' };
  for (const [name, script] of Object.entries(agents)) {
    const machine = lab.machine(name);
    await machine.exec(['systemd-run', '--unit=muster', '--wait', 'sh', '-c', script], { reject: false });
    await eventually(
      `the journal of ${name} has the end of the agent`,
      async () => (await machine.exec(['journalctl', '--unit=muster'])).stdout.includes('Failed with result'),
      { deadlineMs: 30_000 },
    );
  }
  await lab.machine('b1').kill();
  await lab.machine('b2').freeze();

  const message = await lab.close().then(() => '', String);

  // Scenarios kill agents on purpose, so b3 has no crash.
  expect(message.match(/^b\d(?=: )/gm)).toEqual(['b1', 'b2']);
  expect(await traces()).toEqual(before);
});
