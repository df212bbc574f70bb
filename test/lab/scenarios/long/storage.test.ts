import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { healingRisk } from '../../../../roles/model/storage.ts';
import { type StatusCheck, waitForStatus } from '../../harness/agreement.ts';
import { install, statusOf, waitUntilHealthy } from '../../harness/cluster.ts';
import { type Ledger, startWriting } from '../../harness/file-ledger.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { join, tokenOn } from '../../harness/join.ts';

const shared = '/var/lib/muster/shared';

/** GlusterFS starts on machines that share two cores. */
const settleMs = 180_000;

/** GlusterFS gives up a lost server after 5 s. A slow host takes longer. */
const stallMs = 30_000;

/** This many machines, all alive and with all roles ready. */
const allReady =
  (count: number): StatusCheck =>
  (nodes) =>
    nodes.length === count &&
    nodes.every(({ verdict, roles }) => verdict === 'alive' && roles.every(({ state }) => state === 'ready'));

/** On a slow host, many more would delay new copies by minutes (roles/storage/README.md). */
const filesPerSecond = 4;

const risksOn = async (machine: LabMachine): Promise<readonly string[]> =>
  (await statusOf(machine)).risks.map(({ code }) => code);

/** The number of bricks of the volume, as GlusterFS reports it. */
async function parts(machine: LabMachine): Promise<number> {
  const { stdout } = await machine.exec(['gluster', 'volume', 'info', 'muster'], { reject: false });
  return stdout.match(/^Brick\d+:/gm)?.length ?? 0;
}

/** GlusterFS refuses the command while it carries out another one. */
const setHealing = (machine: LabMachine, word: 'enable' | 'disable'): Promise<unknown> =>
  eventually(`healing is ${word}d`, () => machine.exec(['gluster', 'volume', 'heal', 'muster', word]), {
    deadlineMs: stallMs,
  });

/** A command that runs a script in the folder of the uploads. */
const inUploads = (user: string, script: string): [string, ...string[]] => [
  'runuser',
  `--user=${user}`,
  '--',
  'env',
  `--chdir=${shared}/uploads`,
  'sh',
  '-c',
  script,
];

describe('common files over GlusterFS', () => {
  let lab: Lab;
  let b1: LabMachine;
  let b2: LabMachine;
  let b3: LabMachine;
  let ledger: Ledger;

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
    await install(b1);
    await waitUntilHealthy(b1, settleMs);
  });

  afterAll(async () => lab.close());

  test('a single node has them in a local folder', async () => {
    await eventually(
      'the folder is mounted',
      async () => {
        const { exitCode } = await b1.exec(['mountpoint', '--quiet', shared], { reject: false });
        return exitCode === 0 || undefined;
      },
      { deadlineMs: settleMs },
    );
    await b1.exec(['install', '-d', '-o', 'www-data', `${shared}/uploads`]);
    await b1.exec(['sh', '-c', `echo first > ${shared}/uploads/first`]);
    expect(await b1.readFile('/srv/muster/files/uploads/first')).toBe('first\n');
  });

  test('a second node joins while files are written, and both see all files', async () => {
    const writing = await startWriting(b1, `${shared}/uploads`);
    await join(b2, await tokenOn(b1));
    await waitForStatus([b1, b2], allReady(2), settleMs);
    expect(await risksOn(b1)).toContain('one-copy');
    expect(await b2.readFile(`${shared}/uploads/first`)).toBe('first\n');
    await b2.exec(['sh', '-c', `echo second > ${shared}/second`]);
    expect(await b1.readFile(`${shared}/second`)).toBe('second\n');
    const { names, refused } = await writing.stop();
    expect(refused).toEqual([]);
    for (const machine of [b1, b2]) expect(await writing.missing(machine, shared)).toEqual([]);
    await b1.exec(['env', `--chdir=${shared}/uploads`, 'rm', ...names]);
  });

  test('a node that keeps reading files sees new content of the same size', async () => {
    const write = (text: string): Promise<unknown> =>
      b2.exec(['sh', '-c', `for i in $(seq 20); do echo ${text} > ${shared}/page-$i; sleep 0.1; done`]);
    const read = `cat ${shared}/page-*`;
    await write('old');
    await b1.exec(['sh', '-c', read]);
    await b1.exec([
      'systemd-run',
      '--unit=reads',
      'sh',
      '-c',
      `while sleep 0.02; do ${read}; done >/dev/null`,
    ]);
    await write('new');
    await b1.exec(['systemctl', 'stop', 'reads']);
    await eventually(
      'b1 reads the new content',
      async () => (await b1.exec(['sh', '-c', `${read} | grep -c new`])).stdout.trim() === '20',
      { deadlineMs: stallMs },
    );
  });

  test('a third node joins: an application uses its private files before they are copied', async () => {
    const fill = 'umask 077; mkdir -p a/b/c; for i in $(seq 100); do echo x | tee a/$i a/b/$i a/b/c/$i; done';
    await b1.exec(inUploads('www-data', fill));
    ledger = await startWriting(b1, `${shared}/uploads`, filesPerSecond);
    // The bricks tell a client only about the changes of other clients.
    const other = await startWriting(b2, `${shared}/uploads`, filesPerSecond);
    let wasCalledSafe = false;
    await join(b3, await tokenOn(b1));
    await eventually(
      'the volume has three bricks',
      async () => {
        const hasRisk = (await risksOn(b1)).some((code) => code === 'one-copy' || code === healingRisk);
        const hasThree = (await parts(b1)) === 3;
        wasCalledSafe ||= !hasRisk && !hasThree;
        return hasThree;
      },
      { deadlineMs: settleMs },
    );
    // With many files, the copies need hours.
    await setHealing(b1, 'disable');
    try {
      const use = inUploads('www-data', 'cat a/b/c/* && echo x > a/b/c/new');
      await eventually('the files can be used', () => b1.exec(use), { deadlineMs: stallMs });
      expect((await b1.exec(inUploads('nobody', 'cat a/1'), { reject: false })).stderr).toContain('denied');
    } finally {
      await setHealing(b1, 'enable');
    }
    expect((await other.stop()).refused).toEqual([]);
    expect(wasCalledSafe).toBe(false);
  });

  test('every file gets three copies, and none is lost', async () => {
    await waitForStatus([b1, b2, b3], allReady(3), settleMs);
    const written = await ledger.stop();
    expect(written.names.length).toBeGreaterThan(0);
    for (const machine of [b1, b2, b3]) expect(await ledger.missing(machine, shared)).toEqual([]);
    expect(await b3.readFile('/srv/muster/files/uploads/first')).toBe('first\n');
    process.stderr.write(`storage: ${written.names.length} files written while one copy became three\n`);
    expect(written.refused).toEqual([]);
    expect(await risksOn(b1)).not.toContain('one-copy');
  });

  test('GlusterFS records the names that a copy lacks, so that it need not compare whole folders', async () => {
    const isOn = async (): Promise<boolean> => {
      const { stdout } = await b1.exec(['gluster', 'volume', 'info', 'muster'], { reject: false });
      return stdout.includes('cluster.granular-entry-heal: enable');
    };
    await eventually('the option is set', isOn, { deadlineMs: settleMs });
  });

  test('one node loses power: the others can write, and it gets the missing files when it is back', async () => {
    await b3.kill();
    const writing = await startWriting(b2, `${shared}/uploads`);
    await eventually('files are written again', async () => (await writing.count()) > 20 || undefined, {
      deadlineMs: stallMs,
    });
    await writing.stop();
    await b3.start();
    await waitForStatus([b1, b2, b3], allReady(3), settleMs);
    expect(await writing.missing(b3, '/srv/muster/files')).toEqual([]);
    expect(await ledger.missing(b3, '/srv/muster/files')).toEqual([]);
  });

  test('two of three nodes are frozen: the agent answers, pages are served, and status reports that uploads fail', async () => {
    await Promise.all([b2.freeze(), b3.freeze()]);
    try {
      await eventually(
        'status reports the risk storage-silent',
        async () => (await risksOn(b1)).includes('storage-silent') || undefined,
        { deadlineMs: stallMs },
      );
      const page = await b1.exec(['curl', '--silent', '--fail', `http://${b1.address}/`]);
      expect(page.stdout).toMatch(/is running/);
    } finally {
      await Promise.all([b2.thaw(), b3.thaw()]);
    }
    await waitForStatus([b1, b2, b3], allReady(3), settleMs);
  });
});
