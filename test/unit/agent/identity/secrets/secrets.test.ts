import { beforeEach, describe, expect, it } from 'vitest';
import { setCredentials } from '../../../../../agent/backup/repository.ts';
import { admit } from '../../../../../agent/identity/admit.ts';
import type { Identity } from '../../../../../agent/identity/node-files.ts';
import { createIdentity } from '../../../../../agent/identity/node-keys.ts';
import { keepSecrets } from '../../../../../agent/identity/secrets/keep.ts';
import { sealedSecrets } from '../../../../../agent/identity/secrets/open.ts';
import { secretChange } from '../../../../../agent/identity/secrets/put.ts';
import { decode } from '../../../../../coordinator/store/codec.ts';
import { decisionsPrefix, keyOf } from '../../../../../coordinator/store/keys.ts';
import type { Assignment } from '../../../../../roles/model/assignment.ts';
import type { NodeRecord } from '../../../../../roles/model/node.ts';
import { paths } from '../../../../../roles/model/paths.ts';
import type { Snapshot } from '../../../../../roles/model/ports.ts';
import type { SecretFields } from '../../../../../roles/model/secret.ts';
import { type AdmittingCluster, admittingCluster, requestOf } from '../../../../support/admitting-cluster.ts';
import { certificateKey } from '../../../../support/certificate-key.ts';
import { FakeFiles } from '../../../../support/fake-files.ts';

interface Member {
  readonly record: NodeRecord;
  readonly files: FakeFiles;
}

const keyPem = certificateKey().publicPem;
const fields = { user: 'shop', password: 'p4ss' };
let cluster: AdmittingCluster;
let voter: Member;
let web: Member;
let other: Member;

async function join(ordinal: number): Promise<Member> {
  const identity: Identity = createIdentity();
  const parts = { identity, name: `b${ordinal}`, address: `10.0.0.${ordinal}` };
  const { record } = await admit(cluster, requestOf(await cluster.token(), keyPem, parts));
  return { record, files: new FakeFiles({ [paths.identity]: JSON.stringify(identity) }) };
}

async function give(member: Member, roles: Assignment['roles']): Promise<void> {
  const put = { [keyOf('assignments', member.record.id)]: JSON.stringify({ roles, why: {} }) };
  await cluster.decisions.transact({ conditions: [], put });
}

const snapshot = (): Promise<Snapshot> => cluster.decisions.read(decisionsPrefix);

async function open(member: Member, name = 'db-shop'): Promise<SecretFields> {
  const known = decode(await snapshot());
  return sealedSecrets(member.files, () => known).open({
    name,
    revision: known.revisions[keyOf('secrets', name)] ?? 0,
  });
}

async function keep(): Promise<readonly string[]> {
  return keepSecrets({ files: voter.files, decisions: cluster.decisions }, await snapshot());
}

beforeEach(async () => {
  cluster = await admittingCluster();
  voter = await join(2);
  web = await join(3);
  other = await join(4);
  // The first of the remaining nodes is the voter.
  await cluster.decisions.transact({ conditions: [], remove: [keyOf('nodes', cluster.first.id)] });
  await give(web, ['web']);
  await give(other, ['balancer']);
  await cluster.decisions.transact(secretChange(await snapshot(), 'db-shop', fields));
});

describe('a secret', () => {
  it('is opened by the nodes that need it and by the voters', async () => {
    expect([await open(voter), await open(web)]).toEqual([fields, fields]);
    await expect(open(other)).rejects.toMatchObject({ code: 'secret-missing' });
  });

  it('of the backups is also opened by the node that can replace the voters', async () => {
    await cluster.decisions.transact(secretChange(await snapshot(), 'backup', fields));
    const sealed = decode(await snapshot()).secrets['backup']?.[voter.record.id];
    const put = { [keyOf('secrets', 'authority')]: JSON.stringify({ [other.record.id]: sealed }) };
    await cluster.decisions.transact({ conditions: [], put });
    await keep();
    expect(await open(other, 'backup')).toEqual(fields);
    await expect(open(web, 'backup')).rejects.toMatchObject({ code: 'secret-missing' });
  });

  it('of the backups gets a password from the operator only if this node cannot open it', async () => {
    await cluster.decisions.transact(secretChange(await snapshot(), 'backup', fields));
    const source = { known: () => undefined, store: () => cluster.decisions };
    const enter = ({ files }: Member): Promise<string> =>
      setCredentials({ files, source }, { RESTIC_PASSWORD: 'saved' });
    await expect(enter(voter)).rejects.toMatchObject({ code: 'not-allowed' });
    await enter(other);
    expect(await open(voter, 'backup')).toEqual({ password: 'saved' });
  });

  it('is encrypted in the store', async () => {
    expect(JSON.stringify(await snapshot())).not.toContain('p4ss');
  });

  it('can be opened only by nodes that have the role now', async () => {
    await give(web, ['balancer']);
    await give(other, ['web']);
    expect(await keep()).toEqual([]);
    expect(await open(other)).toEqual(fields);
    await expect(open(web)).rejects.toMatchObject({ code: 'secret-missing' });
  });

  it('is not written again while the same nodes need it', async () => {
    const { revision } = await snapshot();
    await keep();
    expect((await snapshot()).revision).toBe(revision);
  });

  it('stays unchanged and is reported if this node cannot open it', async () => {
    await give(other, ['web', 'balancer']);
    const stranger = new FakeFiles({ [paths.identity]: JSON.stringify(createIdentity()) });
    const parts = { files: stranger, decisions: cluster.decisions };
    expect(await keepSecrets(parts, await snapshot())).toEqual(['db-shop']);
    expect(await open(web)).toEqual(fields);
  });

  it('is not opened for an older revision', async () => {
    const known = decode(await snapshot());
    const mark = { name: 'db-shop', revision: (known.revisions[keyOf('secrets', 'db-shop')] ?? 0) - 1 };
    await expect(sealedSecrets(web.files, () => known).open(mark)).rejects.toMatchObject({
      code: 'secret-missing',
      why: 'it has changed since then',
    });
  });

  it('is not overwritten by a node with an older state', async () => {
    const old = await snapshot();
    await cluster.decisions.transact(secretChange(old, 'db-shop', { ...fields, password: 'new' }));
    const late = secretChange(old, 'db-shop', { ...fields, password: 'late' });
    expect(await cluster.decisions.transact(late)).toMatchObject({ committed: false });
    expect(await open(web)).toEqual({ ...fields, password: 'new' });
  });
});
