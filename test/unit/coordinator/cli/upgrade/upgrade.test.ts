import { expect, test } from 'vitest';
import type { Client } from '../../../../../coordinator/cli/client.ts';
import type { UpgradeReport } from '../../../../../coordinator/protocol/upgrade.ts';
import { MusterError } from '../../../../../roles/model/errors.ts';
import type { View } from '../../../../../roles/model/view.ts';
import { type FakeClient, fakeClient } from '../../../../support/fake-client.ts';
import { muster, type Outcome } from '../../../../support/fake-context.ts';
import { sampleUpgrade, upgradeAnswers } from '../../../../support/fake-upgrades.ts';
import { lonelyView, nodeView, viewOfNodes } from '../../../../support/sample-views.ts';

const three = viewOfNodes([nodeView(1), nodeView(2), nodeView(3)]);
const [b1, b2, b3] = ['naaaaaaaaaaaa', 'nbbbbbbbbbbbb', 'ncccccccccccc'] as const;

interface Played extends Outcome {
  readonly orders: readonly string[];
}

/** Runs the command on b1. `first`: how the nodes differ at first. Pauses take no time. */
async function play(
  line: string,
  first: Readonly<Record<string, Partial<UpgradeReport>>> = {},
  { view = three, ...part }: Partial<Client> & { readonly view?: View } = {},
): Promise<Played> {
  const base: FakeClient = fakeClient({}, view);
  const client = { ...base, ...upgradeAnswers(base.orders, first), ...part };
  let elapsedMs = 0;
  const pause = async (ms: number): Promise<void> => void (elapsedMs += ms);
  const outcome = await muster(line, { client, operator: { pause }, now: () => new Date(elapsedMs) });
  return { ...outcome, orders: base.orders };
}

test('the build goes to the nodes that do not have it, without a drain', async () => {
  const { code, orders } = await play('upgrade --yes', { [b3]: { version: 'older' } });
  expect([code, orders]).toEqual([0, [`${b3} build`]]);
});

test('nothing is done if all nodes have the build', async () => {
  expect(await play('upgrade')).toMatchObject({ code: 0, orders: [] });
});

test('a node is drained before its updates and its reboot, and takes requests again after them', async () => {
  const { code, orders } = await play('upgrade --packages --reboot --node b3 --yes');
  const tasks = [`${b3} updates`, 'b3 drained true', `${b3} packages`, `${b3} reboot`, 'b3 drained false'];
  expect([code, orders]).toEqual([0, tasks]);
});

test('a node serves requests for 20 s before the next one is drained', async () => {
  const base = fakeClient({}, three);
  let elapsedMs = 0;
  const changesMs: number[] = [];
  const drainNode: Client['drainNode'] = (node, drained) => {
    changesMs.push(elapsedMs);
    return base.drainNode(node, drained);
  };
  await muster('upgrade --reboot --yes', {
    client: { ...base, ...upgradeAnswers(base.orders), drainNode },
    operator: { pause: async (ms) => void (elapsedMs += ms) },
    now: () => new Date(elapsedMs),
  });
  const [, firstBackMs = 0, secondDrainedMs = 0, secondBackMs] = changesMs;
  expect(secondDrainedMs - firstBackMs).toBeGreaterThanOrEqual(20_000);
  expect(secondBackMs).toBe(elapsedMs);
});

test('a node without updates is not drained', async () => {
  const done: UpgradeReport = {
    ...sampleUpgrade,
    last: { state: 'done', sentence: '', updates: 0 },
  };
  const { code, orders } = await play(
    'upgrade --packages --node b2 --yes',
    {},
    { upgradeOf: async () => done },
  );
  expect([code, orders]).toEqual([0, [`${b2} updates`]]);
});

test('the only node gets its updates while it is in service', async () => {
  const { code, orders } = await play('upgrade --packages --yes', {}, { view: lonelyView() });
  expect([code, orders]).toEqual([0, [`${b1} updates`, `${b1} packages`]]);
});

test('the database primary moves before its node is drained', async () => {
  let primary: string = b2;
  const moves: string[] = [];
  const replica = { schemaVersion: 1, node: b3, serves: 'replica' } as const;
  const { code, orders } = await play(
    'upgrade --reboot --node b2 --yes',
    {},
    {
      databaseServers: async () => ({
        schemaVersion: 1,
        servers: [{ name: 'b3', address: '10.77.0.13', acker: true, server: replica }],
        decision: { primary, since: '2026-01-01T00:00:00.000Z', epoch: 12 },
      }),
      movePrimary: async ({ lost }) => {
        moves.push(`lost: ${String(lost)}`);
        primary = b3;
        return { schemaVersion: 1, sentence: 'b3 is the database primary' };
      },
    },
  );
  expect([code, moves, orders]).toEqual([
    0,
    ['lost: false'],
    ['b2 drained true', `${b2} reboot`, 'b2 drained false'],
  ]);
});

test('a failed task stops the upgrade at its node, which stays drained', async () => {
  const last = {
    task: 'packages',
    state: 'failed',
    sentence: 'no space',
    why: 'disk',
    next: 'df -h',
  } as const;
  const failed = { ...sampleUpgrade, last };
  const begun: string[] = [];
  const { code, stderr, orders } = await play(
    'upgrade --reboot --yes',
    {},
    {
      upgradeOf: async () => (begun.length === 0 ? sampleUpgrade : failed),
      beginTask: async (node) => {
        begun.push(node);
        return failed;
      },
    },
  );
  expect([code, begun, orders]).toEqual([1, [b2], ['b2 drained true']]);
  expect(stderr).toContain('upgrade-failed');
  expect(stderr).toContain('muster node undrain b2');
  expect(stderr).toContain('df -h');
});

test('a role that does not become ready again stops the upgrade, and its node stays drained', async () => {
  const worse = { health: { web: { state: 'failing', reason: 'no answer' } } } as const;
  const after = fakeClient({}, viewOfNodes([nodeView(1), nodeView(2, worse), nodeView(3)]));
  const before = fakeClient({}, three);
  const tasks = upgradeAnswers(before.orders);
  let rebooted = false;
  const { code, stderr } = await play(
    'upgrade --reboot --yes',
    {},
    {
      ...tasks,
      status: () => (rebooted ? after : before).status(),
      beginTask: (node, task) => {
        rebooted = true;
        return tasks.beginTask(node, task);
      },
    },
  );
  expect([code, before.orders]).toEqual([1, [`${b2} reboot`]]);
  expect(stderr).toContain('muster doctor, on b2');
  expect(stderr).toContain('muster node undrain b2');
});

test('a node that becomes silent stops the upgrade after a time', async () => {
  const { code, stderr } = await play(
    'upgrade --yes',
    { [b2]: { version: 'older' } },
    { beginTask: async () => ({ ...sampleUpgrade }) },
  );
  expect([code, stderr]).toEqual([1, expect.stringContaining('no progress')]);
});

const silentView = viewOfNodes([nodeView(1), nodeView(2), nodeView(3, { verdict: 'unreachable' })]);

test.each<[string, string, Parameters<typeof play>[1], Parameters<typeof play>[2], string]>([
  ['another upgrade runs', 'upgrade --yes', { [b3]: { locked: true } }, {}, 'not-allowed'],
  [
    'a task of an interrupted upgrade runs',
    'upgrade --yes',
    { [b3]: { last: { state: 'running', sentence: '' } } },
    {},
    'not-allowed',
  ],
  [
    'another node is unreachable',
    'upgrade --yes',
    { [b2]: { version: 'older' } },
    { view: silentView },
    'upgrade-failed',
  ],
  ['the only node should reboot', 'upgrade --reboot --yes', {}, { view: lonelyView() }, 'not-allowed'],
  ['the command should reboot its own node', 'upgrade --reboot --node b1 --yes', {}, {}, 'not-allowed'],
  ['there is no terminal', 'upgrade --packages', {}, {}, 'answer-needed'],
  [
    'an older build does not know the request',
    'upgrade --yes',
    {},
    {
      upgradeOf: async () => {
        throw new MusterError('not-allowed', { what: 'too old', why: '', next: './install.sh' });
      },
    },
    'not-allowed',
  ],
])('nothing is changed if %s', async (_, line, first, part, code) => {
  const { stderr, orders } = await play(line, first, part);
  expect([orders, stderr]).toEqual([[], expect.stringContaining(`${code} (`)]);
});

test('the agent starts the tasks of its node with a hidden command', async () => {
  const begun: unknown[] = [];
  await muster(`__upgrade build ${b1}`, { local: { upgradeTask: async (...task) => void begun.push(task) } });
  expect(begun).toEqual([['build', b1]]);
});

test('the plan names the command that reboots this node', async () => {
  const { stderr, orders } = await play('upgrade --reboot --yes');
  expect(orders).not.toContain(`${b1} reboot`);
  expect(stderr).toContain('on b2: muster upgrade --reboot --node b1');
});
