import { applicationPaths } from '../../roles/model/application-paths.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { isWithin } from '../../roles/model/link-targets.ts';
import type { CommandResult, Commands } from '../../roles/model/ports.ts';
import type { BroughtFiles } from './store.ts';

interface Destination {
  /** The application. */
  readonly name: string;
  /** The user that runs the application. */
  readonly user: string;
  readonly writable: readonly string[];
  /** This node. Several nodes do this at the same time. */
  readonly node: string;
}

/** Runs programs as the user of the application. */
interface Site {
  readonly commands: Commands;
  readonly user: string;
}

/** The common file system may stop answering. */
const timeoutMs = 15_000;

/** The uploads of a site that moves to the cluster may have some GiB. A release may take ten minutes to unpack. */
const copyMs = 540_000;

/** The arguments of one command may have 2 MiB together. */
const mostPaths = 500;

/**
 * Copies what an archive has in each writable folder, if the folder is still empty on the common file system. Otherwise
 * the application may have changed or deleted these files, so only missing folders are made.
 */
export async function bringFiles(
  commands: Commands,
  { name, user, writable, node }: Destination,
  brought: BroughtFiles,
): Promise<void> {
  const { shared } = applicationPaths(name);
  const site = { commands, user };
  let from: string | undefined;
  for (const one of writable) {
    const folders = brought.folders.filter((path) => isWithin(path, [one]));
    if (folders.length === 0) continue;
    const to = `${shared}/${one}`;
    if (!(await isEmpty(site, to))) {
      for (let at = 0; at < folders.length; at += mostPaths) {
        const paths = folders.slice(at, at + mostPaths).map((path) => `${shared}/${path}`);
        await runOrThrow(site, ['/usr/bin/mkdir', '-p', ...paths]);
      }
      continue;
    }
    from ??= await brought.unpack();
    const beside = `${to}.${node}.part`;
    await runOrThrow(site, ['/usr/bin/rm', '-rf', beside]);
    await runOrThrow(site, ['/usr/bin/cp', '-RT', `${from}/${one}`, beside], copyMs);
    // Replaces the folder only if it is empty. Otherwise another node was faster.
    const { exitCode } = await run(site, ['/usr/bin/mv', '-T', beside, to]);
    if (exitCode !== 0) await runOrThrow(site, ['/usr/bin/rm', '-rf', beside]);
  }
}

async function isEmpty(site: Site, folder: string): Promise<boolean> {
  const argv = ['/usr/bin/find', folder, '-maxdepth', '0', '-empty'] as const;
  return (await run(site, argv)).stdout.trim() === folder;
}

/** Runs a program as the user of the application. The files then belong to it, and no link leads to files of others. */
function run({ commands, user }: Site, argv: readonly string[], limitMs = timeoutMs): Promise<CommandResult> {
  return commands.run(['/usr/sbin/runuser', '-u', user, '--', ...argv], { timeoutMs: limitMs });
}

async function runOrThrow(site: Site, argv: readonly string[], limitMs?: number): Promise<void> {
  const { exitCode, stderr } = await run(site, argv, limitMs);
  if (exitCode === 0) return;
  throw new MusterError('file-refused', {
    what: `the files of the archive could not be copied to ${argv.at(-1) ?? ''}: ${stderr.trim()}`,
    why: `${argv.join(' ')} failed`,
    next: 'muster status; muster doctor',
  });
}
