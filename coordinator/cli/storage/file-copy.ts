import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { execa } from 'execa';
import { MusterError } from '../../../roles/model/errors.ts';
import type { ExternalMount } from '../../../roles/model/external-storage.ts';
import { safeMountOptions } from '../../../roles/model/mount.ts';
import { paths } from '../../../roles/model/paths.ts';
import { hiddenMounts } from '../../../roles/web/shared-commands.ts';

/** Copies the common files on this machine. All functions throw `command-failed` or `command-missing`. */
export interface FileCopy {
  /** Mounts the former and the new place where only root reaches them. Throws `not-allowed` if the new one has other files. */
  open(external: ExternalMount, cluster: string): Promise<void>;
  /** Makes the new place equal to the former one. */
  mirror(): Promise<void>;
  /** Whether this machine still has the mount of the former place from `open`. */
  hasFormer(): Promise<boolean>;
  /** After the switch: copies the files that are missing or older in the new place, and deletes none. */
  catchUp(): Promise<void>;
  close(): Promise<void>;
}

const [former, next] = [`${hiddenMounts}/move-from`, `${hiddenMounts}/move-to`];

/** Is in the new place until the switch. It names the cluster: only a later run of the same one may delete files there. */
const mark = '.muster-move';

/** Entries that belong to a file system, or to muster's health checks. They are neither copied nor deleted. */
const isForeign = (name: string): boolean => name.startsWith('.') || name === 'lost+found';

/** `--modify-window=-1` compares nanoseconds. Otherwise a second change in the same second would be missed. */
const rsync = [
  '--archive',
  '--hard-links',
  '--numeric-ids',
  '--modify-window=-1',
  '--exclude=/.*',
  '--exclude=/lost+found',
];

/** rsync's exit code if a file was deleted while it ran. That is usual while applications write. */
const vanished = 24;

/** The copy with rsync(1). Applications cannot redirect it with links, because their files are mounted with `nosymfollow`. */
export function fileCopy(signal: AbortSignal): FileCopy {
  const copy = async (to: string, how: string): Promise<void> => {
    await run(signal, 'rsync', [...rsync, how, `${former}/`, `${to}/`], vanished);
    await run(signal, 'sync', ['--file-system', to]);
  };
  const close = async (): Promise<void> => {
    for (const point of [former, next])
      while (await isMounted(point)) await run(undefined, 'umount', ['--lazy', point]);
  };
  return {
    open: async ({ type, source, options }, cluster) => {
      await run(signal, 'rsync', ['--version']);
      await close();
      for (const point of [former, next]) await mkdir(point, { recursive: true, mode: 0o700 });
      // A private mount does not follow when the new place covers the former one.
      await run(signal, 'mount', ['--bind', '--make-private', '-o', safeMountOptions, paths.shared, former]);
      await run(signal, 'mount', ['-t', type, '-o', options, source, next]);
      const names = await readdir(next);
      const other = names.find((name) => !isForeign(name));
      const isOwn = names.includes(mark) && (await readFile(`${next}/${mark}`, 'utf8')) === cluster;
      if (other !== undefined && !isOwn) throw notEmpty(source, other);
      await writeFile(`${next}/${mark}`, cluster);
    },
    mirror: () => copy(next, '--delete'),
    hasFormer: () => isMounted(former),
    catchUp: async () => {
      await rm(`${paths.shared}/${mark}`, { force: true });
      await copy(paths.shared, '--update');
    },
    close,
  };
}

async function isMounted(point: string): Promise<boolean> {
  return (await readFile('/proc/self/mountinfo', 'utf8')).includes(` ${point} `);
}

async function run(
  signal: AbortSignal | undefined,
  program: string,
  words: readonly string[],
  harmless = 0,
): Promise<void> {
  const result = await execa(program, words, {
    reject: false,
    ...(signal === undefined ? {} : { cancelSignal: signal }),
  });
  if (result.exitCode === 0 || result.exitCode === harmless) return;
  signal?.throwIfAborted();
  const what = 'the common files were not moved';
  if (result.code === 'ENOENT')
    throw new MusterError('command-missing', {
      what,
      why: `${program} is not installed`,
      next: `apt-get install ${program}`,
    });
  throw new MusterError('command-failed', {
    what,
    why: `${program} failed: ${result.stderr.split('\n')[0]}`,
    next: 'muster docs operations, section "Your own file system"',
  });
}

function notEmpty(source: string, name: string): MusterError {
  return new MusterError('not-allowed', {
    what: `the common files were not moved: ${source} is not empty`,
    why: `it contains ${name}, and muster deletes no files that it did not create`,
    next: 'the same command with an empty folder',
  });
}
