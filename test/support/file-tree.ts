import { failed } from '../lab/core/run.ts';
import type { LabMachine } from '../lab/harness/index.ts';

/** The files, folders and links of a machine. By path: type, mode, owner, target and hash. */
export type FileTree = ReadonlyMap<string, string>;

/** Paths outside the machine's disk, and the checkout that the test copied there. */
const excluded = ['/proc', '/sys', '/dev', '/run', '/tmp', '/srv', '/root/muster'];

/** Paths that `docs/operations.md` lists under "These differences remain", and that a running machine writes. */
const mayDiffer = [
  /^\/var\/log(\/|$)/,
  /^\/var\/cache(\/|$)/,
  /^\/var\/lib\/(apt|dpkg|ucf)(\/|$)/,
  /^\/var\/lib\/systemd(\/|$)/,
  /^\/var\/backups(\/|$)/,
  /^\/etc\/ld\.so\.cache$/,
  /^\/etc\/(passwd|group|shadow|gshadow|subuid|subgid)-?$/,
];

/** The lines that `find` prints with this action. A running machine may delete a file meanwhile. Any other error throws. */
async function find(machine: LabMachine, ...action: string[]): Promise<string[]> {
  const prune = ['(', ...excluded.flatMap((path) => ['-o', '-path', path]).slice(1), ')', '-prune', '-o'];
  const argv = ['find', '/', '-xdev', ...prune, ...action];
  const result = await machine.exec(argv, { reject: false });
  const missedFiles = result.exitCode === 1 && /^(.*: No such file or directory\n)+$/.test(result.stderr);
  if (result.exitCode !== 0 && !missedFiles) throw failed([machine.name, ...argv], result);
  return result.stdout.split('\n').filter((line) => line !== '');
}

/** Lists the files of a machine with their hashes. */
export async function fileTree(machine: LabMachine): Promise<FileTree> {
  const listed = await find(machine, '-printf', String.raw`%p\t%y %m %u:%g %l\n`);
  const hashed = await find(machine, '-type', 'f', '-exec', 'sha256sum', '{}', '+');
  const tree = new Map<string, string>();
  for (const line of listed) {
    const [path = '', what = ''] = line.split('\t');
    tree.set(path, what);
  }
  for (const line of hashed) {
    const path = line.slice(66);
    tree.set(path, `${tree.get(path) ?? ''} ${line.slice(0, 64)}`);
  }
  return tree;
}

/** The differences between two file trees, one line each. Paths that may differ are left out. */
export function differences(before: FileTree, after: FileTree): string[] {
  const paths = [...new Set([...before.keys(), ...after.keys()])].sort();
  return paths
    .filter((path) => before.get(path) !== after.get(path))
    .filter((path) => !mayDiffer.some((pattern) => pattern.test(path)))
    .map((path) => `${path}: ${before.get(path) ?? 'nothing'} -> ${after.get(path) ?? 'nothing'}`);
}
