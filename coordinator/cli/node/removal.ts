import { asMusterError, type MusterError } from '../../../roles/model/errors.ts';
import { type RemovalReport, schemaVersion } from '../../protocol/cluster.ts';
import type { Context } from '../context.ts';
import { renderSentence } from '../render/answer.ts';

/** The pause between two steps, short enough to show progress. Each step is a few small transactions. */
const stepEveryMs = 1_000;

/** About half a minute. A store that lost a voter, or an agent that restarts, is back long before. */
const mostFailedSteps = 30;

/** Sends the request to remove the node. */
type Request = () => Promise<RemovalReport>;

interface Step {
  readonly report: RemovalReport;
  /** Why the step failed. The next one may succeed. */
  readonly error?: MusterError;
}

/** Repeats the request until the node is removed, and shows each new sentence. Undefined if interrupted. */
export async function removeInSteps(
  context: Context,
  request: Request,
  node: string,
): Promise<RemovalReport | undefined> {
  const onAbort = (): void => {
    context.err.write(`Interrupted. The node is not removed yet. To continue: muster node rm ${node}\n`);
  };
  context.signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await repeat(context, request, node);
  } finally {
    context.signal.removeEventListener('abort', onAbort);
  }
}

async function repeat(context: Context, request: Request, node: string): Promise<RemovalReport | undefined> {
  let last = '';
  let failed = 0;
  while (!context.signal.aborted) {
    const { report, error } = await step(request, node, last !== '');
    if (report.removed) return report;
    failed = error === undefined ? 0 : failed + 1;
    if (error !== undefined && failed >= mostFailedSteps) throw error;
    if (report.sentence !== last) context.err.write(renderSentence(report));
    last = report.sentence;
    await context.operator.pause(stepEveryMs);
  }
  return undefined;
}

/**
 * Runs one step. Temporary errors do not end the removal: it may remove the store's own voter or leader.
 * `hasBegun`: whether there was a step before. It may have removed the node, although its answer was lost.
 */
async function step(request: Request, node: string, hasBegun: boolean): Promise<Step> {
  try {
    return { report: await request() };
  } catch (thrown) {
    const error = asMusterError(thrown);
    if (hasBegun && error.code === 'not-found') {
      return { report: { schemaVersion, removed: true, sentence: `${node} was removed` } };
    }
    if (!error.retryable) throw error;
    return { report: { schemaVersion, removed: false, sentence: error.message }, error };
  }
}
