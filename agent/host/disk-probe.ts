import { unlink } from 'node:fs/promises';
import { type DiskState, fullMiB } from '../../roles/model/disk-report.ts';
import type { Commands } from '../../roles/model/ports.ts';
import { Patience } from './patience.ts';
import { ifThere } from './refusal.ts';

/** A disk with the answer to a small write. */
export interface ProbedDisk {
  /** The mount point. */
  readonly on: string;
  readonly state: DiskState;
  readonly freeMiB: number;
  readonly sizeMiB: number;
  /** How long the disk took to store the write, in milliseconds. Absent if it did not. */
  readonly syncMs?: number;
}

type Written = Pick<ProbedDisk, 'state' | 'syncMs'>;

/** A healthy disk stores a small write within milliseconds, a busy one within a second. */
const patienceMs = 5_000;

const probeName = '.muster-probe';

type Space = Omit<ProbedDisk, keyof Written>;

/**
 * Writes a small file to the disk below each of these folders. Other programs do this, because a write to a frozen file
 * system hangs until it is thawed, and the agent has only a few threads for files.
 */
export class DiskProbe {
  readonly #commands: Commands;
  readonly #spaces = new Patience<ReadonlyMap<string, Space>>(patienceMs);
  readonly #writes = new Patience<Written>(patienceMs);
  /** The last known space of each folder, for disks that do not answer. */
  #known: ReadonlyMap<string, Space> = new Map();

  constructor(commands: Commands) {
    this.#commands = commands;
  }

  /** The disk of each folder. Folders that do not exist are left out. */
  async look(folders: readonly string[]): Promise<ReadonlyMap<string, ProbedDisk>> {
    const spaces = await this.#spaces.ask('', () => this.#spacesOf(folders));
    this.#known = spaces ?? this.#known;
    const found = [...this.#known].filter(([folder]) => folders.includes(folder));
    const states = new Map<string, Promise<Written>>();
    for (const [folder, { on }] of found) if (!states.has(on)) states.set(on, this.#stateOf(on, folder));
    const disks = found.map(async ([folder, space]): Promise<[string, ProbedDisk]> => {
      const written = (await states.get(space.on)) ?? { state: 'silent' };
      const isFull = written.state === 'ok' && space.freeMiB < fullMiB;
      return [folder, { ...space, ...written, ...(isFull ? { state: 'full' } : {}) }];
    });
    return new Map(await Promise.all(disks));
  }

  /** Only one folder of each disk is written to. */
  async #stateOf(on: string, folder: string): Promise<Written> {
    return (await this.#writes.ask(on, () => this.#write(folder))) ?? { state: 'silent' };
  }

  async #spacesOf(folders: readonly string[]): Promise<ReadonlyMap<string, Space>> {
    const argv = ['df', '--block-size=1M', '--output=file,avail,size,target', '--', ...folders] as const;
    // df also reports the other folders if one does not exist.
    const ended = await this.#commands.run(argv, { timeoutMs: patienceMs }).catch(() => undefined);
    if (ended === undefined) return this.#known;
    // A file system that was shut down after errors answers no question. Its folders still exist.
    const broken = [...this.#known].filter(([folder]) =>
      ended.stderr.includes(`${folder}: Input/output error`),
    );
    return new Map([...broken, ...ended.stdout.split('\n').flatMap(spaceIn)]);
  }

  async #write(folder: string): Promise<Written> {
    // The folder may belong to a service, which could put a link there.
    const flags = ['oflag=nofollow', 'conv=fsync'];
    const file = `${folder}/${probeName}`;
    const argv = ['dd', 'if=/dev/zero', `of=${file}`, 'bs=4096', 'count=1', ...flags] as const;
    const ended = await this.#commands.run(argv, { timeoutMs: patienceMs }).catch(() => undefined);
    // The program was ended because it hung. A frozen file system lets it end only when it is thawed.
    if (ended === undefined) return { state: 'silent' };
    const { exitCode, stderr } = ended;
    // This needs no program of its own, because the disk has just answered. It is not awaited: the agent's threads may be
    // busy with other files, and this disk would then count as silent.
    void ifThere(() => unlink(file)).catch(() => undefined);
    if (exitCode !== 0) return { state: stateIn(stderr) };
    const seconds = Number(/ copied, ([\d.e-]+) s,/.exec(stderr)?.[1]);
    return { state: 'ok', ...(seconds > 0 ? { syncMs: seconds * 1_000 } : {}) };
  }
}

function spaceIn(line: string): [string, Space][] {
  const [, folder = '', free, size, on = ''] = /^(\S+)\s+(\d+)\s+(\d+)\s+(.+)$/.exec(line) ?? [];
  return free === undefined ? [] : [[folder, { on, freeMiB: Number(free), sizeMiB: Number(size) }]];
}

function stateIn(error: string): DiskState {
  if (error.includes('Read-only file system')) return 'read-only';
  return /No space left|quota exceeded/.test(error) ? 'full' : 'failing';
}
