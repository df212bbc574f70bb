import { createHmac, randomUUID } from 'node:crypto';
import { type DecisionSet, decode, encode } from '../../coordinator/store/codec.ts';
import { ifUnchanged, untilCommitted } from '../../coordinator/store/compare-and-swap.ts';
import { decisionsPrefix, keyOf } from '../../coordinator/store/keys.ts';
import type { CommandId } from '../../roles/model/command.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Clock, Decisions } from '../../roles/model/ports.ts';
import {
  encodeToken,
  secretHash,
  type Token,
  type TokenOptions,
  type TokenRecord,
  type TokenState,
  tokenSecretBytes,
  tokenState,
} from '../../roles/model/token.ts';
import { requireCluster } from './cluster-of.ts';
import { tokenIdOf } from './node-keys.ts';

export interface TokenParts {
  readonly decisions: Decisions;
  readonly clock: Clock;
}

/** Where a joining machine finds this node's API, and the pin of the API's key. */
export interface TokenPlace {
  readonly addresses: readonly string[];
  readonly pin: string;
}

const minuteMs = 60_000;
/** An ended token stays in the list for one day, so that the operator can see why it is refused. */
const keptAfterEndMs = 24 * 60 * minuteMs;

/**
 * Creates a token and stores its hash. Only the returned text contains the secret: show it once and do not store it.
 * The id and the secret follow from the id of the command. So a repeated command returns the same token, although the
 * secret is not stored anywhere.
 */
export async function createToken(
  { decisions, clock }: TokenParts,
  place: TokenPlace,
  { lifetimeMinutes, uses }: TokenOptions,
  command: CommandId = randomUUID(),
): Promise<{ readonly text: string; readonly token: Token; readonly record: TokenRecord }> {
  return untilCommitted(async () => {
    const now = clock.now();
    const snapshot = await decisions.read(decisionsPrefix);
    const set = decode(snapshot);
    const id = tokenIdOf(command);
    const earlier = set.tokens[id];
    const token: Token = {
      id,
      secret: secretOf(command),
      clusterId: requireCluster(set).id,
      addresses: [...place.addresses],
      pin: place.pin,
      expiresAt: earlier?.expiresAt ?? new Date(now.getTime() + lifetimeMinutes * minuteMs).toISOString(),
    };
    if (earlier !== undefined) return { text: encodeToken(token), token, record: earlier };
    const record: TokenRecord = {
      id: token.id,
      secretHash: secretHash(token.secret),
      createdAt: now.toISOString(),
      expiresAt: token.expiresAt,
      usesLeft: uses,
      revoked: false,
      admitted: [],
    };
    const remove = endedLongAgo(set, now).map((id) => keyOf('tokens', id));
    const change = ifUnchanged(snapshot, { put: encode({ tokens: { [token.id]: record } }), remove });
    const { committed } = await decisions.transact(change);
    return committed ? { text: encodeToken(token), token, record } : undefined;
  });
}

/**
 * The id of a command has 122 random bits, so the secret cannot be guessed. The id of this command must not be stored,
 * unlike the ids of other commands (`recordCommand`). The stored token shows that the command was carried out.
 */
function secretOf(command: CommandId): string {
  const bytes = createHmac('sha256', command).update('muster token secret').digest();
  return bytes.subarray(0, tokenSecretBytes).toString('base64url');
}

/** A stored token and its state. */
export interface ListedToken {
  readonly record: TokenRecord;
  readonly state: TokenState;
}

/** Returns all stored tokens. Those that end last come first. */
export function listTokens({ tokens }: Pick<DecisionSet, 'tokens'>, now: Date): readonly ListedToken[] {
  const byEnd = Object.values(tokens).sort((a, b) => Date.parse(b.expiresAt) - Date.parse(a.expiresAt));
  return byEnd.map((record) => ({ record, state: tokenState(record, now) }));
}

/** Revokes a token. Throws `not-found`. */
export async function revokeToken({ decisions }: TokenParts, id: string): Promise<TokenRecord> {
  return untilCommitted(async () => {
    const snapshot = await decisions.read(decisionsPrefix);
    const record = decode(snapshot).tokens[id];
    if (record === undefined) throw unknownToken(id);
    const revoked = { ...record, revoked: true };
    const put = encode({ tokens: { [id]: revoked } });
    const { committed } = await decisions.transact(ifUnchanged(snapshot, { put }));
    return committed ? revoked : undefined;
  });
}

function endedLongAgo({ tokens }: DecisionSet, now: Date): string[] {
  const ended = Object.values(tokens).filter(
    ({ expiresAt }) => Date.parse(expiresAt) + keptAfterEndMs < now.getTime(),
  );
  return ended.map(({ id }) => id);
}

function unknownToken(id: string): MusterError {
  return new MusterError('not-found', {
    what: `there is no token ${id}`,
    why: 'the name is misspelt, or the token ended more than a day ago',
    next: 'muster token ls',
  });
}
