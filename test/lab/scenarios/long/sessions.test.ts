import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster, powerOn } from '../../harness/operator.ts';
import { moveRoles } from '../../harness/places.ts';
import {
  keepVisiting,
  openSessions,
  type Session,
  waitForCopies,
  waitForPool,
} from '../../harness/sessions.ts';

const settleMs = 180_000;
const deployMs = 150_000;

const visitors = 10_000;

/** 100 visits a second. Most sessions are idle while a cache fails, so their copies depend on muster. */
const betweenVisitsMs = 100_000;

/** How long a cache is off. The other caches get the second copies in this time. */
const offMs = 10_000;

/**
 * The visitors use only b1, and b1 never loses power: a request that a dead machine has accepted gets no answer. The caches
 * are on all three machines.
 */
const places = { balancer: ['b1'], web: ['b1'], cache: ['b1', 'b2', 'b3'] } as const;

/** Counts the visits. The answer is sent only when the session is stored. */
const counter = `<?php
header('Cache-Control: no-store');
$isRead = session_start();
$_SESSION['visits'] = ($_SESSION['visits'] ?? 0) + 1;
if (!$isRead || !session_write_close()) { http_response_code(503); exit('the session is not available'); }
echo $_SESSION['visits'];
`;

/** Deploys the counter, and opens sessions as soon as b1 uses all these caches. */
async function openCounters(
  b1: LabMachine,
  caches: readonly LabMachine[],
  count: number,
): Promise<readonly Session[]> {
  await b1.writeFile('/root/counter/index.php', counter);
  await muster(b1, 'app', 'create', 'counter', '--domain', 'counter.example');
  await b1.exec(['muster', 'app', 'deploy', 'counter', '/root/counter'], { timeoutMs: deployMs });
  await waitForPool([b1], caches.length, settleMs);
  return openSessions(count, { address: b1.address, host: 'counter.example', path: '/' });
}

test('the first sessions of a new cluster survive a power loss', async () => {
  await using lab = await openLab({ machines: 2 });
  const two = await clusterOf(lab, 2);
  const sessions = await openCounters(lab.machine('b1'), two, 20);
  await lab.machine('b2').kill();
  await Promise.all(sessions.map((session) => session.visit()));
  expect(sessions.filter(({ lost }) => lost > 0).length).toBe(0);
});

describe('sessions on three caches', () => {
  let lab: Lab;
  let b1: LabMachine;
  let caches: readonly LabMachine[];
  let sessions: readonly Session[];

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    caches = await clusterOf(lab, 3);
    b1 = lab.machine('b1');
    await moveRoles(caches, places, settleMs);
    sessions = await openCounters(b1, caches, visitors);
    await waitForCopies(caches, visitors, settleMs);
  });

  afterAll(async () => lab.close());

  /** Lets the visitors come during a change, and checks each session afterwards. */
  async function during(what: string, change: () => Promise<void>): Promise<void> {
    for (const session of sessions) session.takeSlowestMs();
    const visits = keepVisiting(sessions, betweenVisitsMs);
    try {
      await change();
      await visits.again(2 * betweenVisitsMs);
    } finally {
      await visits.stop();
    }
    const slowestMs = Math.max(...sessions.map((session) => session.takeSlowestMs()));
    process.stderr.write(`      ${what}: the slowest request took ${String(Math.round(slowestMs))} ms\n`);
    expect(sessions.filter(({ lost }) => lost > 0).length).toBe(0);
  }

  test.each(['b2', 'b3'])(
    'no session is lost when %s loses power and returns with an empty cache',
    async (name) => {
      const others = caches.filter((one) => one.name !== name);
      await during(`${name} without power`, async () => {
        await lab.machine(name).kill();
        await waitForPool([b1], others.length, settleMs);
        await waitForCopies(others, visitors, settleMs);
        await pause(offMs);
        await powerOn(caches);
        await waitForPool([b1], caches.length, settleMs);
        await waitForCopies(caches, visitors, settleMs);
      });
    },
  );

  test.each(['b1', 'b2', 'b3'])(
    'no session is lost when memcached on %s is killed or restarted',
    async (name) => {
      await during(`memcached on ${name} killed and restarted`, async () => {
        for (const command of [['kill', '--signal=KILL'], ['restart']]) {
          await lab.machine(name).exec(['systemctl', ...command, 'muster-sessions-counter']);
          await waitForCopies(caches, visitors, settleMs);
        }
      });
    },
  );

  test.each(['b1', 'b2', 'b3'])(
    'no session is lost when the cache on %s is removed and added again',
    async (name) => {
      const others = caches.filter((one) => one.name !== name);
      await during(`the cache on ${name} removed and added`, async () => {
        await muster(b1, 'role', 'forbid', name, 'cache');
        await waitForPool([b1], others.length, settleMs);
        await waitForCopies(others, visitors, settleMs);
        await muster(b1, 'role', 'set', name, 'cache');
        await waitForPool([b1], caches.length, settleMs);
        await waitForCopies(caches, visitors, settleMs);
      });
    },
  );
});
