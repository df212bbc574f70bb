import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { innerTarget } from '../../../../roles/model/backup.ts';
import { paths } from '../../../../roles/model/paths.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventually, type Lab, openLab } from '../../harness/index.ts';
import { clusterOf, joinAll } from '../../harness/join.ts';
import { examplesFrom } from '../../harness/manual.ts';
import { muster } from '../../harness/operator.ts';
import { replacePrimary } from '../../harness/primary.ts';
import { recover } from '../../harness/recover.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 240_000;

describe('two machines, and the disk of the first one is lost', () => {
  let lab: Lab;

  /** Uploads a file, or downloads it if there is no content. Runs on the second machine. Returns the answer. */
  async function file(name: string, content?: string): Promise<string> {
    const body = content === undefined ? [] : [`--post-data=${content}`];
    const words = ['-qO-', '--timeout=20', '--tries=1', `--header=Host: ${sampleHost}`, ...body];
    return (await lab.machine('b2').exec(['wget', ...words, `http://${vip}/uploads?name=${name}`])).stdout;
  }

  beforeAll(async () => {
    lab = await openLab({ machines: 3 });
    await clusterOf(lab, 2, { vip });
    await deploySample(lab.machine('b1'));
  });

  afterAll(async () => lab.close());

  test('the operator gives the files up; uploads and backups work again, and a new machine joins', async () => {
    const [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
    await b1.kill();
    await recover(b2, [b1], settleMs);
    await replacePrimary(b2, [b1], settleMs);
    await expect(muster(b2, 'node', 'rm', 'b1', '--yes')).rejects.toThrow('muster node rm b1 --lose-files');
    await muster(b2, 'node', 'rm', 'b1', '--yes', '--lose-files');
    await eventually('an upload works', () => file('first', 'one'), { deadlineMs: settleMs });
    await eventually('a backup works', () => muster(b2, 'backup', 'now'), { deadlineMs: settleMs });
    await joinAll(b2, [b3]);
    await waitForStatus([b2, b3], allHealthy(2), settleMs);
    expect((await b3.exec(['find', paths.shared, '-name', 'first', '-exec', 'cat', '{}', ';'])).stdout).toBe(
      'one',
    );
  });

  test('the commands of the manual bring back a deleted file', async () => {
    const b2 = lab.machine('b2');
    await b2.exec(['find', paths.shared, '-name', 'first', '-delete']);
    const { password } = JSON.parse((await muster(b2, 'backup', 'key', '--json')).stdout) as {
      password: string;
    };
    const listed = JSON.parse((await muster(b2, 'backup', 'ls', '--json')).stdout) as {
      copies: { id: string; kind: string }[];
    };
    const script = (
      (await examplesFrom('operations')).commands.find((one) => one.includes('restic restore')) ?? ''
    )
      .replace('=TARGET', `=${innerTarget}`)
      .replace('=PASSWORD', `=${password}`)
      .replace('restore ID', `restore ${listed.copies.findLast(({ kind }) => kind === 'files')?.id ?? ''}`);
    await b2.exec(['sh', '-euc', `export HOME=/root\n${script}`]);
    await expect(eventually('the file is back', () => file('first'), { deadlineMs: settleMs })).resolves.toBe(
      'one',
    );
  });
});
