import { PREFIX_BITS } from '../core/address.ts';
import type { Machine } from '../core/state.ts';
import { until } from '../core/until.ts';
import { consoleTail } from './console.ts';
import { perform } from './perform.ts';

/** An idle host needs half a second. On a voter without a majority, systemd first waits 90 s for etcd. */
const READY_DEADLINE_MS = 180_000;
/** An emulated machine is at least ten times slower. */
const EMULATED_READY_DEADLINE_MS = 600_000;
const ASK_DEADLINE_MS = 20_000;
const GOOD = new Set(['running', 'degraded']);

const answerOf = async (name: string, argv: readonly string[]): Promise<string> => {
  const result = await perform(name, argv, { timeoutMs: ASK_DEADLINE_MS });
  return (result.stdout || result.stderr).trim();
};

/**
 * Whether the boot is complete, and only etcd still waits for other voters. systemd starts it again after each timeout. It then
 * reports `starting` for as long as it has a job, which may be until another machine is on.
 */
const waitsOnlyForVoters = async (name: string): Promise<boolean> =>
  /^\d+ +muster-etcd\.service +start +running$/.test(
    await answerOf(name, ['systemctl', 'list-jobs', '--no-legend']),
  );

/** Returns when a machine has booted and has its address. */
export const whenReady = async (machine: Machine): Promise<void> => {
  let lastAnswer = '';
  await until(
    `${machine.name} is up`,
    async () => {
      const network = await answerOf(machine.name, ['ip', '-4', '-o', 'address', 'show', 'dev', 'host0']);
      lastAnswer = network;
      // Any address counts, because the machine may have got a new one. Shared addresses have another prefix length.
      if (!network.includes(`/${PREFIX_BITS} `)) return undefined;
      if (machine.init === 'none') return true;
      lastAnswer = await answerOf(machine.name, ['systemctl', 'is-system-running']);
      if (GOOD.has(lastAnswer)) return true;
      return lastAnswer === 'starting' && (await waitsOnlyForVoters(machine.name)) ? true : undefined;
    },
    {
      deadlineMs: machine.init === 'kernel' ? EMULATED_READY_DEADLINE_MS : READY_DEADLINE_MS,
      details: async () => `last answer: ${lastAnswer || 'none'}\n${await consoleTail(machine.name)}`,
    },
  );
};
