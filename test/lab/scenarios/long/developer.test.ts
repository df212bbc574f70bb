import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { statusOf } from '../../harness/cluster.ts';
import { eventually, type Lab, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { deployMs } from '../../harness/sample.ts';

/** A cron job starts once a minute, and its result is published ten seconds later. */
const cronMs = 120_000;

describe('what a developer is told', () => {
  let lab: Lab;

  /** Deploys a page and a script `task.php`. Returns the output, also if the deploy fails. */
  async function deploy(manifest: string, task: string): Promise<string> {
    const b1 = lab.machine('b1');
    await b1.writeFile('/root/notes/muster.app.yml', manifest);
    await b1.writeFile('/root/notes/index.php', '<?php echo "notes";');
    await b1.writeFile('/root/notes/task.php', `<?php ${task}`);
    const words = ['muster', 'app', 'deploy', 'notes', '/root/notes'];
    return (await b1.exec(words, { timeoutMs: deployMs, reject: false })).stderr;
  }

  const hasFailedJob = async (): Promise<boolean> =>
    (await statusOf(lab.machine('b1'))).risks.some(({ code }) => code === 'cron-failed');

  beforeAll(async () => {
    lab = await openLab({ machines: 1 });
    await clusterOf(lab, 1);
    await muster(lab.machine('b1'), 'app', 'create', 'notes', '--domain', 'notes.example');
  });

  afterAll(async () => lab.close());

  test('a failed migration shows its last lines in full', async () => {
    const task = 'echo "step 3\\n"; throw new Exception(str_repeat("long ", 30) . "table old_notes");';
    const said = await deploy('release: php task.php\n', task);
    expect(said).toContain('b1: step 3');
    expect(said).toContain('table old_notes');
  });

  test('a migration that prints very much, with a progress bar, fails with its last words', async () => {
    const task =
      'for ($i = 0; $i < 90; $i++) echo str_repeat("A", 1000000); echo "\\r10 %\\rstuck\\n"; exit(1);';
    expect(await deploy('release: php task.php\n', task)).toContain('exit code 1: stuck');
  });

  test('a line with a null byte reaches the logs without foreign text', async () => {
    await deploy('release: php task.php\n', 'echo "before\\0", str_repeat("z", 200), "\\n";');
    const line = await eventually(
      'the line is in the logs',
      async () => /before.*/.exec((await muster(lab.machine('b1'), 'logs', 'notes')).stdout)?.[0],
      { deadlineMs: cronMs },
    );
    expect(line).toMatch(/^before ?z*$/);
  });

  test('a folder that is no longer writable is named', async () => {
    expect(await deploy('writable: [uploads]\n', '')).not.toContain('no longer writable');
    expect(await deploy('writable: [upload]\n', '')).toContain('no longer writable: uploads;');
  });

  test('a cron job that fails is a risk until it succeeds', async () => {
    const manifest = "cron: [{ schedule: '* * * * *', command: php task.php }]\n";
    await deploy(manifest, 'exit(1);');
    await eventually('status names the job', hasFailedJob, { deadlineMs: cronMs });
    await deploy(manifest, '');
    await eventually('the risk has ended', async () => !(await hasFailedJob()), { deadlineMs: cronMs });
  });
});
