import { randomUUID } from 'node:crypto';
import type { Context } from 'hono';
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import { askedByNode, commandHeader } from '../../coordinator/protocol/cluster.ts';
import { deployKeyHeader } from '../../coordinator/protocol/deploy-keys.ts';
import { isStoreStopped } from '../../coordinator/store/errors.ts';
import { misdirected } from '../../coordinator/store/pass-on.ts';
import { CommandId } from '../../roles/model/command.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Decider } from '../leader/operator/decider.ts';
import type { AgentHandle } from './agent-handle.ts';
import { answerError } from './answer.ts';
import { parse } from './parse.ts';

const methods = { POST: 'POST', PUT: 'PUT', DELETE: 'DELETE' } as const;

/**
 * Runs a command that changes decisions. A voter runs it itself. Any other node forwards the request to a voter and
 * returns its answer. So does a voter whose etcd has just stopped. The only voter waits for its etcd instead. A client
 * that sends no id for its command cannot repeat it, but this node can.
 */
export async function decide<Report extends object>(
  c: Context,
  handle: Pick<AgentHandle, 'decider' | 'passOn' | 'awaitOnlyStore'>,
  run: (decider: Decider) => Promise<Report>,
  body?: unknown,
): Promise<Response> {
  const command = parse(CommandId, c.req.header(commandHeader) ?? randomUUID());
  const decider = handle.decider(command);
  const isForwarded = c.req.header(askedByNode) !== undefined;
  const elsewhere = async (): Promise<Response> =>
    isForwarded ? answerError(c, notAVoter(), misdirected) : forward(c, handle, command, body);
  if (decider === undefined) return elsewhere();
  try {
    return c.json(await run(decider));
  } catch (error) {
    if (!isStoreStopped(error)) throw error;
    if (await handle.awaitOnlyStore()) return c.json(await run(decider));
    // If no other voter helps, the operator has to look at etcd on this machine.
    return elsewhere().catch(() => Promise.reject(error));
  }
}

async function forward(
  c: Context,
  handle: Pick<AgentHandle, 'passOn'>,
  command: CommandId,
  body: unknown,
): Promise<Response> {
  const { pathname, search } = new URL(c.req.url);
  const deployKey = c.req.header(deployKeyHeader);
  const answer = await handle.passOn({
    method: methods[c.req.method as keyof typeof methods],
    path: `${pathname}${search}`,
    command,
    ...(deployKey === undefined ? {} : { deployKey }),
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  c.header('content-type', 'application/json');
  return c.body(answer.body, answer.status as ContentfulStatusCode);
}

function notAVoter(): MusterError {
  return new MusterError('store-unreachable', {
    what: 'this node does not reach the store of decisions, so it cannot change them',
    why: 'another node forwarded the request to it; one of the two nodes has old information',
    next: 'the same command again, in a few seconds; if it fails again: muster status, on both nodes',
  });
}
