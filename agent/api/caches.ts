import { CacheNodeReport, type CachesReport } from '../../coordinator/protocol/cache.ts';
import { schemaVersion } from '../../coordinator/protocol/cluster.ts';
import type { PeerApi } from '../../coordinator/protocol/peer-client.ts';
import { answersIn, answersQuestion } from '../../roles/balancer/cache-counts.ts';
import { counterQuestions, pageBytesIn, pageLimitOf, poolCountersOf } from '../../roles/cache/counters.ts';
import { nothingPurged } from '../../roles/model/cache.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Answer } from '../../roles/model/observed.ts';
import type { Questions } from '../../roles/model/ports.ts';
import { notPurgedYet } from '../../roles/model/purging.ts';
import { carriersOf, type NodeView, selfOf, type View } from '../../roles/model/view.ts';
import type { CachesHandle } from './agent-handle.ts';

export interface CachesParts {
  readonly questions: Questions;
  readonly peers: Pick<PeerApi, 'ask'>;
}

/** Longer than the slowest query that a node makes itself (roles/cache/counters.ts). */
const deadlineMs = 10_000;

/** The report of a node, or the reason why there is none. */
type Reply =
  | { readonly node: NodeView; readonly report: CacheNodeReport }
  | { readonly node: NodeView; readonly why: string };

/** Gives the API access to the caches of all nodes. Each node is asked through its own agent. */
export function cachesHandle({ questions, peers }: CachesParts): CachesHandle {
  const ask = async (view: View, { record }: NodeView): Promise<CacheNodeReport> => {
    if (record.id === view.self) return ownCaches(questions, view);
    const { status, body } = await peers.ask(record, { method: 'GET', path: '/v1/cache/node', deadlineMs });
    if (status === 200) return CacheNodeReport.parse(JSON.parse(body));
    throw new Error(`its agent answered with status ${String(status)}`);
  };
  return {
    own: (view) => ownCaches(questions, view),
    all: async (view) => {
      const nodes = view.nodes.filter(({ roles, verdict }) => reportsOnCaches(roles) && verdict !== 'left');
      const replies = await Promise.all(
        nodes.map((node) =>
          ask(view, node).then(
            (report): Reply => ({ node, report }),
            (error: unknown): Reply => ({
              node,
              why: error instanceof MusterError ? error.why : String(error),
            }),
          ),
        ),
      );
      return cachesReport(view, replies);
    },
  };
}

function reportsOnCaches(roles: NodeView['roles']): boolean {
  return roles.includes('cache') || roles.includes('balancer');
}

function cachesReport(view: View, replies: readonly Reply[]): CachesReport {
  const purge = purgeOf(view);
  return {
    schemaVersion,
    ...(purge === undefined ? {} : { purge }),
    caches: carriersOf(view, 'cache').map(({ record: { name, address, id, ordinal } }) => ({
      name,
      address,
      answers: answersOf(replies, ordinal),
      cache: cacheOf(replies.find(({ node }) => node.record.id === id)),
    })),
    missing: replies.flatMap(missingOf),
  };
}

function cacheOf(reply: Reply | undefined): CachesReport['caches'][number]['cache'] {
  if (reply === undefined) return { troubles: ['it was not asked for a report'] };
  if ('why' in reply) return { troubles: [reply.why] };
  return reply.report.cache ?? { troubles: ['its agent does not know yet that it has the role cache'] };
}

/** Adds up what all balancers have counted for one cache. */
function answersOf(replies: readonly Reply[], ordinal: number): Record<string, number> {
  const sum: Record<string, number> = {};
  for (const reply of replies) {
    const words =
      'report' in reply ? reply.report.answers?.find((of) => of.ordinal === ordinal)?.words : undefined;
    for (const [word, count] of Object.entries(words ?? {})) sum[word] = (sum[word] ?? 0) + count;
  }
  return sum;
}

function missingOf(reply: Reply): string[] {
  const { record, roles } = reply.node;
  if (!roles.includes('balancer')) return [];
  if ('why' in reply) return [`${record.name}: ${reply.why}`];
  return reply.report.answers === undefined ? [`${record.name}: HAProxy does not answer`] : [];
}

function purgeOf(view: View): CachesReport['purge'] {
  const { version } = view.cache ?? nothingPurged;
  if (version === 0) return undefined;
  const waiting = notPurgedYet(view, version).map(({ record }) => record.name);
  return { at: new Date(version).toISOString(), waiting };
}

/**
 * Returns what this node knows about caches: a cache reports on itself, a balancer reports its counts for all caches.
 */
async function ownCaches(questions: Questions, view: View): Promise<CacheNodeReport> {
  const { roles } = selfOf(view);
  const [cache, answers] = await Promise.all([
    roles.includes('cache') ? ownCache(questions, view) : undefined,
    roles.includes('balancer') ? counted(questions) : undefined,
  ]);
  return {
    schemaVersion,
    node: view.self,
    ...(cache === undefined ? {} : { cache }),
    ...(answers === undefined ? {} : { answers }),
  };
}

async function ownCache(questions: Questions, view: View): Promise<NonNullable<CacheNodeReport['cache']>> {
  const asked = counterQuestions(view);
  const [pages, ...pools] = await Promise.all([
    questions.ask(asked.pages),
    ...asked.pools.map((pool) => questions.ask(pool)),
  ]);
  const bytes = read(pages, pageBytesIn);
  const limitBytes = pageLimitOf(view);
  const counters = poolCountersOf(pools);
  return {
    ...(bytes === undefined || limitBytes === undefined ? {} : { pages: { bytes, limitBytes } }),
    ...(counters === undefined ? {} : { pool: counters }),
    troubles: [
      ...(bytes === undefined ? [troubleOf(pages)] : []),
      ...pools.filter((pool) => poolCountersOf([pool]) === undefined).map(troubleOf),
    ],
  };
}

/** Returns undefined if HAProxy does not answer. The report then says that its counts are missing. */
async function counted(questions: Questions): Promise<CacheNodeReport['answers']> {
  const answer = await questions.ask(answersQuestion);
  if (!answer.ok) return undefined;
  return [...answersIn(answer.text)].map(([ordinal, words]) => ({ ordinal, words }));
}

function read<Value>(answer: Answer, reader: (text: string) => Value | undefined): Value | undefined {
  return answer.ok ? reader(answer.text) : undefined;
}

function troubleOf(answer: Answer): string {
  return answer.ok ? answer.text.trim() : answer.error;
}
