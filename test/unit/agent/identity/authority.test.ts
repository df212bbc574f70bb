import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Authority } from '../../../../agent/host/certificates.ts';
import { admit } from '../../../../agent/identity/admit.ts';
import { openAuthority } from '../../../../agent/identity/authority.ts';
import { type Identity, writeIdentity } from '../../../../agent/identity/node-files.ts';
import { createIdentity } from '../../../../agent/identity/node-keys.ts';
import { removeNode } from '../../../../agent/identity/remove.ts';
import { authorityHolders, sealAuthority } from '../../../../agent/identity/seal-authority.ts';
import { authoritySecret } from '../../../../coordinator/decide/rotate-authority.ts';
import type { DecisionSet } from '../../../../coordinator/store/codec.ts';
import { keyOf } from '../../../../coordinator/store/keys.ts';
import { paths } from '../../../../roles/model/paths.ts';
import {
  type AdmittingCluster,
  admittingCluster,
  authorityOf,
  requestOf,
} from '../../../support/admitting-cluster.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeFiles } from '../../../support/fake-files.ts';

const [second, third, fourth] = [createIdentity(), createIdentity(), createIdentity()];

let ca: Authority;
let cluster: AdmittingCluster;
beforeAll(async () => {
  ca = await authorityOf();
});
beforeEach(async () => {
  cluster = await admittingCluster(ca);
  const token = await cluster.token();
  for (const [index, identity] of [second, third, fourth].entries()) {
    const address = `10.0.0.${index + 2}`;
    await admit(cluster, requestOf(token, ca.privateKeyPem, { identity, name: 'b', address }));
  }
});

/** Opens the authority on a node that has no key on disk. */
async function openAs(identity: Identity, known: DecisionSet | undefined): ReturnType<typeof openAuthority> {
  const files = new FakeFiles({ [paths.authority]: ca.certificatePem });
  await writeIdentity(files, identity);
  return openAuthority({ files, clock: new FakeClock(), known: () => known });
}

describe('the key of the authority is sealed', () => {
  test('to every voter and one standby, the first by ordinal with an operator', async () => {
    const known = await cluster.known();
    const holders = (formerOperators: DecisionSet['formerOperators']): readonly string[] =>
      authorityHolders({ ...known, formerOperators }, [third.nodeId]).map(({ nodeId }) => nodeId);
    expect(holders({})).toEqual([second.nodeId, third.nodeId]);
    const since = '2026-01-01T00:00:00.000Z';
    expect(holders({ [second.nodeId]: { since } })).toEqual([third.nodeId, fourth.nodeId]);
  });

  test('to no other node, and only once', async () => {
    expect(await sealAuthority(cluster.decisions, ca.privateKeyPem, [second.nodeId])).toBe(true);
    const { secrets } = await cluster.known();
    expect(Object.keys(secrets[authoritySecret] ?? {}).sort()).toEqual([second.nodeId, third.nodeId].sort());
    expect(JSON.stringify(secrets)).not.toContain('PRIVATE');
    expect(await sealAuthority(cluster.decisions, ca.privateKeyPem, [second.nodeId])).toBe(false);
  });

  test('to another node when a holder is removed', async () => {
    await sealAuthority(cluster.decisions, ca.privateKeyPem, [second.nodeId]);
    const { signingKey } = await cluster.authority();
    await removeNode({ ...cluster, signingKey }, third.nodeId);
    expect(await sealAuthority(cluster.decisions, ca.privateKeyPem, [second.nodeId])).toBe(true);
    const { secrets } = await cluster.known();
    expect(Object.keys(secrets[authoritySecret] ?? {}).sort()).toEqual([second.nodeId, fourth.nodeId].sort());
  });

  test('at the next turn if another change was committed first', async () => {
    const { entries } = await cluster.decisions.read(keyOf('cluster'));
    const put = { [keyOf('cluster')]: entries[keyOf('cluster')]?.value ?? '' };
    cluster.decisions.meanwhile.push(() => cluster.decisions.undisturbed({ conditions: [], put }));
    expect(await sealAuthority(cluster.decisions, ca.privateKeyPem, [second.nodeId])).toBe(false);
    expect(await sealAuthority(cluster.decisions, ca.privateKeyPem, [second.nodeId])).toBe(true);
  });
});

describe('a node without the key on disk', () => {
  test('admits machines if the key is sealed to it', async () => {
    await sealAuthority(cluster.decisions, ca.privateKeyPem, [second.nodeId]);
    const known = await cluster.known();
    const authority = (): ReturnType<typeof openAuthority> => openAs(third, known);
    const request = requestOf(await cluster.token(), ca.privateKeyPem, { name: 'b9', address: '10.0.0.9' });
    expect((await admit({ ...cluster, authority }, request)).record.name).toBe('b9');
  });

  test('names the nodes that have the key', async () => {
    await sealAuthority(cluster.decisions, ca.privateKeyPem, [second.nodeId]);
    const error = openAs(fourth, await cluster.known());
    await expect(error).rejects.toMatchObject({
      code: 'not-allowed',
      why: expect.stringContaining(second.nodeId),
    });
  });

  test('names the path of the key if there are no decisions', async () => {
    const error = openAs(fourth, undefined);
    await expect(error).rejects.toMatchObject({
      code: 'not-allowed',
      why: expect.stringContaining('ca.key'),
    });
  });
});
