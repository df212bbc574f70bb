import { MusterError, messageOf } from '../../../roles/model/errors.ts';
import { whyNoDrill } from '../../decide/drill.ts';
import type { NodeStatus, StatusReport } from '../../protocol/cluster.ts';
import type { Client } from '../client.ts';
import { type Consent, isConfirmed } from '../consent.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { withProbeApp } from './probe-app.ts';
import { type Ask, kinds, Probes } from './probes.ts';

export interface DrillOptions extends Consent {
  readonly seconds: number;
  /** Seconds. */
  readonly maxWait: number;
}

/** Each probe sends a request this often. So no wait is measured as shorter than this. */
const everyMs = 200;

/** The confirmed writes are looked up at every tenth request. */
const countEvery = 10;

/** A node that is back copies the writes and the files that it has missed. */
const healSeconds = 300;

/** `muster drill [NODE]` */
export async function drill(
  context: Context,
  name: string | undefined,
  options: DrillOptions,
): Promise<number> {
  const client = await context.connect();
  const status = await client.status();
  const nodes =
    name === undefined
      ? status.nodes.filter(({ self, verdict }) => !self && verdict !== 'left')
      : [(await client.node(name)).node];
  requireSafe(status, nodes);
  const question = `Cut off ${nodes.map((node) => node.name).join(', then ')} for ${String(options.seconds)} s? Requests in progress there fail.`;
  if (!(await isConfirmed(context, options, question))) return exitCodes.failure.code;
  // Without a shared address, no balancer is drilled.
  const shared = status.urls.filter(
    (url) => !status.nodes.some(({ address }) => address === new URL(url).hostname),
  );
  const urls = shared.length > 0 ? shared : status.urls;
  return context.operator.undoing(() =>
    withProbeApp(context, client, async (askAt) => {
      for (const node of nodes) {
        const { sentence, passed } = await drillNode(context, client, node, askAt(urls), options);
        context.out.write(`${sentence}\n`);
        if (!passed) return exitCodes.failure.code;
      }
      return exitCodes.ok.code;
    }),
  );
}

function requireSafe(status: StatusReport, nodes: readonly NodeStatus[]): void {
  for (const { id } of nodes.length === 0 ? status.nodes : nodes) {
    const refusal = whyNoDrill(status, id);
    if (refusal !== undefined) throw refusal;
  }
  if (!nodes.some(({ self }) => self)) return;
  const why = 'the node that measures cannot be the one that is cut off';
  throw new MusterError('not-allowed', {
    what: 'this node is not drilled',
    why,
    next: 'the same command on another node',
  });
}

/** What a drill of one node has shown. */
interface Outcome {
  readonly sentence: string;
  readonly passed: boolean;
}

/** The probes continue until the cluster is whole again, because the return of a node can do damage too. */
async function drillNode(
  context: Context,
  client: Client,
  node: NodeStatus,
  ask: Ask,
  { seconds, maxWait }: Pick<DrillOptions, 'seconds' | 'maxWait'>,
): Promise<Outcome> {
  await until(context, 'the application of the drill does not answer', () => ask('do=prepare'));
  await untilWhole(context, client, node);
  const nowMs = (): number => context.now().getTime();
  const probes = new Probes(ask, nowMs, everyMs);
  const [damage, done] = [new AbortController(), new AbortController()];
  const measuring = (async (): Promise<void> => {
    for (let turn = 1; !done.signal.aborted && !context.signal.aborted; turn += 1) {
      probes.send();
      if (turn % countEvery === 0)
        void probes.countWrites().then(
          ({ lost }) => lost > 0 && damage.abort(),
          () => undefined,
        );
      if (probes.lostSession || probes.worst().ms > maxWait * 1_000) damage.abort();
      await context.operator.pause(everyMs);
    }
  })();
  let offMs: number;
  try {
    await context.operator.pause(everyMs);
    offMs = await cutOff(context, client.drill(node.id, seconds, damage.signal), node, damage.signal);
    context.err.write(`${node.name} is back. Waiting until the cluster is whole.\n`);
    await untilWhole(context, client, node);
  } finally {
    done.abort();
    await measuring;
  }
  const writes = await until(context, 'the writes cannot be counted', () => probes.countWrites());
  const waits = kinds.map((kind) => `${kind} ${secondsOf(probes.waitedMs[kind])}`).join(', ');
  const losses = [
    writes.lost === 0
      ? `none of ${String(writes.confirmed)} writes lost`
      : `${String(writes.lost)} of ${String(writes.confirmed)} writes LOST`,
    probes.lostSession ? 'a session LOST' : 'no session lost',
  ];
  const limit = probes.worst().ms > maxWait * 1_000 ? `, above the limit of ${String(maxWait)} s` : '';
  return {
    sentence: `${node.name} was off for ${String(Math.round(offMs / 1_000))} s: ${losses.join(', ')}, longest wait ${secondsOf(probes.worst().ms)}${limit} (${waits}).`,
    passed: writes.lost === 0 && !probes.lostSession && limit === '',
  };
}

/** Returns the milliseconds for which the node was off. */
async function cutOff(
  { err, now }: Context,
  lines: AsyncIterable<string>,
  node: NodeStatus,
  damage: AbortSignal,
): Promise<number> {
  let since = now();
  try {
    for await (const _off of lines) {
      since = now();
      err.write(`${node.name} is off.\n`);
    }
  } catch (error) {
    if (!damage.aborted) throw error;
  }
  return now().getTime() - since.getTime();
}

/** Whole: the cluster could lose this node again, and all its roles are ready. */
function untilWhole(context: Context, client: Client, { id }: NodeStatus): Promise<void> {
  return until(context, 'the cluster is not whole', async () => {
    const refusal = whyNoDrill(await client.status(), id);
    if (refusal !== undefined) throw new Error(refusal.why);
  });
}

/** Repeats the work each second until it does not throw. Throws `not-serving` with its last error. */
async function until<Result>(context: Context, what: string, work: () => Promise<Result>): Promise<Result> {
  for (let tries = 1; ; tries += 1) {
    context.signal.throwIfAborted();
    try {
      return await work();
    } catch (cause) {
      if (tries === healSeconds)
        throw new MusterError('not-serving', { what, why: messageOf(cause), next: 'muster status', cause });
    }
    await context.operator.pause(1_000);
  }
}

function secondsOf(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
