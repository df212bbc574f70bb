import { statusOf } from './cluster.ts';
import { queryServer } from './db-servers.ts';
import { eventually } from './eventually.ts';
import type { Ledger } from './ledger.ts';
import type { LabMachine } from './machine.ts';

/** The acknowledged entries that the database server of a machine does not have. */
export async function missingRows(machine: LabMachine, ledger: Ledger): Promise<readonly string[]> {
  const rows = await queryServer<{ name: string }>(machine, 'SELECT name FROM shop.entries');
  const there = new Set(rows.map(({ name }) => name));
  return ledger.acknowledged('entry').filter((name) => !there.has(name));
}

/** A storage node's own copy of the common files. */
const ownCopy = '/srv/muster/files';

/**
 * The acknowledged uploads that are missing or damaged on a machine, as `NAME SHA256`: in its own copy of the common
 * files, or in another folder.
 */
export async function missingFiles(
  machine: LabMachine,
  ledger: Ledger,
  folder: string = ownCopy,
): Promise<readonly string[]> {
  // An upload in progress has another name, and may disappear before its sum is calculated.
  const complete = ['-ignore_readdir_race', '-path', '*/uploads/*', '-type', 'f', '-not', '-name', '*.part'];
  const { stdout } = await machine.exec(['find', folder, ...complete, '-exec', 'sha256sum', '{}', '+']);
  // Each line is the sum, two spaces and the path.
  const there = new Set(stdout.split('\n').map((line) => `${line.split('/').at(-1)} ${line.split(' ')[0]}`));
  return ledger.acknowledged('upload').filter((upload) => !there.has(upload));
}

/** The risks of a cluster in which decisions, databases or common files lack a copy. */
const copyRisks: ReadonlySet<string> = new Set([
  'one-voter',
  'no-spare-voter',
  'one-database',
  'no-acker',
  'files-not-shared',
  'one-copy',
  'files-away',
  'copies-away',
  'copies-behind',
]);

/** Waits until the cluster has all copies of its decisions, databases and files, so that it can lose a machine. */
export async function waitForCopies(machine: LabMachine, deadlineMs: number): Promise<void> {
  await eventually(
    'the cluster has all its copies',
    async () => {
      const risk = (await statusOf(machine)).risks.find(({ code }) => copyRisks.has(code));
      if (risk !== undefined) throw new Error(risk.sentence);
      return true;
    },
    { deadlineMs },
  );
}
