import { describe, expect, it } from 'vitest';
import { RoleCycle } from '../../../../agent/reconcile/role-cycle.ts';
import type { Health } from '../../../../roles/model/facts.ts';
import type { Question } from '../../../../roles/model/observed.ts';
import type { View } from '../../../../roles/model/view.ts';
import { web } from '../../../../roles/web/index.ts';
import { apache } from '../../../../roles/web/service.ts';
import { WebSettings } from '../../../../roles/web/settings.ts';
import { eventsIn, type FakeMachine, fakeMachine } from '../../../support/machine.ts';
import { viewOf } from '../../../support/sketches.ts';

const view = viewOf({ ordinal: 1 });
const settings = WebSettings.parse({});
const vhost = '/etc/apache2/sites-enabled/muster-default.conf';
const healthUrl = 'http://10.77.0.11:8081/.well-known/muster/health';

const ignore = (): void => undefined;

function nodesSeen(count: number): Health {
  return { state: 'starting', reason: `${count} nodes` };
}

async function settled(): Promise<{ machine: FakeMachine; cycle: RoleCycle }> {
  const machine = await fakeMachine();
  const cycle = new RoleCycle(web, machine, machine.journal);
  await cycle.run(() => ({ view, settings }), ignore);
  machine.services.calls.length = 0;
  return { machine, cycle };
}

describe('a cycle', () => {
  it('sets up an empty machine, and then has nothing to do', async () => {
    const { machine, cycle } = await settled();
    expect(machine.files.text(vhost)).toContain('DocumentRoot');
    expect(await cycle.run(() => ({ view, settings }), ignore)).toMatchObject({
      changed: false,
      sentence: 'web: nothing to do',
    });
    expect(machine.services.calls).toEqual([]);
  });

  it('reports ready once PHP answers', async () => {
    const { machine, cycle } = await settled();
    machine.questions.answers.set(healthUrl, { ok: true, status: 200, text: 'ok\n' });
    expect((await cycle.run(() => ({ view, settings }), ignore))?.health.state).toBe('ready');
  });

  it('restores a changed file, records it as drift, and reloads the service', async () => {
    const { machine, cycle } = await settled();
    const good = machine.files.text(vhost);
    machine.files.put(vhost, 'by hand');
    await cycle.run(() => ({ view, settings }), ignore);
    expect(machine.files.text(vhost)).toBe(good);
    expect(eventsIn(machine.journal)).toContain('drift: web.file-restored');
    expect(machine.services.calls).toEqual(['reload apache2.service']);
  });

  it('restores a file even if the checker fails because of the damage', async () => {
    const { machine, cycle } = await settled();
    machine.files.put(vhost, 'by hand');
    machine.commands.script('/usr/sbin/apache2', { exitCode: 1, stderr: 'Syntax error' });
    await cycle.run(() => ({ view, settings }), ignore);
    expect(machine.files.text(vhost)).toContain('DocumentRoot');
  });

  it('does not write a text that the service refuses, and records it once', async () => {
    const { machine, cycle } = await settled();
    const good = machine.files.text('/etc/apache2/apache2.conf');
    machine.commands.script('/usr/sbin/apache2', { exitCode: 1, stderr: 'Syntax error on line 7' });
    const other = { ...settings, requestTimeoutSeconds: 5 };
    await cycle.run(() => ({ view, settings: other }), ignore);
    const second = await cycle.run(() => ({ view, settings: other }), ignore);
    expect(machine.files.text('/etc/apache2/apache2.conf')).toBe(good);
    expect(second?.sentence).toContain('Syntax error on line 7');
    expect(eventsIn(machine.journal).filter((line) => line.startsWith('error:'))).toHaveLength(1);
    expect(await machine.files.list('/run/muster/candidate')).toEqual([]);
  });

  it('reloads a service that systemd starts with its former files during the cycle', async () => {
    const { machine, cycle } = await settled();
    await machine.clock.advance(10_000);
    await machine.services.stop(apache);
    machine.commands.script('/usr/sbin/apache2', async () => {
      await machine.services.start(apache);
      return {};
    });
    const other = { ...settings, requestTimeoutSeconds: 5 };
    await cycle.run(() => ({ view, settings: other }), ignore);
    await cycle.run(() => ({ view, settings: other }), ignore);
    expect(machine.services.calls).toContain('reload apache2.service');
  });

  it('reloads a service that may have read a file which is changed back', async () => {
    const { machine, cycle } = await settled();
    // As after a power loss between the write and the reload: the machine starts with the new file.
    machine.services.failures.set('reload apache2.service', 'the power is lost');
    await cycle.run(() => ({ view, settings: { ...settings, requestTimeoutSeconds: 5 } }), ignore);
    machine.services.failures.clear();
    await machine.services.start(apache);
    machine.services.calls.length = 0;
    await cycle.run(() => ({ view, settings }), ignore);
    expect(machine.services.calls).toContain('reload apache2.service');
  });

  it('starts a crashed service and records the reason', async () => {
    const { machine, cycle } = await settled();
    await machine.clock.advance(10_000);
    machine.services.crash('apache2.service');
    await cycle.run(() => ({ view, settings }), ignore);
    expect(eventsIn(machine.journal).at(-1)).toBe('healed: web.service-recovered');
  });

  it.each(['works', 'fails'])(
    'asks a program again after the start of a service that %s',
    async (outcome) => {
      const { machine } = await settled();
      const asked: Question = {
        kind: 'program',
        argv: ['state'],
        timeoutMs: 1_000,
        kept: { file: vhost, forMs: 60_000 },
      };
      const role: typeof web = { ...web, wants: (input) => ({ ...web.wants(input), questions: { asked } }) };
      const cycle = new RoleCycle(role, machine, machine.journal);
      machine.questions.answers.set('state', { ok: true, status: 0, text: '' });
      await machine.clock.advance(10_000);
      machine.services.crash('apache2.service');
      if (outcome === 'fails') machine.services.failures.set('start apache2.service', 'it ends at once');
      await cycle.run(() => ({ view, settings }), ignore);
      // A cycle ends at a failed step, so only the next observation asks again.
      if (outcome === 'fails') await cycle.dryRun(view, settings);
      expect(machine.questions.asked.filter((key) => key === 'state')).toHaveLength(2);
    },
  );

  it('starts a service only after dpkg has replaced its package', async () => {
    const { machine, cycle } = await settled();
    await machine.clock.advance(10_000);
    machine.services.crash('apache2.service');
    machine.packages.replaced.add('apache2').add('libc6');
    const waiting = await cycle.run(() => ({ view, settings }), ignore);
    expect([waiting?.sentence, machine.services.calls]).toEqual([
      expect.stringContaining('replaced apache2'),
      [],
    ]);
    machine.packages.replaced.delete('apache2');
    await cycle.run(() => ({ view, settings }), ignore);
    expect(machine.services.calls).toEqual(['start apache2.service']);
  });

  it('records a restart by the service manager', async () => {
    const { machine, cycle } = await settled();
    const state = machine.services.states.get('apache2.service');
    if (state === undefined) throw new Error('no Apache');
    machine.services.states.set('apache2.service', { ...state, invocation: 'another' });
    await cycle.run(() => ({ view, settings }), ignore);
    expect(eventsIn(machine.journal).at(-1)).toBe('healed: web.service-recovered');
  });

  it('increases the pauses for a service that fails again and again', async () => {
    const { machine, cycle } = await settled();
    const starts: number[] = [];
    for (let second = 0; second < 120; second += 1) {
      machine.services.crash('apache2.service');
      machine.services.calls.length = 0;
      await cycle.run(() => ({ view, settings }), ignore);
      if (machine.services.calls.includes('start apache2.service')) starts.push(second);
      await machine.clock.advance(1_000);
    }
    // The first start, at 0 s, belongs to the setup.
    expect(starts).toEqual([1, 3, 7, 15, 31, 63]);
  });

  it('saves the former content of a file once', async () => {
    const machine = await fakeMachine();
    machine.files.put('/etc/apache2/apache2.conf', 'of old', 0o600, 'root:adm');
    const cycle = new RoleCycle(web, machine, machine.journal);
    await cycle.run(() => ({ view, settings }), ignore);
    await cycle.run(() => ({ view, settings: { ...settings, requestTimeoutSeconds: 5 } }), ignore);
    const former = machine.manifest.entries().files['/etc/apache2/apache2.conf']?.former;
    expect(former).toMatchObject({ mode: 0o600, owner: 'root:adm' });
    expect(machine.files.text(machine.manifest.formerPath(former?.sha256 ?? ''))).toBe('of old');
  });

  it('reports the health for the view after its steps, because other nodes may have changed in the meantime', async () => {
    const machine = await fakeMachine();
    const role = { ...web, health: ({ view: { nodes } }: { view: View }) => nodesSeen(nodes.length) };
    const views = [view, viewOf({ ordinal: 1 }, { ordinal: 2 })];
    const present = (): { view: View; settings: unknown } => ({ view: views.shift() ?? view, settings });
    const report = await new RoleCycle(role, machine, machine.journal).run(present, ignore);
    expect(report?.health.reason).toBe('2 nodes');
  });

  it('reports the health before it starts a repair', async () => {
    const { machine, cycle } = await settled();
    await machine.clock.advance(10_000);
    machine.services.crash('apache2.service');
    const seen: string[] = [];
    await cycle.run(
      () => ({ view, settings }),
      (health) => seen.push(`${health.state}, ${machine.services.calls.length} calls`),
    );
    expect(seen).toEqual(['failing, 0 calls']);
  });

  it('ends at once when the agent ends, and changes nothing', async () => {
    const agent = new AbortController();
    const machine = { ...(await fakeMachine()), signal: agent.signal };
    const asked = Promise.withResolvers<void>();
    machine.questions.ask = () => {
      asked.resolve();
      return new Promise(() => undefined);
    };
    const report = new RoleCycle(web, machine, machine.journal).run(() => ({ view, settings }), ignore);
    await asked.promise;
    agent.abort();
    expect(await report).toBeUndefined();
    expect([machine.files.text(vhost), machine.services.calls]).toEqual([undefined, []]);
  });

  it('of a removed role reports an applied revision until its last service has ended', async () => {
    const { machine } = await settled();
    const gone = viewOf({ ordinal: 1, roles: [] });
    const notYet = { ...web, leave: () => [] };
    const waiting = await new RoleCycle(notYet, machine, machine.journal).run(
      () => ({ view: gone, settings }),
      ignore,
    );
    expect(waiting?.applied).not.toBe('');
    const ended = await new RoleCycle(web, machine, machine.journal).run(
      () => ({ view: gone, settings }),
      ignore,
    );
    expect([ended?.applied, machine.services.calls.at(-1)]).toEqual(['', 'stop muster-endpoints.service']);
  });

  it('needs no check for a change that affects neither its plan nor its report', async () => {
    const { machine, cycle } = await settled();
    const present = { view, settings };
    expect(cycle.isSettled(present)).toBe(false);
    machine.questions.answers.set(healthUrl, { ok: true, status: 200, text: 'ok\n' });
    await cycle.run(() => present, ignore);
    const joined = { ...present, view: viewOf({ ordinal: 1 }, { ordinal: 2, roles: ['db'] }) };
    expect(cycle.isSettled({ ...present, view: { ...view, revision: 99 } })).toBe(true);
    expect(cycle.isSettled({ ...present, settings: { ...settings, requestTimeoutSeconds: 5 } })).toBe(false);
    expect(cycle.isSettled(joined)).toBe(false);
    machine.services.crash('apache2.service');
    await cycle.run(() => present, ignore);
    expect(cycle.isSettled(present)).toBe(false);
  });

  it('returns every step in a dry run, and changes nothing', async () => {
    const machine = await fakeMachine();
    const steps = await new RoleCycle(web, machine, machine.journal).dryRun(view, settings);
    expect(steps.length).toBeGreaterThan(8);
    expect([machine.files.files.size, machine.services.calls, machine.packages.calls]).toEqual([0, [], []]);
  });
});
