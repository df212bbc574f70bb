import { MusterError } from '../../../roles/model/errors.ts';
import type { ApplicationRow, ReleaseReport } from '../../protocol/apps.ts';
import type { Client } from '../client.ts';
import type { DeployContext } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { type AsData, answer, renderSentence } from '../render/answer.ts';
import { oneLine } from '../render/text.ts';
import { progress } from './render.ts';

/** Short enough to show each phase to a waiting operator. */
const everyMs = 250;

/** Balancers apply a purge within a second. If one has not done so within a minute, the operator must look at it. */
const mostPurgeChecks = 240;

/** A line with a stack trace may be much longer. */
const longestError = 600;

type Next = NonNullable<ApplicationRow['next']>;

/**
 * Shows the progress of a release until it has succeeded or failed. It has succeeded when every web node serves it
 * and no cached page is from another release. The release continues without this program. Throws `deploy-failed` or
 * `not-purged`.
 */
export async function followRelease(
  context: DeployContext,
  client: Client,
  name: string,
  begun: ReleaseReport,
  options: AsData,
): Promise<number> {
  let shown = '';
  let purgeChecks = 0;
  for (;;) {
    const { application } = await client.applications.show(name);
    const { next } = application;
    if (next?.release !== begun.release) {
      if (!isServed(application, begun.release)) {
        const { errors } = await client.applications.errors(name, begun.release);
        context.err.write(errors.map((line) => `  ${oneLine(line).slice(0, longestError)}\n`).join(''));
        throw notServed(application, begun.release);
      }
      const sentence = `${servedBy(application)} ${begun.release} of ${name}`;
      answer(context, { ...begun, sentence }, options, renderSentence);
      return exitCodes.ok.code;
    }
    const line = `${progress(next)}\n`;
    if (line !== shown) context.err.write(line);
    shown = line;
    if (next.phase === 'purge') purgeChecks += 1;
    if (purgeChecks > mostPurgeChecks) throw purgeUnconfirmed(name, next);
    await context.operator.pause(everyMs);
    if (context.signal.aborted) {
      context.err.write(`${begun.release} continues without this command: muster rollout status ${name}\n`);
      return exitCodes.interrupted.code;
    }
  }
}

function servedBy({ nodes }: ApplicationRow): string {
  const without = nodes.flatMap(({ name, unmet }) =>
    unmet === undefined ? [] : [`${oneLine(name)} has ${oneLine(unmet)}`],
  );
  return without.length === 0
    ? 'all web nodes serve'
    : `all web nodes that can run it (${without.join(', ')}) serve`;
}

function purgeUnconfirmed(name: string, { release, waitsFor }: Next): MusterError {
  return new MusterError('not-purged', {
    what: `all web nodes serve ${release} of ${name}, but caches may still return pages of another release`,
    why: `the purge is not confirmed by ${waitsFor.map(oneLine).join(', ') || 'a balancer'}`,
    next: 'muster status; on that node: muster events -n 20',
  });
}

function isServed({ current, failed }: ApplicationRow, release: string): boolean {
  return current === release && failed?.release !== release;
}

function notServed({ name, current, failed }: ApplicationRow, release: string): MusterError {
  const why = failed?.release === release ? failed.why : 'another release was started after it';
  return new MusterError('deploy-failed', {
    what: `${release} of ${name} was not activated; ${current === undefined ? 'no release is active' : `${current} stays active`}`,
    why,
    next: `${correction(name, why)}; then muster app deploy ${name} PATH`,
  });
}

/** What the operator has to do before the next attempt. */
function correction(name: string, why: string): string {
  // Apache answers like this if the public folder has no start page.
  if (/ answers 40[34](?:\.|$)/.test(why))
    return 'set public or health in muster.app.yml (muster docs applications)';
  return `correct the error (all lines: muster logs ${name})`;
}
