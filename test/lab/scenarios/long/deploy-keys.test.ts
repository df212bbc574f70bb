import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { Agent } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ApplicationReport } from '../../../../coordinator/protocol/apps.ts';
import { DeployKeyReport } from '../../../../coordinator/protocol/deploy-keys.ts';
import { applicationPaths } from '../../../../roles/model/application-paths.ts';
import { paths } from '../../../../roles/model/paths.ts';
import { type CommandResult, tryRun } from '../../core/run.ts';
import { allHealthy, waitForStatus } from '../../harness/agreement.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { pageOf } from '../../harness/readers.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 180_000;
const deployMs = 120_000;

/** This host plays the laptop: it has tar and curl, and no rights in the cluster. */
describe('a developer with a deploy key for shop', () => {
  let lab: Lab;
  let b1: LabMachine;
  let folder = '';
  let key: DeployKeyReport;

  beforeAll(async () => {
    lab = await openLab({ machines: 1 });
    await waitForStatus(await clusterOf(lab, 1, { vip }), allHealthy(1), settleMs);
    b1 = lab.machine('b1');
    await muster(b1, 'app', 'create', 'shop', '--domain', 'shop.example');
    await muster(b1, 'app', 'create', 'blog', '--domain', 'blog.example');
    const { stdout } = await muster(b1, 'app', 'key', 'create', 'shop', '--json');
    key = DeployKeyReport.parse(JSON.parse(stdout));
    folder = await mkdtemp(join(tmpdir(), 'muster-laptop-'));
    await mkdir(join(folder, 'public'));
    await eventually(
      'the port for deploy keys is open',
      async () => (await ask('/releases')).exitCode === 0,
      {
        deadlineMs: settleMs,
      },
    );
  });

  afterAll(async () => {
    await rm(folder, { recursive: true, force: true });
    await lab.close();
  });

  const run = (line: string): Promise<CommandResult> =>
    tryRun(['sh', '-c', `cd ${folder} && ${line}`], { deadlineMs: deployMs });
  const ask = (path: string, line = key.line): Promise<CommandResult> =>
    run(
      line
        .replace(/^.* \| curl/, 'curl')
        .replace(' -T -', '')
        .replace('/deploy', path),
    );
  const deploy = async (word: string, line = key.line): Promise<CommandResult> => {
    await writeFile(join(folder, 'public/index.php'), `<?php echo '${word}';\n`);
    return run(line);
  };
  const page = (host: string): Promise<string> => pageOf(`http://${vip}/`, host, new Agent());
  const currentOf = async (name: string): Promise<string | undefined> => {
    const { stdout } = await muster(b1, 'app', 'show', name, '--json');
    return ApplicationReport.parse(JSON.parse(stdout)).application.current;
  };

  test('deploys it with one line, sees its releases, and rolls it back', async () => {
    const first = await deploy('one');
    expect(first).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('all web nodes serve r1') });
    expect(await page('shop.example')).toBe('one');
    expect((await deploy('two')).exitCode).toBe(0);
    expect((await ask('/releases')).stdout).toMatch(/^r2 +current/m);
    const back = await ask('/rollback', key.line.replace('curl ', 'curl -X POST '));
    expect([back.exitCode, await page('shop.example')]).toEqual([0, 'one']);
  });

  test('reads why a deploy failed, and the line fails', async () => {
    await writeFile(join(folder, 'muster.app.yml'), 'health: /missing\n');
    const late = await deploy('three');
    await writeFile(join(folder, 'muster.app.yml'), 'unknown: 1\n');
    const early = await deploy('three');
    await rm(join(folder, 'muster.app.yml'));
    expect([late.exitCode, early.exitCode]).not.toContain(0);
    expect([late.stdout, early.stdout]).toEqual([
      expect.stringContaining('/missing answers 404'),
      expect.stringContaining('archive-refused'),
    ]);
    expect(await page('shop.example')).toBe('one');
  });

  test.each([paths.uploads, applicationPaths('shop').releases])(
    'cannot fill the disk of %s',
    async (path) => {
      const small =
        'mkdir -p "$0" && cp -a "$0" /root/kept && mount -t tmpfs -o size=270M none "$0" && cp -aT /root/kept "$0"';
      await b1.exec(['sh', '-c', small, path]);
      await writeFile(join(folder, 'film'), randomBytes(40_000_000));
      const { exitCode, stdout } = await deploy('full');
      await rm(join(folder, 'film'));
      const left = await b1.exec(['du', '-sm', path]);
      await b1.exec(['sh', '-c', 'umount -l "$0" && rm -r /root/kept', path]);

      expect(exitCode).not.toBe(0);
      expect(stdout).toContain('has no space for a release');
      expect(Number.parseInt(left.stdout, 10)).toBeLessThan(2);
      expect(await page('shop.example')).toBe('one');
    },
  );

  test('can neither read nor change anything else', async () => {
    for (const path of [
      '/v1/apps/blog',
      '/v1/apps/shop/environment',
      '/v1/settings',
      '/environment',
      '/../blog',
    ])
      expect((await ask(path)).exitCode).not.toBe(0);
    expect(await currentOf('blog')).toBeUndefined();
  });

  test('is refused with a wrong key, with another server, and after the key was removed', async () => {
    const before = await currentOf('shop');
    const wrongSecret = key.line.replace(/(-u '\w+:)[\w-]+/, '$1AAECAwQFBgcICQoLDA0ODw');
    const wrongPin = key.line.replace(/sha256\/\/[^']+/, `sha256//${'A'.repeat(43)}=`);
    const other = [await deploy('evil', wrongSecret), await deploy('evil', wrongPin)];
    await muster(b1, 'app', 'key', 'rm', 'shop', key.id);
    other.push(await deploy('evil'));
    expect(other.map(({ exitCode }) => exitCode)).not.toContain(0);
    expect([await currentOf('shop'), await page('shop.example')]).toEqual([before, 'one']);
  });
});
