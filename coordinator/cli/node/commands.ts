import type { Command } from 'commander';
import type { PlaceableRole, RoleChange } from '../../protocol/cluster.ts';
import { oneOf, roleWords } from '../arguments.ts';
import type { Context } from '../context.ts';
import { declareVerb, type VerbWords } from '../declare-verb.ts';
import type { AsData } from '../render/answer.ts';
import type { RemovalOptions, SetOptions } from './verbs.ts';

interface DryRun extends AsData {
  readonly dryRun?: boolean;
}

type Exit = (code: number) => void;

const exits = ['ok', 'failure', 'unreachable'] as const;

/** `muster node …` and `muster role …` */
export function nodeVerbs(program: Command, context: Context, exit: Exit): void {
  const node = declareVerb(program, 'node', {
    summary: 'shows, drains, moves or removes nodes',
    description: 'Shows the nodes of the cluster, drains one, moves one to another address, or removes one.',
    examples: ['muster node ls', 'muster node drain b2'],
    exits,
  });
  readingVerbs(node, context, exit);
  drainVerbs(node, context, exit);
  setVerb(node, context, exit);
  removalVerb(node, context, exit);
  roleVerbs(program, context, exit);
}

function readingVerbs(node: Command, context: Context, exit: Exit): void {
  declareVerb(node, 'ls', {
    description: 'Lists all nodes (* is this node).',
    examples: ['muster node ls', 'muster node ls --json | jq -r .nodes[].name'],
    exits,
  })
    .option('--json', 'print the nodes as JSON')
    .action(async (options: AsData) => {
      exit(await (await import('./verbs.ts')).nodeLs(context, options));
    });

  declareVerb(node, 'show', {
    description: 'Shows all details of one node: state, hardware, and roles with their reasons.',
    examples: ['muster node show b2'],
    exits,
  })
    .argument('<NODE>', 'the name or the id of a node')
    .option('--json', 'print the report as JSON')
    .action(async (name: string, options: AsData) => {
      exit(await (await import('./verbs.ts')).nodeShow(context, name, options));
    });
}

function drainVerbs(node: Command, context: Context, exit: Exit): void {
  const drain = (name: string, drained: boolean, words: VerbWords): Command =>
    declareVerb(node, name, words)
      .argument('<NODE>', 'the name or the id of a node')
      .option('--dry-run', 'only show the effect')
      .option('--json', 'print the answer as JSON')
      .action(async (wanted: string, { dryRun, json = false }: DryRun) => {
        const { change } = await import('../change.ts');
        exit(await change(context, { json }, (client) => client.drainNode(wanted, drained, dryRun)));
      });

  drain('drain', true, {
    description: 'Gives a node no new work and lets it finish its current work.',
    examples: ['muster node drain b2'],
    exits,
  });
  drain('undrain', false, {
    description: 'Lets a drained node take new work again.',
    examples: ['muster node undrain b2'],
    exits,
  });
}

function setVerb(node: Command, context: Context, exit: Exit): void {
  declareVerb(node, 'set', {
    description:
      'Changes the address or the failure domain of a node. For a new address, also in another network, the machine must have it already; the agent restarts, and the services continue. A failure domain is what machines share, for example a rack.',
    examples: [
      'muster node set b3 --address 10.78.0.13',
      'muster node set b3 --domain rack2',
      "muster node set b3 --domain ''",
    ],
    exits,
  })
    .argument('<NODE>', 'the name or the id of a node')
    .option('--address <IPV4>', 'the address at which other nodes reach it')
    .option('--domain <NAME>', "its failure domain; '' for none")
    .option('--json', 'print the answer as JSON')
    .action(async (wanted: string, options: SetOptions) => {
      exit(await (await import('./verbs.ts')).nodeSet(context, wanted, options));
    });
}

function removalVerb(node: Command, context: Context, exit: Exit): void {
  declareVerb(node, 'rm', {
    description:
      'Removes a node permanently. The machine can only join again as a new node. First shows the effect.',
    examples: ['muster node rm b2 --dry-run', 'muster node rm b2'],
    exits,
  })
    .argument('<NODE>', 'the name or the id of a node')
    .option('--dry-run', 'only show the effect')
    .option('--lose-files', 'also if its lost disk had the only copy of the common files')
    .option('-y, --yes', 'do not ask for the name')
    .option('--json', 'print the last answer as JSON')
    .action(async (wanted: string, { yes = false, ...options }: Partial<RemovalOptions>) => {
      exit(await (await import('./verbs.ts')).nodeRm(context, wanted, { yes, ...options }));
    });
}

function roleVerbs(program: Command, context: Context, exit: Exit): void {
  const role = declareVerb(program, 'role', {
    summary: 'sets or forbids a role on a node',
    description: 'Gives a node a role, forbids it, or lets muster decide.',
    examples: ['muster role set b2 balancer', 'muster role auto b2 balancer'],
    exits,
  });
  const wish = (name: RoleChange['wish'], description: string): Command =>
    declareVerb(role, name, { description, examples: [`muster role ${name} b2 balancer`], exits })
      .argument('<NODE>', 'the name or the id of a node')
      .addArgument(oneOf('<ROLE>', 'a role', roleWords))
      .option('--dry-run', 'only show the effect')
      .option('--json', 'print the answer as JSON')
      .action(async (node: string, role: PlaceableRole, { dryRun, json = false }: DryRun) => {
        const { change } = await import('../change.ts');
        exit(await change(context, { json }, (client) => client.wishRole(node, role, name, dryRun)));
      });

  wish('set', 'Gives a node a role and keeps it there.');
  wish('forbid', 'Removes a role from a node and keeps it away.');
  wish('auto', 'Lets muster decide again whether a node has a role.');
}
