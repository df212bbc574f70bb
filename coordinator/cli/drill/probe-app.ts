import { randomBytes } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { applicationPaths } from '../../../roles/model/application-paths.ts';
import { MusterError } from '../../../roles/model/errors.ts';
import type { DatabasesReport } from '../../protocol/databases.ts';
import { requestText } from '../../protocol/http.ts';
import { appDeploy } from '../app/verbs.ts';
import type { Client } from '../client.ts';
import type { Context } from '../context.ts';
import { awaitDatabase } from '../db/await-database.ts';
import type { Ask } from './probes.ts';

/** A drill measures with an application of its own. So it uses the same path as visitors, and touches no data of theirs. */
const name = 'muster-drill';
const domain = 'drill.muster.invalid';

/** A request to a machine that is cut off gets no answer. The probes do not wait for it: they send the next one. */
const timeoutMs = 2_000;

/** Any client can reach the application while it exists, so it needs the key of this drill. */
const page = (key: string): string => `<?php
header('Cache-Control: no-store');
if (!hash_equals('${key}', $_SERVER['HTTP_X_DRILL'] ?? '')) exit('muster drill');
if ($_GET['do'] === 'page') exit('done');
if ($_GET['do'] === 'session') {
    session_id(hash('md5', '${key}'));
    session_start();
    $count = $_SESSION['count'] = ($_SESSION['count'] ?? 0) + 1;
    session_write_close();
    exit("$count");
}
$db = new mysqli(getenv('DB_HOST'), getenv('DB_USER'), getenv('DB_PASSWORD'), getenv('DB_NAME'));
if ($_GET['do'] === 'prepare') $db->query('CREATE OR REPLACE TABLE writes (n INT PRIMARY KEY)');
if ($_GET['do'] === 'write') $db->query('INSERT IGNORE INTO writes VALUES (' . (int) $_GET['n'] . ')');
if ($_GET['do'] === 'list') exit(json_encode(array_map('intval', array_column($db->query('SELECT n FROM writes')->fetch_all(), 0))));
echo 'done';
`;

/** Deploys the application, and removes it with its database afterwards. `use` gets requests that go to some URLs in turn. */
export async function withProbeApp<Result>(
  context: Context,
  client: Client,
  use: (askAt: (urls: readonly string[]) => Ask) => Promise<Result>,
): Promise<Result> {
  const { applications } = await client.applications.list();
  if (applications.some((one) => one.name === name)) throw inProgress();
  const isDropped = (databases: DatabasesReport['databases']): boolean =>
    databases.every((one) => one.name !== name);
  // The database of the last drill may still be there.
  const late = { what: 'the drill was not started', next: `muster db drop ${name}` };
  await awaitDatabase(context, client, isDropped, late);
  const key = randomBytes(16).toString('hex');
  const folder = await mkdtemp(join(tmpdir(), 'muster-'));
  await client.applications.create({ name, domains: [domain] });
  try {
    await writeFile(join(folder, 'index.php'), page(key), { mode: 0o644 });
    const quiet = { ...context.out, write: () => undefined };
    await appDeploy({ ...context, out: quiet, err: quiet }, name, folder, { dryRun: false, canary: 0 });
    let turn = 0;
    return await use((urls) => async (query) => {
      turn += 1;
      const url = urls[turn % urls.length] ?? '';
      const headers = { host: domain, 'x-drill': key };
      const request = { host: new URL(url).hostname, path: `/?${query}`, headers, agent: false, timeoutMs };
      const { status, body } = await requestText(request);
      if (status !== 200) throw new Error(`${url} answers ${String(status)}`);
      return body;
    });
  } finally {
    // An interrupt has ended the first client.
    const tidy = await context.connect({ uninterrupted: true });
    await tidy.applications.remove(name);
    await tidy.dropDatabase(name);
    for (const path of [folder, applicationPaths(name).shared])
      await rm(path, { recursive: true, force: true });
  }
}

function inProgress(): MusterError {
  return new MusterError('not-allowed', {
    what: 'the drill was not started',
    why: `the application ${name} exists: another drill runs, or one was killed`,
    next: `if none runs: muster app rm ${name} --yes; muster db drop ${name}`,
  });
}
