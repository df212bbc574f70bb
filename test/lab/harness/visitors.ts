import { onTestFinished } from 'vitest';
import { FIRST_VIP } from '../core/address.ts';
import { scaled } from '../core/pace.ts';
import { type Load, startLoad } from './load.ts';
import type { LabMachine } from './machine.ts';

/** The shared address of the cluster in all tests. */
export const vip = FIRST_VIP;

/** A page that takes three seconds, so that requests are always open when something happens. */
const slowPage = '<?php sleep(3); echo "slow";\n';

/** Waits for the folder of the site, because a joining machine creates it shortly before it gets requests. */
const putPage =
  'until [ -d "$0" ]; do sleep 0.05; done; cat >"$0/slow.php.new" && mv "$0/slow.php.new" "$0/slow.php"';

/** Adds the slow page to a web server, which may still be joining. */
export async function putSlowPage(machine: LabMachine): Promise<void> {
  await machine.exec(['sh', '-c', putPage, '/var/lib/muster/www/default'], { input: slowPage });
}

/**
 * PHP workers for each of two nodes. The slow pages alone occupy 30: ten a second, for three seconds. By default, a lab
 * machine with all roles has only 12.
 */
export const workersForVisitors = 24;

/** 200 requests a second. On a slow host there are fewer: requests that pile up would reach the limit for one client. */
export const visitsPerSecond = (): number => Math.round((200 * 1_000) / scaled(1_000));

/**
 * The visitors of all tests: 200 requests a second through the VIP, half of them over kept connections, a fifth
 * POSTs, and one in twenty for the slow page. They wait long, so that slow requests count as latency and only lost
 * ones as failures.
 */
export function startVisitors(): Load {
  const load = startLoad({
    url: `http://${vip}/`,
    requestsPerSecond: visitsPerSecond(),
    keepAliveShare: 0.5,
    postShare: 0.2,
    slowShare: 0.05,
    slowPath: '/slow.php',
    timeoutMs: 20_000,
  });
  // Also ends the load if the test fails.
  onTestFinished(() => load.abandon());
  return load;
}
