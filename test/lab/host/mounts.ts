import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';

import { placesOf, RUN } from '../core/paths.ts';
import { run, tryRun } from '../core/run.ts';

/** All mount points under a folder, deepest first. `mounts`: the text of /proc/self/mounts. */
export const mountPointsUnder = (mounts: string, folder: string): string[] =>
  mounts
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '')
    .filter((point) => point === folder || point.startsWith(`${folder}/`))
    .toReversed();

/** The folders of an overlay: its changes, the kernel's work folder, and the mount point. */
interface Overlay {
  readonly upper: string;
  readonly work: string;
  readonly root: string;
}

/** Mounts a writable layer over shared layers, the topmost first. Creates the folders. */
export const mountOverlay = async (overlay: Overlay, layers: readonly string[]): Promise<void> => {
  const { upper, work, root } = overlay;
  for (const folder of [upper, work, root]) await mkdir(folder, { recursive: true });
  const options = `lowerdir=${layers.join(':')},upperdir=${upper},workdir=${work}`;
  await run('mount', '-t', 'overlay', 'muster-lab', '-o', options, root);
};

/** Mounts the root file system of a machine: its own changes over the shared layers. */
export const mountRoot = async (name: string, layers: readonly string[]): Promise<void> => {
  const { upper, work, root } = placesOf(name);
  await mountOverlay({ upper, work, root }, layers);
};

/** Mounts the data disk of a machine: XFS in a sparse file. */
export const mountDisk = async (name: string, diskBytes: number): Promise<void> => {
  const { image, disk } = placesOf(name);
  await mkdir(disk, { recursive: true });
  if (!existsSync(image)) {
    await writeFile(image, '');
    await truncate(image, diskBytes);
    await run('mkfs.xfs', '-q', image);
  }
  await run('mount', '-o', 'loop', image, disk);
};

/**
 * Discards everything that programs have written to the data disk without a sync, and mounts it again. xfstests simulate a
 * power loss in the same way. The machine must be off.
 */
export const discardUnsynced = async (name: string): Promise<void> => {
  const { image, disk } = placesOf(name);
  await run('xfs_io', '-x', '-c', 'shutdown', disk);
  await run('umount', disk);
  // The kernel may keep the former mount for long. It writes nothing more, but its loop device would lead to it again.
  const device = (await run('losetup', '--find', '--show', image)).trim();
  await run('mount', '-o', 'nouuid', device, disk);
  // Takes effect when the disk is unmounted.
  await run('losetup', '--detach', device);
};

/** Ends an `fsfreeze` of the data disk. Until then, a process that writes to it cannot be killed. */
export const unfreezeDisk = async (name: string): Promise<void> => {
  const { disk } = placesOf(name);
  if (mountPointsUnder(await readFile('/proc/self/mounts', 'utf8'), disk).length === 0) return;
  // The command fails if the disk is not frozen.
  await tryRun(['fsfreeze', '--unfreeze', disk]);
};

/** Unmounts a machine's file systems on the host, so that its own kernel can mount them. */
export const unmountMachine = async (name: string): Promise<void> => {
  const { root, disk, upper, work } = placesOf(name);
  for (const point of [root, disk]) await run('umount', point);
  // Their content is on the machine's own disk by now.
  for (const folder of [upper, work]) await rm(folder, { recursive: true, force: true });
};

/** Unmounts everything of a lab. This also releases its loop devices. */
export const unmountAll = async (folder: string = RUN): Promise<void> => {
  for (const point of mountPointsUnder(await readFile('/proc/self/mounts', 'utf8'), folder)) {
    await run('umount', point);
  }
};

/** Releases loop devices that a crash left attached to the lab's images. */
export const detachLoops = async (): Promise<void> => {
  const listed = JSON.parse((await run('losetup', '--list', '--json')) || '{}') as {
    loopdevices?: ReadonlyArray<{ name: string; 'back-file': string | null }>;
  };
  for (const loop of listed.loopdevices ?? []) {
    if (loop['back-file']?.startsWith(`${RUN}/`)) await run('losetup', '--detach', loop.name);
  }
};
