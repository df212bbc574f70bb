import { type FileHandle, open, readFile } from 'node:fs/promises';

/** The fields that muster needs from one line of /proc/self/mountinfo. */
export interface MountLine {
  readonly point: string;
  /** The options of this mount, as in `rw,nosuid,nodev`. Not the options of the file system. */
  readonly options: string;
  /** The type of the file system, as in `xfs` or `fuse.glusterfs`. */
  readonly type: string;
  /** The device, or another source such as a remote volume. */
  readonly source: string;
  /** The address of the server, if the file system has one and reports it (`addr=`, nfs(5)). */
  readonly server?: string;
}

/**
 * Parses the lines of /proc/self/mountinfo, in the order of mounting (proc(5)). The mount point is the fifth
 * field, and the mount's options are the sixth. The type, the source and the file system's options follow the
 * single dash. Spaces and similar characters are written as octal escapes.
 */
export function parseMounts(mountinfo: string): MountLine[] {
  return mountinfo.split('\n').flatMap((line): MountLine[] => {
    const fields = line.split(' ').map(unescaped);
    const [point, own, dash] = [fields[4] ?? '', fields[5] ?? '', fields.indexOf('-')];
    if (point === '') return [];
    const [type = '', source = '', options = ''] = fields.slice(dash + 1);
    const server = /(?:^|,)addr=([^,]+)/.exec(options)?.[1];
    return [{ point, options: own, type, source, ...(server === undefined ? {} : { server }) }];
  });
}

function unescaped(field: string): string {
  return field.replaceAll(/\\([0-7]{3})/g, (_, octal: string) =>
    String.fromCharCode(Number.parseInt(octal, 8)),
  );
}

/** The mount points of /proc/self/mountinfo. */
export function parseMountPoints(mountinfo: string): string[] {
  return parseMounts(mountinfo).map(({ point }) => point);
}

/**
 * The mount points at or below a path whose links are resolved. Device numbers would not show them: a bind
 * mount of the same file system has the same number.
 */
export async function mountPointsWithin(realPath: string): Promise<string[]> {
  const points = parseMountPoints(await readFile('/proc/self/mountinfo', 'utf8'));
  return points.filter((point) => point === realPath || point.startsWith(`${realPath}/`));
}

/** Does some work, and returns whether a folder was on the same mount all the time. */
export async function staysMounted(folder: string, work: () => Promise<unknown>): Promise<boolean> {
  // While it is open, no other mount can get the id of its mount.
  await using before = await open(folder);
  await work();
  await using after = await open(folder);
  return (await mountIdOf(before)) === (await mountIdOf(after));
}

async function mountIdOf({ fd }: FileHandle): Promise<string | undefined> {
  return /^mnt_id:\s*(\d+)/m.exec(await readFile(`/proc/self/fdinfo/${String(fd)}`, 'utf8'))?.[1];
}
