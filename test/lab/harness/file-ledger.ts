import type { LabMachine } from './machine.ts';

/** The results of a writer: complete files, and errors. */
interface Written {
  readonly names: readonly string[];
  readonly refused: readonly string[];
}

/**
 * Writes one file after another as the user of PHP, each with its own name as content. Successes are recorded outside
 * the folder.
 */
export interface Ledger {
  /** The number of files written so far. */
  count(): Promise<number>;
  /** Ends the writing. Returns the results. */
  stop(): Promise<Written>;
  /** The written files that are missing or incomplete in `root` on a machine. */
  missing(machine: LabMachine, root: string): Promise<readonly string[]>;
}

/** Its arguments are the name of the writer, the folder, and the pause in seconds. */
const program = `
cd /tmp && rm -f $1.stop $1.done $1.refused && touch $1.done $1.refused
i=0
while [ ! -e $1.stop ]; do
  i=$((i+1))
  if (echo "$1-$i" > "$2/$1-$i") 2>/tmp/$1.error; then echo "$1-$i" >> $1.done
  else echo "$1-$i $(cat /tmp/$1.error)" >> $1.refused; fi
  sleep $3
done
`;

let writers = 0;

/** Starts a writer on a machine. PHP's user must be allowed to write to the folder. */
export async function startWriting(on: LabMachine, folder: string, mostPerSecond = 100): Promise<Ledger> {
  writers += 1;
  const name = `w${writers}`;
  const script = `/tmp/${name}.sh`;
  await on.writeFile(script, program);
  await on.exec(['chmod', '0644', script]);
  const unit = ['systemd-run', '--quiet', `--unit=${name}`, '--property=User=www-data'];
  await on.exec([...unit, '/bin/sh', script, name, folder, String(1 / mostPerSecond)]);
  const lines = async (kind: string): Promise<string[]> => {
    const text = await on.readFile(`/tmp/${name}.${kind}`);
    return text.split('\n').filter((line) => line !== '');
  };
  const part = folder.split('/').at(-1) ?? '';
  return {
    count: async () => (await lines('done')).length,
    stop: async () => {
      await on.exec(['touch', `/tmp/${name}.stop`]);
      await on.exec(['systemctl', 'stop', name], { reject: false });
      return { names: await lines('done'), refused: await lines('refused') };
    },
    missing: async (machine, root) => {
      const { stdout } = await machine.exec([
        'grep',
        '--recursive',
        '--no-filename',
        `^${name}-`,
        `${root}/${part}`,
      ]);
      const there = new Set(stdout.split('\n'));
      return (await lines('done')).filter((line) => !there.has(line));
    },
  };
}
