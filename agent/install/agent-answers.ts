import type * as z from 'zod';
import { EventsReport, StatusReport } from '../../coordinator/protocol/cluster.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { Event } from '../../roles/model/event.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Files } from '../../roles/model/ports.ts';
import { jsonOf } from '../../roles/model/text.ts';
import type { AgentProcess, AskAgent, Talk } from './parts.ts';

/** The parts that a wait for the agent needs. */
export interface WaitParts {
  readonly ask: AskAgent;
  readonly clock: Clock;
  readonly agent: AgentProcess;
  readonly talk: Talk;
}

export interface Wait {
  /**
   * Gives up when the agent has reported nothing new for this long. A slow machine that makes progress is not a
   * failure.
   */
  readonly quietMs: number;
  /** The version of the current payload. An agent of another version does not count. */
  readonly version: string | undefined;
  /** The number of the last event that was already shown. */
  readonly after: number;
  readonly good: (status: StatusReport) => boolean;
}

/** Short enough for an operator who watches. The load on the agent is negligible. */
const pollMs = 250;
const eventsPerPoll = 50;
/** An error of the agent has four lines, and systemd adds up to eight until the next start. */
const shownLogLines = 12;

/** An upper limit for a service that keeps failing with a new message each time. */
const longestWaitMs = 30 * 60_000;

/** Returns the agent's status of the cluster, or undefined if the agent does not answer. */
export async function askStatus(ask: AskAgent): Promise<StatusReport | undefined> {
  return parsed(StatusReport, await ask('/v1/status'));
}

/**
 * Whether the answering agent has the version of the current payload. Any version is accepted if there is no payload.
 */
export function isVersion(status: StatusReport, current: string | undefined): boolean {
  return current === undefined || status.version === current;
}

/** Returns the number of the newest event in the journal, or 0 if there is none. Used to show only later events. */
export async function newestEvent(files: Files): Promise<number> {
  const lines = ((await files.read(paths.journal)) ?? '').trimEnd().split('\n');
  const newest = Event.safeParse(jsonOf(lines.at(-1) ?? ''));
  return newest.success ? newest.data.sequence : 0;
}

/**
 * Waits until the agent of this version reports a good status. Shows its events meanwhile. Gives up after `quietMs`
 * without progress. Then it throws the error that `failed` makes from the last status, or `not-serving` with the end
 * of the agent's log if the agent never answered.
 */
export async function awaitStatus(
  parts: WaitParts,
  wait: Wait,
  failed: (status: StatusReport, seconds: number) => MusterError,
): Promise<StatusReport> {
  const { ask, clock } = parts;
  const startedMs = clock.monotonicMs();
  const known = new Set<string>();
  let progressMs = startedMs;
  let shown = wait.after;
  let status: StatusReport | undefined;
  while (clock.monotonicMs() < Math.min(progressMs + wait.quietMs, startedMs + longestWaitMs)) {
    const events = await eventsAfter(parts, shown);
    shown = events.at(-1)?.sequence ?? shown;
    status = await askStatus(ask);
    if (status !== undefined && isVersion(status, wait.version) && wait.good(status)) return status;
    const before = known.size;
    for (const text of [...events.map(({ sentence }) => sentence), ...reasonsIn(status)]) known.add(text);
    if (known.size > before) progressMs = clock.monotonicMs();
    await clock.sleep(pollMs);
  }
  const seconds = Math.round((clock.monotonicMs() - startedMs) / 1_000);
  throw status === undefined ? await neverAnswered(parts, seconds) : failed(status, seconds);
}

/**
 * The state and reason of each role on each node. While data is copied, the reason contains a new amount each time,
 * which counts as progress.
 */
function reasonsIn(status: StatusReport | undefined): readonly string[] {
  const nodes = status?.nodes ?? [];
  return nodes.flatMap(({ id, roles }) => roles.map((one) => `${id} ${one.role} ${one.state} ${one.reason}`));
}

/** Gets the events after a number. Shows the operator errors and the roles that get ready, but not each file and command. */
async function eventsAfter({ ask, talk }: WaitParts, after: number): Promise<EventsReport['events']> {
  const answer = await ask(`/v1/events?after=${after}&limit=${eventsPerPoll}`);
  const events = parsed(EventsReport, answer)?.events ?? [];
  for (const { kind, role, id, sentence } of events) {
    if (kind === 'error' || id === `${role ?? ''}.ready`) talk.say(`      ${sentence}`);
  }
  return events;
}

async function neverAnswered({ agent }: WaitParts, seconds: number): Promise<MusterError> {
  const lines = await agent.lastLogLines(shownLogLines);
  return new MusterError('not-serving', {
    what: `the agent did not answer within ${seconds} s`,
    why: lines.length === 0 ? 'its log is empty' : `the end of its log:\n${lines.join('\n')}`,
    next: 'muster doctor',
  });
}

/** An answer that does not match the schema counts as no answer. An agent of another version may send one. */
function parsed<Schema extends z.ZodType>(schema: Schema, answer: unknown): z.infer<Schema> | undefined {
  const result = schema.safeParse(answer);
  return result.success ? result.data : undefined;
}
