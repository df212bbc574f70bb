import { expect, test } from 'vitest';
import { filesPath, volumeName } from '../../../../roles/model/storage.ts';
import { glusterdFolder, peersFolder, writtenPath } from '../../../../roles/storage/observed.ts';
import { versionIn, writtenBricks } from '../../../../roles/storage/volume.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { told } from '../../harness/cluster.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf, joinAll, lineFor, runLine, tokenOn } from '../../harness/join.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { muster } from '../../harness/operator.ts';
import { waitForVoters } from '../../harness/voters.ts';

const uploads = '/var/lib/muster/shared/uploads';
const brickPorts = '49152-49154';
const glusterdPort = '24007';

/** Includes up to seven minutes in which a node waits for the end of the change. */
const settleMs = 600_000;

/** glusterd runs this hook before it starts a new brick. The hook holds the change until the test deletes it. */
const hookPath = `${glusterdFolder}/hooks/1/add-brick/pre/S00hold.sh`;
const heldPath = '/run/change-held';
const hook = `#!/bin/sh\ntouch ${heldPath}\nwhile [ -e ${hookPath} ]; do sleep 0.1; done\n`;

test.for([
  { and: 'the cluster heals', byHand: false },
  { and: 'an operator starts the volume', byHand: true },
])(
  'the first machine loses power while one copy of the files becomes three, and $and',
  async ({ byHand }) => {
    await using lab = await openLab({ machines: 3 });
    const [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
    await withOneCopy(lab);

    for (const machine of [b2, b3]) {
      await machine.writeFile(hookPath, hook);
      await machine.exec(['chmod', '0755', hookPath]);
    }
    await muster(b1, 'settings', 'set', '--yes', 'storage.nodes=3');
    for (const machine of [b2, b3]) {
      await eventually(`${machine.name} has begun the change`, () => machine.exec(['test', '-e', heldPath]), {
        deadlineMs: settleMs,
      });
    }
    await b1.kill();
    for (const machine of [b2, b3]) {
      await machine.exec(['rm', hookPath]);
      expect(writtenBricks(await machine.readFile(writtenPath))).toHaveLength(1);
    }

    // As if GlusterFS had copied a file that was changed afterwards. Either machine can be the second.
    for (const machine of [b2, b3]) await machine.writeFile(`${filesPath}/uploads/hostname`, 'out of date');
    await b1.start();
    if (byHand) {
      await waitForPeers(b1, 2);
      await eventually(
        'the volume starts',
        () => b1.exec(['gluster', 'volume', 'start', volumeName, 'force']),
        {
          deadlineMs: settleMs,
        },
      );
    }
    await waitForCopies(b1, settleMs);
    await waitForStatus(lab.machines, allHealthy(3), settleMs);
    for (const machine of lab.machines) {
      expect(await machine.readFile(`${filesPath}/uploads/hostname`)).toContain(b1.name);
    }
    // The operator's command starts the second brick for a moment, and GlusterFS may then overwrite its file.
    for (const machine of byHand ? [] : [b2, b3]) {
      expect((await machine.exec(['grep', '-rl', 'out of date', '/srv/muster'])).stdout).toContain(
        '/former-',
      );
    }
  },
);

test('empty copies accept no write without the first one, and a lost one is replaced', async () => {
  await using lab = await openLab({ machines: 4 });
  const [b1, b2, b3, b4] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3'), lab.machine('b4')];
  await withOneCopy(lab);
  const allowCopying = await beginSecondCopy(b1);
  const write = (): Promise<unknown> =>
    eventually('b3 writes', () => b3.exec(['touch', `${uploads}/new`]), { deadlineMs: settleMs });
  await write();

  const allowClients = await refuse(b1, 'input', brickPorts);
  const script = `for i in 1 2 3 4 5; do touch ${uploads}/../alone && echo written; sleep 1; done; true`;
  expect((await b3.exec(['sh', '-c', script])).stdout).toBe('');
  await allowClients();

  const { lines } = await tokenOn(b1);
  await b2.kill();
  await write();
  await allowCopying();
  await waitForStatus([b1, b3], (nodes) => nodes.some(({ verdict }) => verdict === 'dead'), settleMs);
  const joined = await runLine(b4, `${await lineFor(b4, lines)} --replaces b2`);
  expect(joined.exitCode, joined.stdout + joined.stderr).toBe(0);
  await waitForCopies(b1, settleMs);
  for (const machine of [b1, b3, b4]) {
    expect(await machine.readFile(`${filesPath}/uploads/hostname`)).toContain(b1.name);
    expect((await machine.exec(['stat', '--format=%U', `${filesPath}/uploads`])).stdout).toContain(
      'www-data',
    );
  }
});

test('a server that has missed a new copy takes the description of the others', async () => {
  await using lab = await openLab({ machines: 3 });
  const [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
  await withOneCopy(lab);
  const missSecond = await rememberVolume(b1, 1);
  const allowCopying = await beginSecondCopy(b1);
  const missThird = await rememberVolume(b1, 2);
  await waitForBricks(b2, 2);
  const isSecond = (await b2.exec(['pgrep', '--exact', 'glusterfsd'], { reject: false })).exitCode === 0;
  const [second, third] = isSecond ? [b2, b3] : [b3, b2];

  // An interrupted change can leave files on a node without a brick. They are in the way of the third copy.
  await third.exec(['install', '-D', '/etc/hostname', `${filesPath}/uploads/hostname`]);
  await missSecond(third);
  await allowCopying();
  await waitForCopies(b1, settleMs);

  await missThird(second);
  await waitForBricks(second, 3);
  await waitForStatus(lab.machines, allHealthy(3), settleMs);
  await second.exec(['cp', '/etc/hostname', `${uploads}/new`]);
  await waitForCopies(b1, settleMs);
  for (const machine of lab.machines) {
    await waitForPeers(machine, 2);
    expect(await machine.readFile(`${filesPath}/uploads/hostname`)).toContain(b1.name);
    expect(await machine.readFile(`${filesPath}/uploads/new`)).toContain(second.name);
  }
});

test('a new machine is lost before the second copy, and another one gets its copy', async () => {
  await using lab = await openLab({ machines: 4 });
  const [b1, b2, b3, b4] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3'), lab.machine('b4')];
  await withOneCopy(lab);
  const allowPool = await decideCopies(b1);
  await b3.kill();
  await allowPool();
  await waitForStatus([b1, b2], (nodes) => nodes.some(({ verdict }) => verdict === 'dead'), settleMs);
  await muster(b1, 'node', 'rm', 'b3', '--yes');

  await joinAll(b1, [b4]);
  await waitForCopies(b1, settleMs);
  for (const machine of [b2, b4]) {
    expect(await machine.readFile(`${filesPath}/uploads/hostname`)).toContain(b1.name);
  }
});

test('a node cannot be added to the pool, and the only brick is still started again', async () => {
  await using lab = await openLab({ machines: 3 });
  const [b1, b3] = [lab.machine('b1'), lab.machine('b3')];
  await withOneCopy(lab);
  await refuse(b1, 'output', glusterdPort);
  await muster(b1, 'settings', 'set', '--yes', 'storage.nodes=2');
  await told(b1, 0, { id: 'storage.command-failed', about: 'to the GlusterFS pool' }, settleMs);

  await b1.exec(['pkill', '--signal=KILL', '--exact', 'glusterfsd']);
  await eventually('b3 writes', () => b3.exec(['touch', `${uploads}/new`]), { deadlineMs: settleMs });
  expect(await b1.readFile(`${filesPath}/uploads/new`)).toBe('');
});

test('a node does not finish joining the pool: a change of the volume waits for a minute, and is then made', async () => {
  await using lab = await openLab({ machines: 3 });
  const b1 = lab.machine('b1');
  await withOneCopy(lab);
  // A new server becomes a member only when it has connected back. Either machine can be the second.
  for (const name of ['b2', 'b3']) await refuse(lab.machine(name), 'output', glusterdPort);
  await muster(b1, 'settings', 'set', '--yes', 'storage.nodes=2');
  const added = await told(b1, 0, { id: 'storage.peer-added', about: 'pool' }, settleMs);
  expect((await b1.exec(['gluster', 'peer', 'status'])).stdout).toContain('Accepted peer request');
  const { stdout: savedSeconds } = await b1.exec(['find', peersFolder, '-type', 'f', '-printf', '%Ts']);

  await b1.exec(['gluster', 'volume', 'set', volumeName, 'cluster.heal-timeout', '600']);
  const tuned = await told(b1, added.sequence, { id: 'storage.volume-tuned', about: 'options' }, settleMs);
  expect(Date.parse(tuned.at) / 1_000 - Number(savedSeconds)).toBeGreaterThan(55);
});

test.for([
  { when: 'before the second copy', begin: decideCopies },
  { when: 'during the second copy', begin: beginSecondCopy },
])('the first machine is lost $when: it is removed only with --lose-files', async ({ begin }) => {
  await using lab = await openLab({ machines: 4 });
  const [b1, b2, b3, b4] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3'), lab.machine('b4')];
  await withOneCopy(lab);
  // Only three voters can decide without b1.
  await waitForVoters([b1, b2, b3], settleMs);
  await begin(b1);
  await b1.kill();
  await waitForStatus([b2, b3], (nodes) => nodes.some(({ verdict }) => verdict === 'dead'), settleMs);
  await expect(muster(b2, 'node', 'rm', 'b1', '--yes')).rejects.toThrow('muster node rm b1 --lose-files');
  await muster(b2, 'node', 'rm', 'b1', '--yes', '--lose-files');

  await joinAll(b2, [b4]);
  await waitForCopies(b2, settleMs);
  await b4.exec(['install', '-D', '/etc/hostname', `${uploads}/new`]);
  expect(await b3.readFile(`${uploads}/new`)).toContain(b4.name);
});

/** Waits until glusterd has saved a volume with this many bricks. */
async function waitForBricks(machine: LabMachine, count: number): Promise<void> {
  await eventually(
    `${machine.name} has saved ${String(count)} bricks`,
    async () => writtenBricks(await machine.readFile(writtenPath))?.length === count,
    { deadlineMs: settleMs },
  );
}

/**
 * Reads the description of the volume when it has this many bricks. Returns what gives it to a server later, with the version
 * that this server has then. A server is in this state if it has missed a change, but has counted it.
 */
async function rememberVolume(source: LabMachine, count: number): Promise<(to: LabMachine) => Promise<void>> {
  await waitForBricks(source, count);
  const former = await source.readFile(writtenPath);
  return async (machine) => {
    await waitForBricks(machine, count + 1);
    const version = versionIn(await machine.readFile(writtenPath));
    await machine.exec(['systemctl', 'stop', 'muster', 'glusterd']);
    await machine.writeFile(writtenPath, former.replace(/^version=.*/m, `version=${String(version)}`));
    // Without this file, glusterd writes the files for the clients again.
    await machine.exec(['rm', `${glusterdFolder}/glusterd.upgrade`]);
    await machine.exec(['systemctl', 'start', 'glusterd']);
    await machine.exec(['systemctl', 'restart', 'muster-shared']);
    expect(writtenBricks(await machine.readFile(writtenPath))).toHaveLength(count);
    await machine.exec(['systemctl', 'start', 'muster']);
  };
}

/** Waits until glusterd is connected to this many other servers. */
async function waitForPeers(machine: LabMachine, count: number): Promise<void> {
  await eventually(
    `${machine.name} is connected to ${String(count)} servers`,
    async () => {
      const { stdout } = await machine.exec(['gluster', 'peer', 'status']);
      return stdout.split('Peer in Cluster (Connected)').length > count;
    },
    { deadlineMs: settleMs },
  );
}

/** Lets the leader decide on three copies, while GlusterFS on b1 reaches no other server. Returns what ends this. */
async function decideCopies(b1: LabMachine): Promise<() => Promise<unknown>> {
  await muster(b1, 'settings', 'set', '--yes', 'storage.nodes=2');
  await waitForPeers(b1, 1);
  const allowPool = await refuse(b1, 'output', glusterdPort);
  await muster(b1, 'settings', 'set', '--yes', 'storage.nodes=3');
  const chosen = 'the volume does not include this node yet';
  await waitForStatus(
    [b1],
    (nodes) => nodes.flatMap(({ roles }) => roles).some(({ reason }) => reason === chosen),
    settleMs,
  );
  return allowPool;
}

/** Adds the second brick, and keeps it incomplete, as many files would for hours. Returns what ends this. */
async function beginSecondCopy(b1: LabMachine): Promise<() => Promise<unknown>> {
  const allowCopying = await refuse(b1, 'output', brickPorts);
  await muster(b1, 'settings', 'set', '--yes', 'storage.nodes=3');
  await told(b1, 0, { id: 'storage.copy-added', about: 'copy 2' }, settleMs);
  return allowCopying;
}

/** A cluster of three nodes with one upload, which only b1 stores. */
async function withOneCopy(lab: Lab): Promise<void> {
  const [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
  await clusterOf(lab, 1);
  await muster(b1, 'settings', 'set', '--yes', 'storage.nodes=1');
  await joinAll(b1, [b2, b3]);
  await waitForStatus([b1, b2, b3], allHealthy(3), settleMs);
  await b1.exec(['install', '-d', '-o', 'www-data', uploads]);
  await b1.exec(['cp', '/etc/hostname', uploads]);
}

/** Refuses connections from (`input`) or to (`output`) other machines at these ports. Returns what ends this. */
async function refuse(
  machine: LabMachine,
  way: 'input' | 'output',
  ports: string,
): Promise<() => Promise<unknown>> {
  const rule = `${way === 'input' ? 'iifname' : 'oifname'} != lo tcp dport ${ports} reject with tcp reset`;
  const table = `table inet no_${way}`;
  await machine.exec([
    'nft',
    `add ${table} { chain ports { type filter hook ${way} priority 0; ${rule}; }; }`,
  ]);
  return () => machine.exec(['nft', `delete ${table}`]);
}
