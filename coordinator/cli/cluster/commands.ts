import type { Command } from 'commander';
import { ipv4, numberFrom } from '../arguments.ts';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';
import type { AsData } from '../render/answer.ts';
import type { DoctorOptions, EventsOptions, PlanOptions, StatusOptions } from './verbs.ts';

/** The same limit as in the API. */
const mostLines = 1000;

/** The verbs that only read. */
export function readingVerbs(program: Command, context: Context, exit: (code: number) => void): void {
  declareVerb(program, 'status', {
    summary: 'shows the state of the cluster',
    description: 'Shows the state of the cluster: verdict, risks, and one line per node (* is this node).',
    examples: ['muster status', 'muster status --watch', 'muster status --json | jq .verdict.level'],
    exits: ['ok', 'failure', 'degraded', 'critical', 'unreachable'],
  })
    .option('--json', 'print the report as JSON')
    .option('-w, --watch', 'show it again every two seconds, until interrupted')
    .action(async (options: StatusOptions) => {
      exit(await (await import('./verbs.ts')).status(context, options));
    });

  declareVerb(program, 'events', {
    summary: 'shows what this node did, and why',
    description: 'Shows what this node did and why: one event per line, oldest first.',
    examples: ['muster events -f', 'muster events -n 100 --json'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .option('-f, --follow', 'continue with each new event, until interrupted')
    .option('-n, --lines <count>', 'how many of the newest events to show', numberFrom(0, mostLines), 20)
    .option('--json', 'print one event per line as JSON')
    .action(async (options: EventsOptions) => {
      exit(await (await import('./verbs.ts')).events(context, options));
    });

  declareVerb(program, 'doctor', {
    summary: 'checks this machine and says what to do',
    description:
      'Checks this machine (services, store of decisions, disk, clock, certificate) and says what to do.',
    examples: ['muster doctor', 'muster doctor --fix'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .option('--json', 'print the findings as JSON')
    .option('--fix', 'show the corrections that need no decision of yours, and make them')
    .option('-y, --yes', 'with --fix: do not ask for confirmation', false)
    .action(async (options: DoctorOptions) => {
      exit(await (await import('./verbs.ts')).doctor(context, options));
    });

  declareVerb(program, 'plan', {
    summary: 'shows what the agent would change now',
    description:
      'Shows what the agent of this node would change now: each step, its reason, and the diff of its file. With --cluster: which nodes will get or give up roles.',
    examples: ['muster plan', 'muster plan --cluster'],
    exits: ['ok', 'failure', 'unreachable', 'changes'],
  })
    .option('--cluster', 'show the coming changes of roles on all nodes')
    .option('--json', 'print the steps as JSON')
    .action(async (options: PlanOptions) => {
      exit(await (await import('./verbs.ts')).plan(context, options));
    });

  declareVerb(program, 'why', {
    summary: 'shows why a node has its roles',
    description:
      'Shows for each role why a node has it or not, how well the node suits it, and the other nodes. Also shows the latest events.',
    examples: ['muster why b1'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .argument('<NODE>', 'the name or the id of a node')
    .option('--json', 'print the report as JSON')
    .action(async (node: string, options: AsData) => {
      exit(await (await import('./verbs.ts')).why(context, node, options));
    });
}

/** `muster rejoin ADDRESS` */
export function rejoinVerb(program: Command, context: Context, exit: (code: number) => void): void {
  declareVerb(program, 'rejoin', {
    summary: 'tells this node the new address of another node',
    description:
      'Tells this node the new address of another node. Use it if all nodes have new addresses and do not find each other. The two nodes then exchange all addresses that they know.',
    examples: ['muster rejoin 10.88.0.12'],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .argument('<ADDRESS>', 'the present IPv4 address of another node', ipv4)
    .option('--json', 'print the answer as JSON')
    .action(async (address: string, options: AsData) => {
      const { change } = await import('../change.ts');
      exit(await change(context, options, (client) => client.rejoin(address)));
    });
}
