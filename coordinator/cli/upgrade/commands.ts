import { type Command, Option } from 'commander';
import { longestCanarySeconds, secondsFrom } from '../arguments.ts';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';

interface Given {
  readonly packages?: boolean;
  readonly reboot?: boolean;
  readonly release?: string;
  readonly dryRun?: boolean;
  readonly node?: string;
  readonly canary?: number;
  readonly yes?: boolean;
}

/** `muster upgrade` */
export function upgradeVerb(program: Command, context: Context, exit: (code: number) => void): void {
  declareVerb(program, 'upgrade', {
    summary: 'updates muster or Debian packages on all nodes, one after the other',
    description:
      "Installs this node's build of muster on all other nodes. With --packages, installs Debian's updates instead; with --reboot, reboots the nodes; with --release, installs the next release of Debian. Does one node after the other, while the cluster serves pages. Stops at the first problem; a second run continues.",
    examples: [
      'muster upgrade',
      'muster upgrade --packages',
      'muster upgrade --packages --reboot --node b2',
      'muster upgrade --release 13 --dry-run',
    ],
    exits: ['ok', 'failure', 'unreachable'],
  })
    .option('--packages', "install Debian's updates, including security updates")
    .option('--reboot', 'reboot each node, except this one')
    .addOption(
      new Option('--release <release>', 'install this release of Debian, for example 13').conflicts([
        'packages',
        'reboot',
      ]),
    )
    .option('--dry-run', 'only show the plan, and with --release what will not work')
    .option('--node <node>', 'only this node: its name or id')
    .option(
      '--canary <time>',
      'how long the cluster must be healthy after the first node, as in 10m',
      secondsFrom(longestCanarySeconds),
    )
    .option('-y, --yes', 'do not ask')
    .action(
      async ({
        packages = false,
        reboot = false,
        release,
        dryRun = false,
        node,
        canary = 0,
        yes = false,
      }: Given) => {
        exit(
          await (await import('./verbs.ts')).upgrade(context, {
            packages,
            reboot,
            release,
            dryRun,
            node,
            canary,
            yes,
          }),
        );
      },
    );
}
