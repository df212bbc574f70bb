import { beforeEach, describe, expect, it } from 'vitest';
import { openManifest } from '../../../../agent/host/manifest.ts';
import { runInit } from '../../../../agent/install/init.ts';
import { neededPackages } from '../../../../agent/install/packages.ts';
import { debianRelease } from '../../../../roles/model/debian-releases.ts';
import { asMusterError } from '../../../../roles/model/errors.ts';
import { type FakeClock, settle } from '../../../support/fake-clock.ts';
import { sampleEvent } from '../../../support/fake-handle.ts';
import { type FakeMachine, fakeMachine, healthyStatus } from '../../../support/fake-machine.ts';

const debian12 = debianRelease({ version: '12' });

const options = { json: false };

describe('muster init', () => {
  let machine: FakeMachine;

  beforeEach(() => {
    machine = fakeMachine();
    machine.files.put('/opt/muster/current/VERSION', '1.0-test\n');
    machine.questions.answers.set('http://10.0.0.5/', { ok: true, status: 200, text: 'hello' });
  });

  it('makes a cluster with one node, in numbered steps', async () => {
    await runInit(options, machine);

    expect(machine.packages.calls).toEqual([`install ${neededPackages(debian12).join(' ')}`]);
    expect(machine.agent.calls).toEqual(['prepare', 'start']);
    const steps = machine.talk.lines.filter((line) => line.startsWith('['));
    expect(steps.map((line) => line.slice(0, 5))).toEqual(['[3/7]', '[4/7]', '[5/7]', '[6/7]', '[7/7]']);
    expect(machine.talk.lines).toContain('  http://10.0.0.5/');
    expect(machine.talk.lines).toContain('risk: there is one node');
    expect(machine.talk.lines.at(-1)).toMatch(/^Next: muster status/);
  });

  it('makes secrets readable only by root', async () => {
    await runInit(options, machine);
    const { files, directories } = machine.files;
    for (const name of ['identity.json', 'decisions.json', 'manifest.json', 'pki/ca.key', 'pki/node.key']) {
      expect(files.get(`/var/lib/muster/${name}`)?.mode, name).toBe(0o600);
    }
    expect(directories.get('/var/lib/muster')?.mode).toBe(0o711);
  });

  it('records all new packages in the manifest', async () => {
    machine.packages.dependencies.set(neededPackages(debian12)[0] ?? '', ['libthing']);
    await runInit(options, machine);
    const { packages } = (await openManifest(machine.files, '/var/lib/muster')).entries();
    expect(packages).toEqual(expect.arrayContaining(['libthing', ...neededPackages(debian12)]));
  });

  it('changes nothing on a second run', async () => {
    await runInit(options, machine);
    const before = new Map(machine.files.files);
    machine.agent.calls.length = 0;
    await runInit({ ...options, name: 'another' }, machine);
    expect(machine.agent.calls).toEqual(['prepare']);
    expect([...machine.files.files]).toEqual([...before]);
    expect(machine.talk.lines.join('\n')).toContain('this node keeps its name web-1');
  });

  it('restarts an agent with another version', async () => {
    await runInit(options, machine);
    machine.agent.calls.length = 0;
    machine.agent.status = healthyStatus('0.9-test');
    machine.agent.restart = async () => {
      machine.agent.calls.push('restart');
      machine.agent.status = healthyStatus('1.0-test');
    };
    await runInit(options, machine);
    expect(machine.agent.calls).toEqual(['prepare', 'restart']);
  });

  it('saves the earlier configuration of packages that it installs', async () => {
    machine.files.put('/etc/haproxy/haproxy.cfg', 'mine');
    await runInit(options, machine);
    expect(machine.commands.lines).toContain(
      'tar --directory / --create --file /var/lib/muster/former/earlier.tar.new etc/haproxy',
    );
  });

  it('shows the roles that get ready meanwhile', async () => {
    machine.agent.answers.set('/v1/events', {
      schemaVersion: 1,
      events: [sampleEvent(1, { id: 'web.ready', sentence: 'web is ready' })],
    });
    await runInit(options, machine);
    expect(machine.talk.lines).toContain('      web is ready');
  });

  it('fails after two minutes, with the reason', async () => {
    const status = healthyStatus('1.0-test');
    machine.agent.status = {
      ...status,
      verdict: { level: 'critical', sentence: 'nothing is served' },
      nodes: [
        {
          id: 'nbbbbbbbbbbbb',
          name: 'web-1',
          address: '10.0.0.5',
          self: true,
          verdict: 'alive',
          drained: false,
          roles: [{ role: 'web', state: 'failing', reason: 'Apache does not answer' }],
        },
      ],
    };
    const run = failureOf(runInit(options, machine));
    await waitForTimeout(machine.clock);
    expect(await run).toMatchObject({ code: 'not-serving', why: 'web: Apache does not answer' });
  });

  it('shows the end of the log if the agent never answers', async () => {
    machine.agent.status = undefined;
    machine.agent.logLines = ['Error: no space left'];
    const run = failureOf(runInit(options, machine));
    await waitForTimeout(machine.clock);
    expect((await run).why).toContain('Error: no space left');
  });

  it('requests the page itself, even if the agent reports no problem', async () => {
    machine.questions.answers.set('http://10.0.0.5/', { ok: true, status: 503, text: '' });
    expect(await failureOf(runInit(options, machine))).toMatchObject({
      message: 'http://10.0.0.5/ answers 503',
    });
  });

  it('creates no identity and no agent if a package mirror fails', async () => {
    machine.packages.broken.add(neededPackages(debian12)[0] ?? '');
    expect(await failureOf(runInit(options, machine))).toMatchObject({ code: 'packages-failed' });
    expect(machine.files.text('/etc/muster/node.json')).toBeUndefined();
    expect(machine.agent.calls).toEqual([]);
  });

  it('needs root rights', async () => {
    expect(await failureOf(runInit(options, { ...machine, isRoot: false }))).toMatchObject({
      code: 'not-root',
    });
    expect(machine.files.files.size).toBe(1);
  });

  it('prints only JSON with --json', async () => {
    await runInit({ json: true }, machine);
    expect(machine.talk.answers).toMatchObject([{ schemaVersion: 1, urls: ['http://10.0.0.5/'] }]);
  });
});

/** Keys are created outside the main thread, so the wait does not start at once. */
async function waitForTimeout(clock: FakeClock): Promise<void> {
  while (clock.sleeping === 0) await settle();
  await clock.advance(121_000);
}

function failureOf(run: Promise<void>): Promise<ReturnType<typeof asMusterError>> {
  return run.then(
    () => {
      throw new Error('it did not fail');
    },
    (error: unknown) => asMusterError(error),
  );
}
