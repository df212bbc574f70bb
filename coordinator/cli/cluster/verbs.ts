import { asMusterError, MusterError } from '../../../roles/model/errors.ts';
import type { Event } from '../../../roles/model/event.ts';
import type { Client } from '../client.ts';
import type { Consent } from '../consent.ts';
import type { Context } from '../context.ts';
import { exitCodes, exitOfError, exitOfVerdict } from '../exit-codes.ts';
import { type AsData, answer } from '../render/answer.ts';
import { renderError } from '../render/error.ts';
import { painter } from '../render/text.ts';
import { ago, timeOfDay } from '../render/time.ts';
import {
  renderClusterPlan,
  renderEvent,
  renderFindings,
  renderPlan,
  renderStatus,
  renderWhy,
} from './render.ts';

export interface StatusOptions extends AsData {
  readonly watch?: boolean;
}

/** Short enough to show a change quickly, and cheap for the agent. */
const watchEveryMs = 2_000;

/** Moves the cursor to the top left and clears from there. This avoids flicker. */
const clearScreen = '\u001B[H\u001B[J';

/** `muster status`: the exit code depends on the verdict. */
export async function status(context: Context, options: StatusOptions): Promise<number> {
  const client = await context.connect();
  if (options.watch === true) return watch(context, client, options.json === true);
  const report = await client.status();
  answer(context, report, options, renderStatus);
  return exitOfVerdict(report.verdict.level);
}

/**
 * Shows the status repeatedly. Continues while the agent does not answer, because the operator then needs it most. As
 * JSON, one report per line.
 */
async function watch(context: Context, client: Client, json: boolean): Promise<number> {
  while (!context.signal.aborted) {
    try {
      const report = await client.status();
      const text = json ? `${JSON.stringify(report)}\n` : renderStatus(report, painter(context.out));
      context.out.write(context.out.terminal && !json ? clearScreen + text : text);
    } catch (thrown) {
      const error = asMusterError(thrown);
      if (context.signal.aborted) break;
      if (exitOfError(error.code) !== exitCodes.unreachable.code) throw error;
      context.err.write(renderError(error, context.err, false));
    }
    await context.operator.pause(watchEveryMs);
  }
  return exitCodes.interrupted.code;
}

export interface EventsOptions {
  readonly follow?: boolean;
  readonly json?: boolean;
  readonly lines: number;
}

/** `muster events`: what this node did and why, oldest first. As JSON, one event per line. */
export async function events(context: Context, options: EventsOptions): Promise<number> {
  const client = await context.connect();
  if (options.follow === true) {
    for await (const event of client.followEvents(options.lines)) {
      write(context, event, options.json === true, timeOfDay(new Date(event.at)));
    }
    throw streamEnded();
  }
  const report = await client.events(options.lines);
  for (const event of report.events) {
    write(context, event, options.json === true, ago(new Date(event.at), context.now()));
  }
  return exitCodes.ok.code;
}

function write({ out }: Context, event: Event, json: boolean, when: string): void {
  out.write(json ? `${JSON.stringify(event)}\n` : renderEvent(event, when, painter(out)));
}

function streamEnded(): MusterError {
  return new MusterError('agent-unreachable', {
    what: 'the agent ended the stream of events',
    why: 'it was stopped or is restarting; the services continue without it',
    next: 'muster events -f',
  });
}

export interface PlanOptions extends AsData {
  readonly cluster?: boolean;
}

/** `muster plan`: what the agent would do now, or which roles will move. Nothing is changed. */
export async function plan(context: Context, options: PlanOptions): Promise<number> {
  const client = await context.connect();
  if (options.cluster === true) {
    const report = await client.clusterPlan();
    answer(context, report, options, renderClusterPlan);
    return report.stages.length === 0 ? exitCodes.ok.code : exitCodes.changes.code;
  }
  const report = await client.plan();
  answer(context, report, options, renderPlan);
  return report.steps.length === 0 ? exitCodes.ok.code : exitCodes.changes.code;
}

export interface DoctorOptions extends AsData, Consent {
  readonly fix?: boolean;
}

/** `muster doctor`: the exit code shows a failure only for findings of level `failure`, not for warnings. */
export async function doctor(context: Context, options: DoctorOptions): Promise<number> {
  const client = await context.connect();
  const report = await client.doctor();
  answer(context, report, options, renderFindings);
  if (options.fix === true) return (await import('./fix.ts')).fixFindings(context, report.findings, options);
  const failed = report.findings.some(({ level }) => level === 'failure');
  return failed ? exitCodes.failure.code : exitCodes.ok.code;
}

/** `muster why NODE` */
export async function why(context: Context, node: string, options: AsData): Promise<number> {
  const client = await context.connect();
  const report = await client.why(node);
  answer(context, report, options, (report, paint) => renderWhy(report, context.now(), paint));
  return exitCodes.ok.code;
}
