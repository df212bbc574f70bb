import { describe, expect, it } from 'vitest';
import { SystemdServices } from '../../../../../agent/host/services/systemd.ts';
import type { ServiceSpec } from '../../../../../roles/model/service.ts';
import { FakeClock } from '../../../../support/fake-clock.ts';
import { FakeCommands } from '../../../../support/fake-commands.ts';

function spec(unit: string): ServiceSpec {
  return { unit, label: 'Apache', foreground: ['/usr/sbin/apache2'], stopSignal: 'SIGTERM' };
}

const apache = spec('apache2.service');

/** A `systemctl show` that returns these properties for every unit. */
function showing(properties: string): (argv: readonly string[]) => { stdout: string } {
  return (argv) => ({
    stdout: argv
      .slice(argv.indexOf('--') + 1)
      .map(() => properties)
      .join('\n\n'),
  });
}

function make(properties: string): { commands: FakeCommands; clock: FakeClock; services: SystemdServices } {
  const commands = new FakeCommands({
    'systemctl show': showing(properties),
    'systemctl --no-ask-password': {},
  });
  const clock = new FakeClock();
  return { commands, clock, services: new SystemdServices(commands, clock) };
}

/** The commands for systemd, except `show`. */
function commandsIn({ lines }: FakeCommands): readonly string[] {
  return lines
    .filter((line) => !line.startsWith('systemctl show'))
    .map((line) => line.replace('systemctl --no-ask-password ', ''));
}

const active = 'LoadState=loaded\nActiveState=active\nUnitFileState=enabled\nNeedDaemonReload=no';

describe('state', () => {
  it('combines simultaneous queries into one command', async () => {
    const { commands, services } = make(active);

    const states = await Promise.all(
      ['a.service', 'b.service', 'a.service'].map((unit) => services.state(spec(unit))),
    );

    expect(states.map(({ unit }) => unit)).toEqual(['a.service', 'b.service', 'a.service']);
    expect(commands.lines).toHaveLength(1);
    expect(commands.lines[0]).toMatch(/ -- a\.service b\.service$/);
  });

  it('returns an error if systemd does not answer', async () => {
    const { commands, services } = make(active);
    commands.script('systemctl show', { exitCode: 1, stderr: 'Failed to connect to bus\n' });

    await expect(services.state(apache)).rejects.toMatchObject({
      code: 'service-failed',
      why: 'Failed to connect to bus',
    });
  });
});

describe('the state of a running service', () => {
  const running = `${active}\nInvocationID=one`;
  const invocations = { one: 'one', restarted: 'two', ended: undefined };

  it.each([
    { what: 'is kept while it runs', later: 'one', afterMs: 29_000, asked: 1 },
    { what: 'is asked again after 30 s', later: 'one', afterMs: 30_000, asked: 2 },
    { what: 'is asked again after a restart', later: 'restarted', afterMs: 0, asked: 2 },
    { what: 'is asked again after its end', later: 'ended', afterMs: 0, asked: 2 },
  ] as const)('$what', async ({ later, afterMs, asked }) => {
    const { commands, clock } = make(running);
    let invocation: string | undefined = invocations.one;
    const services = new SystemdServices(commands, clock, async () => invocation);

    await services.state(apache);
    invocation = invocations[later];
    await clock.advance(afterMs);
    await services.state(apache);

    expect(commands.lines).toHaveLength(asked);
  });

  it('is asked again after a command of muster', async () => {
    const { commands, clock } = make(running);
    const services = new SystemdServices(commands, clock, async () => 'one');

    await services.state(apache);
    await services.disable(apache);
    await services.state(apache);

    expect(commands.lines.filter((line) => line.startsWith('systemctl show'))).toHaveLength(2);
  });
});

it('a unit that does not exist is asked for again only after 30 s, or when its file exists', async () => {
  const { commands, services, clock } = make('LoadState=not-found\nActiveState=inactive');
  for (const afterMs of [0, 29_000]) {
    await clock.advance(afterMs);
    await services.state(apache);
  }
  expect(commands.lines).toHaveLength(1);
  await clock.advance(1_000);
  await services.state(apache);
  expect(commands.lines).toHaveLength(2);
});

describe('watch', () => {
  it('ends with its signal, also where the kernel has no folder or no watch for it', async () => {
    const { services } = make(active);
    const stop = new AbortController();
    const watching = services.watch(stop.signal, () => undefined);

    stop.abort();

    await expect(watching).resolves.toBeUndefined();
  });
});

describe('start', () => {
  it('resets an earlier failure first', async () => {
    const { commands, services } = make(active);

    await services.start(apache);

    expect(commandsIn(commands)).toEqual(['reset-failed apache2.service', 'start apache2.service']);
  });

  it('reloads changed unit files first', async () => {
    const { commands, services } = make(active.replace('NeedDaemonReload=no', 'NeedDaemonReload=yes'));

    await services.start(apache);

    expect(commandsIn(commands)[0]).toBe('daemon-reload');
  });

  it('does not wait for a service that needs other nodes', async () => {
    const { commands, services } = make(active);

    await services.start({ ...apache, readyLater: true });

    expect(commandsIn(commands)[1]).toBe('--no-block start apache2.service');
  });

  it('the error contains the last log lines of the unit', async () => {
    const { commands, services } = make(active);
    commands.script('systemctl --no-ask-password start', { exitCode: 1, stderr: 'Job failed.\n' });
    commands.script('journalctl', { stdout: 'AH00072: could not bind\n' });

    await expect(services.start(apache)).rejects.toMatchObject({
      code: 'service-failed',
      message: 'Apache (apache2.service) did not start',
      why: 'Job failed.\nAH00072: could not bind',
      next: 'journalctl -u apache2.service -n 50',
    });
  });
});

it('systemd reads its files once, some time after several services were enabled', async () => {
  const { commands, clock, services } = make(active.replace('=enabled', '=disabled'));
  const isEnabled = async (unit: string): Promise<boolean> => (await services.state(spec(unit))).enabled;

  for (const unit of ['nginx.service', 'haproxy.service']) {
    expect(await isEnabled(unit)).toBe(false);
    await services.enable(spec(unit));
    await clock.advance(9_000);
    expect(await isEnabled(unit)).toBe(true);
  }

  const enabled = ['--no-reload enable nginx.service', '--no-reload enable haproxy.service'];
  expect(commandsIn(commands)).toEqual(enabled);
  await clock.advance(1_000);
  // From now on, systemd's own answer counts.
  expect(await isEnabled('nginx.service')).toBe(false);
  expect(commandsIn(commands)).toEqual([...enabled, 'daemon-reload']);
});

describe('stop', () => {
  it('treats a missing unit as stopped', async () => {
    const { commands, services } = make('LoadState=not-found\nActiveState=inactive');

    await services.stop(apache);

    expect(commandsIn(commands)).toEqual([]);
  });
});

describe('reload', () => {
  it('ends when the reload of the unit ends', async () => {
    const { commands, clock, services } = make(active);
    const states = ['active', 'active', 'reloading', 'active'];
    commands.script('systemctl show', () => ({
      stdout: `LoadState=loaded\nActiveState=${states.shift() ?? 'active'}\nNeedDaemonReload=no`,
    }));

    const reloading = services.reload(apache);
    for (let poll = 0; poll < 2; poll += 1) {
      await expect.poll(() => clock.sleeping).toBe(1);
      await clock.advance(50);
    }
    await reloading;

    expect(commandsIn(commands)).toEqual(['reload apache2.service']);
    expect(states).toEqual([]);
  });

  it('starts a stopped unit, which also loads the files', async () => {
    const { commands, services } = make('LoadState=loaded\nActiveState=failed\nNeedDaemonReload=no');

    await services.reload(apache);

    expect(commandsIn(commands)).toEqual(['reset-failed apache2.service', 'restart apache2.service']);
  });
});

describe('log', () => {
  it('returns the lines, oldest first', async () => {
    const { commands, services } = make(active);
    commands.script('journalctl', { stdout: 'one\ntwo\nthree\n' });

    expect(await services.log(apache, 2)).toEqual(['two', 'three']);
    expect(commands.lines).toEqual(['journalctl --no-pager --quiet -o cat -n 202 -u apache2.service']);
  });

  it.each([
    'apache2.service: Unit process 2110 (tee) remains running after unit stopped.',
    'apache2.service: Found left-over process 2110 (tee) in control group while starting unit. Ignoring.',
    'This usually indicates unclean termination of a previous run, or service implementation deficiencies.',
    'apache2.service: This usually indicates unclean termination of a previous run, or service implementation deficiencies.',
  ])('leaves out a note about other processes of the unit: %s', async (note) => {
    const { commands, services } = make(active);
    const said = ['no space left', 'apache2.service: Main process exited, code=exited, status=1/FAILURE'];
    commands.script('journalctl', { stdout: [...said, note, note, ''].join('\n') });

    expect(await services.log(apache, 2)).toEqual(said);
  });
});
