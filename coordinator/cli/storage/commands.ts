import type { Command } from 'commander';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';
import type { MoveOptions } from './verbs.ts';

const exits = ['ok', 'failure', 'unreachable'] as const;

const example = 'muster storage move nas.example:/files';

/** `muster storage …` */
export function storageVerbs(program: Command, context: Context, exit: (code: number) => void): void {
  const storage = declareVerb(program, 'storage', {
    summary: 'moves the common files to a file system of yours',
    description: 'The common files are the files that applications write, for example uploads.',
    examples: [example],
    exits,
  });

  declareVerb(storage, 'move', {
    description:
      'Copies the common files to an empty file system outside the cluster, and lets all web nodes use it. The sites continue; their visitors wait for a moment at the end. After an interruption, the same command continues.',
    examples: [example, 'muster storage move mon1:/web --type ceph --options name=web'],
    exits,
  })
    .argument('<SOURCE>', 'the file system, as for mount(8)')
    .option('--type <type>', 'the type of the file system', 'nfs4')
    .option('--options <options>', 'the options of the mount', 'rw')
    .option('-y, --yes', 'do not ask for confirmation', false)
    .action(async (source: string, options: MoveOptions) => {
      const [{ storageMove }, { fileCopy }] = await Promise.all([
        import('./verbs.ts'),
        import('./file-copy.ts'),
      ]);
      exit(await storageMove(context, fileCopy(context.signal), source, options));
    });
}
