import { MusterError } from '../../../../roles/model/errors.ts';
import type { ClosureOrder } from '../../../protocol/apps.ts';
import type { ChangeReport } from '../../../protocol/cluster.ts';
import type { Client } from '../../client.ts';
import type { Context } from '../../context.ts';
import { exitCodes } from '../../exit-codes.ts';
import { type AsData, answer, renderSentence } from '../../render/answer.ts';
import { oneLine } from '../../render/text.ts';

export interface PauseOptions extends AsData {
  /** Seconds. */
  readonly for: number;
}

const everyMs = 250;

/** Balancers follow a change within a second. If one has not done so after 20 s, the operator must look at it. */
const mostChecks = 80;

/** `muster app resume NAME`, `stop NAME` and `start NAME`: returns when all balancers follow. */
export async function changeAndWait(
  context: Context,
  name: string,
  order: ClosureOrder,
  options: AsData,
): Promise<number> {
  const client = await context.connect();
  answer(context, await inForce(context, client, name, order), options, renderSentence);
  return exitCodes.ok.code;
}

/**
 * `muster app pause NAME [COMMAND]`: with a command, runs it in the active release while visitors wait, and then ends the
 * pause. Returns the exit code of the command.
 */
export async function appPause(
  context: Context,
  name: string,
  words: readonly string[],
  { for: seconds, ...options }: PauseOptions,
): Promise<number> {
  const order = { action: 'pause', seconds } as const;
  if (words.length === 0) return changeAndWait(context, name, order, options);
  const client = await context.connect();
  // Fails before the pause if this node does not serve the application.
  const place = await client.applications.command(name);
  try {
    await inForce(context, client, name, order);
    const endsAt = context.now().getTime() + seconds * 1000;
    const code = await context.operator.run(place, words);
    if (context.now().getTime() > endsAt)
      context.err.write(`The command took longer than the pause of ${String(seconds)} s.\n`);
    return code;
  } finally {
    await client.applications.changeClosure(name, { action: 'resume' });
  }
}

/** Makes a change, and waits until all balancers know it. Throws `peer-unreachable`. */
export async function inForce(
  context: Context,
  client: Client,
  name: string,
  order: ClosureOrder,
): Promise<ChangeReport> {
  const report = await client.applications.changeClosure(name, order);
  let late: readonly string[] = [];
  for (let checks = 0; checks < mostChecks && !context.signal.aborted; checks += 1) {
    late = (await client.applications.show(name)).application.closure?.waitsFor ?? [];
    if (late.length === 0) return report;
    await context.operator.pause(everyMs);
  }
  throw new MusterError('peer-unreachable', {
    what: `${late.map(oneLine).join(', ')} has not confirmed the change for ${name}`,
    why: 'its HAProxy or its agent does not answer',
    next: 'muster status',
  });
}
