import type { RequestListener } from 'node:http';
import { createServer, type Server } from 'node:https';
import { keyOf } from '../../coordinator/store/keys.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import { deploySecret } from '../../roles/model/deploy-key.ts';
import { messageOf } from '../../roles/model/errors.ts';
import { listen } from '../../roles/model/listen.ts';
import type { Files, Random } from '../../roles/model/ports.ts';
import { openFields } from '../identity/secrets/open.ts';
import type { Journal } from '../runtime/journal.ts';
import { startLoop } from '../runtime/loop.ts';
import { Problems } from '../runtime/problems.ts';
import { limitConnections } from './connection-limit.ts';
import { answerDeploy, type DeployRequestParts } from './deploy-request.ts';
import { type Listener, limits, start } from './listener.ts';
import { oneRequestAtATime } from './pipelining.ts';

export interface DeployServerParts extends DeployRequestParts {
  readonly files: Files;
  readonly random: Random;
  readonly signal: AbortSignal;
  readonly journal: Journal;
  readonly source: Pick<DecisionSource, 'known'>;
}

/** The first key works on all balancers within this time. */
const periodMs = 2_000;

/**
 * Serves clients with a deploy key, on all addresses of a balancer. So they reach the cluster at the shared address,
 * whichever machine has it. The port is closed while there is no deploy key. It is not the port of the API, which is bound
 * to the node's own address, and whose requests must arrive within seconds. Resolves when the signal aborts.
 */
export async function serveDeploys(parts: DeployServerParts): Promise<void> {
  const { journal, files, source, uploads } = parts;
  const problems = new Problems(journal);
  const report = (error: unknown): Promise<void> =>
    problems.report({ kind: 'error', id: 'deploys.failed', sentence: messageOf(error) });
  // An agent that was killed leaves the archives that were arriving.
  await files.remove(uploads);
  let revision: number | undefined;
  let open: { readonly server: Server; readonly listener: Listener } | undefined;
  await startLoop({
    ...parts,
    periodMs,
    run: async () => {
      const known = source.known();
      const hasKeys = Object.keys(known?.deployKeys ?? {}).length > 0;
      const wanted = hasKeys ? known?.revisions[keyOf('secrets', deploySecret)] : undefined;
      if (wanted === revision) return false;
      // Only balancers and voters can open the secret.
      const fields =
        known === undefined || wanted === undefined
          ? undefined
          : await openFields(files, known, deploySecret).catch(() => undefined);
      const tls = { cert: fields?.['certificate'], key: fields?.['key'], minVersion: 'TLSv1.2' } as const;
      if (fields === undefined) {
        await open?.listener.close();
        open = undefined;
      } else if (open === undefined) {
        const server = createServer({ ...limits, requestTimeout: 0, ...tls });
        const answer = oneRequestAtATime((...call) => void answerDeploy(parts, ...call));
        const listener = await listenOn(server, answer, (error) => void report(error));
        open = { server, listener };
      } else open.server.setSecureContext(tls);
      revision = wanted;
      problems.over();
      return false;
    },
    onError: report,
  }).ended;
  await open?.listener.close();
}

function listenOn(
  server: Server,
  answer: RequestListener,
  onError: (error: unknown) => void,
): Promise<Listener> {
  limitConnections(server);
  server.on('request', answer);
  // Without this, Node.js would ask for the archive before the key was checked.
  server.on('checkContinue', answer);
  return start(server, `port ${String(listen.deploys)}`, () => void server.listen(listen.deploys), onError);
}
