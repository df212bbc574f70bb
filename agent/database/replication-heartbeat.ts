import * as z from 'zod';
import { judgeLag, type LagJudgement, unknownLag } from '../../roles/db/lag.ts';
import { DbSettings } from '../../roles/db/settings.ts';
import { lagOf, lagQuestion } from '../../roles/db/state.ts';
import { heartbeat } from '../../roles/db/statements.ts';
import { databaseTaskOf } from '../../roles/db/task.ts';
import type { Details } from '../../roles/model/facts.ts';
import type { Clock, Questions, Random, Sql } from '../../roles/model/ports.ts';
import { selfOf, type View } from '../../roles/model/view.ts';
import { unlessAborted } from '../runtime/aborted.ts';
import { type Loop, startLoop } from '../runtime/loop.ts';

export interface ReplicationHeartbeatParts {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly sql: Sql;
  readonly questions: Questions;
  readonly view: () => View | undefined;
  /** Called when writes do not finish. Returns whether they can continue now. */
  readonly onStuck: () => Promise<boolean>;
  /** Called when this replica falls behind. It may have lost its connection to the primary. */
  readonly onBehind?: () => void;
  /**
   * Called after each sample, so that the other nodes know at once when a replica falls behind or has caught up, and in
   * which epoch all confirmed writes of the primary are on another node too (`safe`).
   */
  readonly onSample: (words: Details) => void;
}

/**
 * A late replica is known within a second after it passes the limit: two samples, and the time to inform the others.
 */
const periodMs = 250;

/** Each heartbeat is a commit on every server. So there are half as many heartbeats as samples of the lag. */
const beatMs = 500;

/**
 * A write that takes longer waits for an acknowledgement. The next heartbeat writes to another row and may bring it.
 */
const beatTimeoutMs = 2_000;
const afterStuckMs = 2_500;

/** A write that fails after a longer time was not refused. It waited for a row (1 s) or for an acknowledgement. */
const stuckAfterMs = 900;

/** The primary writes the time into a row. From it, every replica knows how far behind it is. */
export function startReplicationHeartbeat(parts: ReplicationHeartbeatParts): Loop {
  const { clock } = parts;
  let judged: LagJudgement = unknownLag;
  let [count, dueMs] = [0, 0];
  let safe: Details = {};
  return startLoop({
    ...parts,
    periodMs,
    run: async () => {
      const view = parts.view();
      if (view === undefined || !selfOf(view).roles.includes('db')) return false;
      const task = databaseTaskOf(view).kind;
      const nowMs = clock.monotonicMs();
      if (task === 'primary' && nowMs >= dueMs) {
        dueMs = nowMs + afterStuckMs;
        count += 1;
        const epoch = epochOfAckers(view);
        const beat = await beats(parts, count);
        if (beat !== 'stuck') dueMs = nowMs + beatMs;
        if (beat === 'written') safe = epoch === undefined ? {} : { safe: epoch };
      }
      const before = judged;
      judged = task === 'primary' || task === 'wait' ? unknownLag : await judge(parts, view, before);
      if (before.lag === 'ok' && judged.lag === 'behind') parts.onBehind?.();
      if (task !== 'primary') safe = {};
      parts.onSample(task === 'primary' || task === 'wait' ? safe : { lag: judged.lag });
      return false;
    },
    // The role's own cycle reports a server that does not answer.
    onError: async () => undefined,
  });
}

/**
 * The epoch whose ackers this primary waits for. If a write that begins now is confirmed, one of them has it and all
 * earlier writes. Undefined if the primary does not wait, or has not carried out the latest decision yet.
 */
export function epochOfAckers(view: View): string | undefined {
  const { epoch, waits } = selfOf(view).facts?.details?.db ?? {};
  return waits === 'yes' && epoch === String(view.database?.epoch) ? epoch : undefined;
}

/** The answer to a heartbeat that was written. */
const Changed = z.tuple([z.object({ rows: z.coerce.number().positive() })]);

/**
 * Writes a heartbeat. `refused`: the server accepts no writes. `freed`: it was not written, but the cause of its wait is
 * removed.
 */
async function beats(
  { clock, sql, signal, onStuck }: ReplicationHeartbeatParts,
  count: number,
): Promise<'written' | 'refused' | 'freed' | 'stuck'> {
  const startedMs = clock.monotonicMs();
  try {
    const results = await unlessAborted(signal, sql.run(heartbeat(count), beatTimeoutMs));
    return Changed.safeParse(results?.at(-1)).success ? 'written' : 'refused';
  } catch (error) {
    // A refusal comes at once. The role's own cycle reports it.
    if (clock.monotonicMs() - startedMs < stuckAfterMs) throw error;
    return (await onStuck()) ? 'freed' : 'stuck';
  }
}

async function judge(
  { questions }: ReplicationHeartbeatParts,
  view: View,
  before: LagJudgement,
): Promise<LagJudgement> {
  const { lagLimitSeconds } = DbSettings.parse(view.settings['db'] ?? {});
  return judgeLag(before, lagOf(await questions.ask(lagQuestion)), lagLimitSeconds);
}
