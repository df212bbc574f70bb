import { dirname } from 'node:path';
import { applicationPaths } from '../../roles/model/application-paths.ts';
import { type AccountStage, accountAt, webServer } from '../../roles/model/application-user.ts';
import { asMusterError, MusterError } from '../../roles/model/errors.ts';
import { mountSeen } from '../../roles/model/mount.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Commands, Questions } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';

export interface SharedFolderParts {
  readonly clock: Clock;
  readonly commands: Commands;
  readonly questions: Questions;
}

interface SharedFolderOwner {
  readonly name: string;
  readonly stage: AccountStage | undefined;
  /** Whether the application has had no release yet. */
  readonly isNew: boolean;
}

/** The common file system may stop answering. The command that makes a folder there must still end. */
const timeoutMs = 15_000;

/** Longer than the kernel keeps the owner and mode of a folder in GlusterFS (`attribute-timeout`, 1 s). */
const collisionMs = 1_500;

/**
 * Runs as root without the right to ignore file permissions (capabilities(7)). If the mount disappears at this
 * moment, the folder below it refuses the write, so nothing is made there.
 */
const withoutOverride = [
  '/usr/bin/setpriv',
  '--bounding-set',
  '-dac_override',
  '--inh-caps',
  '-dac_override',
];

/**
 * Makes the folders that an application writes to. Throws `files-unreachable` while the common files are not
 * available, because the mount would hide folders that were made before it. If the cluster has no common files, an
 * application that writes nothing needs no folder. Its own folder exists since its first release (`isNew`), so its next ones
 * can be deployed while the common files are away.
 */
export async function makeSharedFolders(
  parts: SharedFolderParts,
  { storage }: Pick<View, 'storage'>,
  application: SharedFolderOwner,
  writable: readonly string[],
): Promise<void> {
  if (writable.length === 0 && (storage === undefined || !application.isNew)) return;
  const attempt = async (): Promise<void> => {
    const { state } = mountSeen(await parts.questions.ask({ kind: 'mount', path: paths.shared }));
    if (state !== 'answers')
      throw unreachable(application.name, whyNot[storage === undefined ? 'undecided' : state]);
    await makeMissing(parts, application, writable);
  };
  try {
    await attempt();
  } catch (error) {
    if (asMusterError(error).code !== 'file-refused') throw error;
    // All web nodes do this at once. If two make the same folder at the same moment, GlusterFS may refuse both.
    await parts.clock.sleep(collisionMs);
    await attempt();
  }
}

async function makeMissing(
  parts: SharedFolderParts,
  { name, stage }: SharedFolderOwner,
  writable: readonly string[],
): Promise<void> {
  const { shared } = applicationPaths(name);
  const { user, group } = accountAt(name, stage);
  // A finished folder keeps its mode, which shows how far its files have moved to the application's user.
  if (!(await isFinished(parts, shared))) {
    const owner = ['-o', webServer.user, '-g', group, '-m', stage === 'user' ? '0570' : '0770'];
    await make(parts, [...withoutOverride, ...install, '-m', '0711', dirname(shared)]);
    await make(parts, [...withoutOverride, ...install, ...owner, shared]);
  }
  const asSite = ['/usr/sbin/runuser', '-u', user, '--'];
  for (const one of writable) {
    const path = `${shared}/${one}`;
    if (!(await isThere(parts, path, asSite))) await make(parts, [...asSite, ...install, '-m', '0775', path]);
  }
}

const install = ['/usr/bin/install', '-d'];

const whyNot = {
  undecided: 'the cluster has not decided yet which nodes store the common files',
  unknown: 'the state of the common files is unknown',
  absent: 'the common files are not mounted on this node yet',
  refuses: 'the common files answer with an error',
  hangs: 'the common files do not answer',
} as const;

/**
 * `install` opens a new folder to its group last, after it has set the owner. Another node may be between these steps, or
 * may have lost power there.
 */
async function isFinished({ commands }: SharedFolderParts, path: string): Promise<boolean> {
  const argv = ['/usr/bin/find', path, '-maxdepth', '0', '-type', 'd', '-perm', '-g=x'] as const;
  return (await commands.run(argv, { timeoutMs })).stdout.trim() === path;
}

async function isThere(
  { commands }: SharedFolderParts,
  path: string,
  user: readonly string[],
): Promise<boolean> {
  const [program, ...words] = [...user, '/usr/bin/test', '-d', path];
  return (await commands.run([program, ...words], { timeoutMs })).exitCode === 0;
}

async function make({ commands }: SharedFolderParts, argv: readonly string[]): Promise<void> {
  const [program = '', ...words] = argv;
  const { exitCode, stderr } = await commands.run([program, ...words], { timeoutMs });
  if (exitCode === 0) return;
  throw new MusterError('file-refused', {
    what: `${argv.at(-1) ?? ''} could not be created: ${stderr.trim()}`,
    why: `${argv.join(' ')} failed`,
    next: 'muster status; muster doctor',
  });
}

function unreachable(name: string, why: string): MusterError {
  return new MusterError('files-unreachable', {
    what: `the folders of ${name} in the common files cannot be created yet`,
    why,
    next: 'muster status; muster tries again automatically',
  });
}
