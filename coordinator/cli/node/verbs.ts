import { MusterError } from '../../../roles/model/errors.ts';
import { change } from '../change.ts';
import { type Consent, isConfirmed } from '../consent.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { type AsData, answer, renderSentence } from '../render/answer.ts';
import { removeInSteps } from './removal.ts';
import { identityColumns, nodeTable, renderNode } from './render.ts';

/** `muster node ls`: one line per node. */
export async function nodeLs(context: Context, options: AsData): Promise<number> {
  const client = await context.connect();
  const { schemaVersion, nodes } = await client.status();
  answer(
    context,
    { schemaVersion, nodes },
    options,
    ({ nodes }, paint) => `${nodeTable(identityColumns, nodes, paint).join('\n')}\n`,
  );
  return exitCodes.ok.code;
}

export interface SetOptions extends AsData {
  readonly address?: string;
  /** Empty to remove the node from its failure domain. */
  readonly domain?: string;
}

/** `muster node set NODE`: one change, of the address or of the failure domain. */
export async function nodeSet(
  context: Context,
  node: string,
  { address, domain, ...options }: SetOptions,
): Promise<number> {
  if (address !== undefined && domain === undefined) {
    const code = await change(context, options, (client) => client.setAddress(node, address));
    await awaitOwnMove(context, node, address);
    return code;
  }
  if (domain !== undefined && address === undefined) {
    return change(context, options, (client) => client.setDomain(node, domain === '' ? null : domain));
  }
  throw new MusterError('request-invalid', {
    what: 'the command needs either --address or --domain',
    why: 'it makes one change at a time; nothing was changed',
    next: 'muster node set --help',
  });
}

/** The agent of this machine starts again within seconds. After this time, `muster status` says what it waits for. */
const longestMoveMs = 30_000;
const movePollMs = 200;

/**
 * If the node is this machine, waits until its agent has started again at the new address. Otherwise the next command
 * would lose its connection to the agent.
 */
async function awaitOwnMove(context: Context, node: string, address: string): Promise<void> {
  const untilMs = performance.now() + longestMoveMs;
  while (performance.now() < untilMs) {
    const status = await context
      .connect()
      .then((client) => client.status())
      .catch(() => undefined);
    const own = status?.nodes.find(({ self }) => self);
    if (own !== undefined && (own.address === address || (own.name !== node && own.id !== node))) return;
    await context.operator.pause(movePollMs);
  }
}

export interface RemovalOptions extends AsData, Consent {
  readonly loseFiles?: boolean;
  readonly dryRun?: boolean;
}

/** `muster node rm NODE`: shows the effect first, then repeats the removal step until the node is gone. */
export async function nodeRm(context: Context, node: string, options: RemovalOptions): Promise<number> {
  const client = await context.connect();
  const effect = await client.removeNode(node, true, options.loseFiles);
  if (options.dryRun === true) {
    answer(context, effect, options, renderSentence);
    return exitCodes.ok.code;
  }
  context.err.write(renderSentence(effect));
  const name = options.yes ? node : (await client.node(node)).node.name;
  if (!(await isConfirmed(context, options, { type: name }))) return exitCodes.failure.code;
  const report = await removeInSteps(context, () => client.removeNode(node, false, options.loseFiles), node);
  if (report === undefined) return exitCodes.interrupted.code;
  answer(context, report, options, renderSentence);
  return exitCodes.ok.code;
}

/** `muster node show NODE`: all known data of one node. */
export async function nodeShow(context: Context, node: string, options: AsData): Promise<number> {
  const client = await context.connect();
  const report = await client.node(node);
  answer(context, report, options, (report, paint) => renderNode(report, context.now(), paint));
  return exitCodes.ok.code;
}
