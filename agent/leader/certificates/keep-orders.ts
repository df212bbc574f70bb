import { orderSecret } from '../../../coordinator/decide/certificates.ts';
import { decode } from '../../../coordinator/store/codec.ts';
import { combined } from '../../../coordinator/store/compare-and-swap.ts';
import type { DecisionSource } from '../../../coordinator/store/source.ts';
import { BalancerSettings } from '../../../roles/balancer/settings.ts';
import { hasApplied } from '../../../roles/model/applied.ts';
import { challengeRevision, keyField } from '../../../roles/model/certificate.ts';
import { MusterError } from '../../../roles/model/errors.ts';
import type { NodeId } from '../../../roles/model/node.ts';
import type { Clock, Decisions, Files, Snapshot, Transaction } from '../../../roles/model/ports.ts';
import { agentAnswers, carriersOf, type View } from '../../../roles/model/view.ts';
import type { AskOutside } from '../../host/outside.ts';
import { openFields } from '../../identity/secrets/open.ts';
import type { Journal } from '../../runtime/journal.ts';
import { accountChange, accountFor, type KeyedAccount } from './account.ts';
import { AcmeClient } from './acme/client.ts';
import { newAccountKey as newKey } from './acme/jws.ts';
import { Refusal } from './acme/refusal.ts';
import { advance } from './advance.ts';
import { begunChange, type FoundOrder, failedChange, issuedChange, troubleOf } from './order-changes.ts';
import { readPair } from './read.ts';

export interface KeepOrdersParts {
  readonly files: Files;
  readonly clock: Clock;
  readonly journal: Journal;
  readonly self: NodeId;
  readonly source: Pick<DecisionSource, 'store' | 'answers' | 'snapshot' | 'refresh'>;
  readonly view: () => View | undefined;
  readonly ask: AskOutside;
  /** Makes the request that an authority signs. Its library is loaded only for this. */
  readonly request: (domains: readonly string[], keyPem: string) => Promise<Uint8Array>;
}

/** The data of one turn, from the leader's own view. */
interface Turn extends KeepOrdersParts {
  readonly decisions: Decisions;
  readonly now: View;
  readonly snapshot: Snapshot;
  readonly acme: BalancerSettings['acme'];
}

/**
 * One turn of the certificate orders, on the leader. Each order that is due takes one step. If an order fails, the
 * failure and the time of the next try are stored, and the other orders continue. Returns why nothing can be done
 * now, if the operator should know it.
 */
export async function keepOrders(parts: KeepOrdersParts): Promise<string | undefined> {
  const turn = turnOf(parts);
  if (turn === undefined) return undefined;
  const due = dueOrders(turn);
  if (due.length === 0) return undefined;
  if (!turn.acme.agreed)
    return 'certificates wait until you agree to the terms of the authority: muster settings set balancer.acme.agreed=true';
  const account = await accountFor(turn.files, turn.snapshot, turn.acme.directory);
  if (!('thumbprint' in account)) return commit(turn, account);
  const missing = balancersWithout(turn.now, account);
  if (missing !== undefined) return missing;
  const client = clientOf(turn, account);
  if (account.url === undefined) return register(turn, account, client, due);
  for (const found of due) await step(turn, client, found);
  await turn.source.refresh();
  return undefined;
}

/** Returns undefined if another node is the leader or the store does not answer. */
function turnOf(parts: KeepOrdersParts): Turn | undefined {
  const { source, self } = parts;
  const [decisions, now, snapshot] = [source.store(), parts.view(), source.snapshot()];
  if (decisions === undefined || now === undefined || !source.answers()) return undefined;
  if (decode(snapshot).leader?.node !== self) return undefined;
  const { acme } = BalancerSettings.parse(now.settings['balancer'] ?? {});
  return { ...parts, decisions, now, snapshot, acme };
}

function dueOrders({ snapshot, clock }: Turn): FoundOrder[] {
  const nowMs = clock.now().getTime();
  return Object.entries(decode(snapshot).orders)
    .filter(([, { nextTryAt }]) => Date.parse(nextTryAt) <= nowMs)
    .map(([name, order]) => ({ name, order }));
}

/**
 * Returns why the orders have to wait, or undefined. The authority may ask any balancer, so every balancer that is up
 * must know the answer to the challenge.
 */
function balancersWithout(view: View, account: KeyedAccount): string | undefined {
  const present = carriersOf(view, 'balancer').filter(agentAnswers);
  if (present.length === 0) return 'certificates wait until a balancer is up';
  const revision = challengeRevision(account);
  const missing = present.filter((node) => !hasApplied(node, 'balancer', revision));
  if (missing.length === 0) return undefined;
  return `certificates wait until ${missing.map(({ record }) => record.name).join(', ')} can answer the challenge of the authority`;
}

function clientOf({ ask, acme }: Turn, { directory, key, url }: KeyedAccount): AcmeClient {
  return new AcmeClient({
    ask,
    directory,
    accountKey: key,
    ...(acme.authority === '' ? {} : { authority: acme.authority }),
    ...(url === undefined ? {} : { account: url }),
  });
}

/** Registers the account with the authority. If this fails, all due orders are tried again later. */
async function register(
  turn: Turn,
  account: KeyedAccount,
  client: AcmeClient,
  due: readonly FoundOrder[],
): Promise<undefined> {
  try {
    const url = await client.register(turn.acme.email);
    return await commit(turn, accountChange(turn.snapshot, { ...account, url }));
  } catch (error) {
    for (const found of due) await fail(turn, found, error);
    await turn.source.refresh();
    return undefined;
  }
}

async function step(turn: Turn, client: AcmeClient, found: FoundOrder): Promise<void> {
  const { files, snapshot, decisions, clock, journal } = turn;
  const { name, order } = found;
  try {
    const key = (await openFields(files, decode(snapshot), orderSecret(name)))?.[keyField];
    const request = (domains: readonly string[]): Promise<Uint8Array> =>
      turn.request(domains, wanted(key, name));
    const progress = await advance({ client, request }, order);
    if (progress.kind === 'begun') {
      await decisions.transact(begunChange(snapshot, found, progress.url, newKey()));
    } else if (progress.kind === 'issued') {
      const pair = readPair({ certificate: progress.chain, key: wanted(key, name) }, clock.now());
      const { committed } = await decisions.transact(issuedChange(snapshot, found, pair));
      const until = pair.notAfter.slice(0, 10);
      const sentence = `the certificate ${name} was obtained for ${order.domains.join(', ')}, valid until ${until}`;
      if (committed) await journal.tell({ kind: 'info', id: 'certificate.obtained', sentence });
    }
  } catch (error) {
    await fail(turn, found, error);
  }
}

/**
 * Stores the failure of an order. If the store does not answer, the order itself has not failed, and the error is
 * thrown again.
 */
async function fail(turn: Turn, found: FoundOrder, error: unknown): Promise<void> {
  if (error instanceof MusterError && error.code === 'store-unreachable') throw error;
  const { snapshot, decisions, clock, journal, now } = turn;
  const change = failedChange(snapshot, found, error, clock.now());
  const forgotten = error instanceof Refusal && error.is('accountDoesNotExist') && now.acme !== undefined;
  const { url: _url, ...account } = now.acme ?? { directory: '', thumbprint: '' };
  const { committed } = await decisions.transact(
    forgotten ? combined([change, accountChange(snapshot, account)]) : change,
  );
  const sentence = `the certificate ${found.name} could not be obtained: ${troubleOf(error)}`;
  if (committed)
    await journal.tell({
      kind: 'error',
      id: 'certificate.order-failed',
      sentence,
      code: 'certificate-refused',
    });
}

async function commit({ decisions, source }: Turn, transaction: Transaction): Promise<undefined> {
  await decisions.transact(transaction);
  await source.refresh();
}

/** The key was stored before the order. Without the key the order is useless and starts again. */
function wanted(key: string | undefined, name: string): string {
  if (key !== undefined) return key;
  throw new MusterError('secret-missing', {
    what: `the key for ${name} is missing`,
    why: 'it was deleted, or this node cannot decrypt it',
    next: 'muster cert ls',
  });
}
