import { type Command, InvalidArgumentError, Option } from 'commander';
import type { DomainChange } from '../../protocol/apps.ts';
import { longestCanarySeconds, numberFrom, secondsFrom } from '../arguments.ts';
import type { Context } from '../context.ts';
import { declareVerb } from '../declare-verb.ts';
import type { ExitName } from '../exit-codes.ts';
import type { AsData } from '../render/answer.ts';
import { closureVerbs } from './closure/commands.ts';
import { keyVerbs } from './key/commands.ts';
import type { AppDeployOptions, AppLogsOptions, AppRemovalOptions } from './verbs.ts';

type Exit = (code: number) => void;

const exits: readonly ExitName[] = ['ok', 'failure', 'unreachable'];
const nameWords = 'the name of an application';

interface CreationOptions extends AsData {
  readonly domain: readonly string[];
  readonly https: boolean;
}

/** The same limits as in the API. */
const mostLines = 1_000;
const longestPreviewSeconds = 7 * 86_400;

/** `muster app …` */
export function applicationVerbs(program: Command, context: Context, exit: Exit): void {
  const app = declareVerb(program, 'app', {
    summary: 'manages applications: create, deploy, roll back',
    description:
      'Manages applications. Each application has its own host names. For details: muster docs applications.',
    examples: ['muster app create shop --domain shop.example', 'muster app deploy shop ./shop'],
    exits,
  });
  readingVerbs(app, context, exit);
  releaseVerbs(app, context, exit);
  environmentVerbs(app, context, exit);
  domainVerbs(app, context, exit);
  keyVerbs(app, context, exit);
  closureVerbs(app, context, exit);

  declareVerb(app, 'create', {
    description: 'Creates an application and its database. Its domains work after the first deploy.',
    examples: [
      'muster app create shop --domain shop.example --domain www.shop.example',
      'muster app create shop --domain shop.example --https',
    ],
    exits,
  })
    .argument('<NAME>', 'the name of the application: 2-20 characters of a-z, 0-9 and -')
    .requiredOption('--domain <host>', 'a host name of the application; can be given several times', domains)
    .option('--https', 'also obtain a certificate for the host names (ACME)', false)
    .option('--json', 'print the answer as JSON')
    .action(async (name: string, { domain, https, ...options }: CreationOptions) => {
      const { change } = await import('../change.ts');
      exit(
        await change(context, options, (client) =>
          client.applications.create({ name, domains: [...domain], https }),
        ),
      );
    });

  declareVerb(app, 'rm', {
    description:
      'Removes an application and its releases. Keeps its uploads and its database. Of a preview, nothing is kept.',
    examples: ['muster app rm shop'],
    exits,
  })
    .argument('<APP>', nameWords)
    .option('-y, --yes', 'do not ask for the name')
    .option('--json', 'print the answer as JSON')
    .action(async (name: string, { yes = false, ...options }: Partial<AppRemovalOptions>) => {
      exit(await (await import('./verbs.ts')).appRm(context, name, { yes, ...options }));
    });
}

function readingVerbs(app: Command, context: Context, exit: Exit): void {
  declareVerb(app, 'ls', {
    description: 'Lists all applications: current release, release in progress, domains.',
    examples: ['muster app ls'],
    exits,
  })
    .option('--json', 'print the applications as JSON')
    .action(async (options: AsData) => {
      exit(await (await import('./verbs.ts')).appLs(context, options));
    });

  declareVerb(app, 'show', {
    description: 'Shows all details of one application, and which release each web node serves.',
    examples: ['muster app show shop'],
    exits,
  })
    .argument('<APP>', nameWords)
    .option('--json', 'print the report as JSON')
    .action(async (name: string, options: AsData) => {
      exit(await (await import('./verbs.ts')).appShow(context, name, options));
    });

  declareVerb(app, 'logs', {
    description:
      'Shows the last lines of the logs of an application on this node: access, error, command, mail.',
    examples: ['muster app logs -f shop'],
    exits,
  })
    .argument('<APP>', nameWords)
    .option('-f, --follow', 'continue with each new line, until interrupted')
    .option('-n, --lines <count>', 'how many lines of each log to show', numberFrom(0, mostLines), 20)
    .action(async (name: string, options: AppLogsOptions) => {
      exit(await (await import('./verbs.ts')).appLogs(context, name, options));
    });
}

function releaseVerbs(app: Command, context: Context, exit: Exit): void {
  declareVerb(app, 'deploy', {
    description:
      'Copies a folder or a .tar.gz file to all web nodes, checks it there, and activates it: first on one node, then on all of them. If a step fails, or if visitors of the first node get more errors or slower pages, the previous release stays active.',
    examples: [
      'muster app deploy shop ./shop',
      'muster app deploy shop ./shop --canary 5m',
      'muster app deploy shop ./shop --preview',
      'muster app deploy shop shop.tar.gz --dry-run',
    ],
    exits,
  })
    .argument('<APP>', nameWords)
    .argument('<PATH>', 'a folder or a .tar.gz file')
    .option(
      '--canary <time>',
      'how long one node serves it before the others do, as in 30s or 5m; 0: all at once; default: 5s',
      secondsFrom(longestCanarySeconds),
    )
    .option('--visitors <share>', 'the share of the visitors who get it in this time, as in 5%', percent)
    .option('--batch <nodes>', 'the most nodes that get it at a time after that', numberFrom(1, 1_000))
    .option(
      '--deadline <time>',
      'how long a node may take to switch; default: 1m',
      secondsFrom(longestCanarySeconds, 1),
    )
    .option('--preview', 'show it only to you, with a copy of the data; the site does not change', false)
    .addOption(
      new Option('--for <time>', 'how long the preview exists, as in 2h or 3d; default: 1d')
        .argParser(secondsFrom(longestPreviewSeconds))
        .implies({ preview: true }),
    )
    .option('--dry-run', 'only check it and show what muster assumes', false)
    .option('--json', 'print the report as JSON')
    .action(async (name: string, path: string, options: AppDeployOptions & { readonly preview: boolean }) => {
      const { preview, ...others } = options;
      exit(
        preview && !options.dryRun
          ? await (await import('./preview.ts')).appPreview(context, name, path, others)
          : await (await import('./verbs.ts')).appDeploy(context, name, path, others),
      );
    });

  declareVerb(app, 'run', {
    description:
      'Runs a command in the active release of an application, on this node, with its user, PHP settings and environment variables. The exit code is that of the command.',
    examples: ['muster app run shop -- php artisan migrate:status', 'muster app run shop -- bash'],
    exits,
  })
    .argument('<APP>', nameWords)
    .argument('<COMMAND...>', 'a program and its arguments, after --')
    .action(async (name: string, words: string[]) => {
      const place = await (await context.connect()).applications.command(name);
      exit(await context.operator.run(place, words));
    });

  declareVerb(app, 'releases', {
    description: 'Lists the releases that are kept, and shows which one is active.',
    examples: ['muster app releases shop'],
    exits,
  })
    .argument('<APP>', nameWords)
    .option('--json', 'print the releases as JSON')
    .action(async (name: string, options: AsData) => {
      exit(await (await import('./verbs.ts')).appReleases(context, name, options));
    });

  declareVerb(app, 'rollback', {
    description: 'Activates the previous release, or the one that you name, on all web nodes.',
    examples: ['muster app rollback shop', 'muster app rollback shop r3'],
    exits,
  })
    .argument('<APP>', nameWords)
    .argument('[RELEASE]', 'a release, as in muster app releases')
    .option('--json', 'print the report as JSON')
    .action(async (name: string, release: string | undefined, options: AsData) => {
      exit(await (await import('./verbs.ts')).appRollback(context, name, release, options));
    });
}

function domainVerbs(app: Command, context: Context, exit: Exit): void {
  const domain = declareVerb(app, 'domain', {
    description: 'Changes the host names of an application.',
    examples: ['muster app domain add shop www.shop.example', 'muster app domain rm shop old.example'],
    exits,
  });
  const change = async (name: string, body: DomainChange, options: AsData): Promise<void> => {
    const verb = await import('../change.ts');
    exit(await verb.change(context, options, (client) => client.applications.changeDomains(name, body)));
  };

  declareVerb(domain, 'add', {
    description: 'Adds host names to an application.',
    examples: ['muster app domain add shop www.shop.example --https'],
    exits,
  })
    .argument('<APP>', nameWords)
    .argument('<HOST...>', 'host names', domains)
    .option('--https', 'also obtain a certificate for the host names (ACME)', false)
    .option('--json', 'print the answer as JSON')
    .action(
      async (name: string, add: string[], { https, ...options }: AsData & { readonly https: boolean }) =>
        change(name, { add, remove: [], https }, options),
    );

  declareVerb(domain, 'rm', {
    description: 'Removes host names from an application. It keeps at least one.',
    examples: ['muster app domain rm shop old.example'],
    exits,
  })
    .argument('<APP>', nameWords)
    .argument('<HOST...>', 'host names', domains)
    .option('--json', 'print the answer as JSON')
    .action(async (name: string, remove: string[], options: AsData) =>
      change(name, { add: [], remove, https: false }, options),
    );
}

function environmentVerbs(app: Command, context: Context, exit: Exit): void {
  const env = declareVerb(app, 'env', {
    description: 'Manages the environment variables of an application. They are stored encrypted.',
    examples: ['muster app env set shop APP_ENV=production', 'muster app env ls shop'],
    exits,
  });

  declareVerb(env, 'set', {
    description:
      'Sets environment variables. If a value is missing, muster asks for it, so that no secret is on the command line.',
    examples: ['muster app env set shop APP_ENV=production', 'muster app env set shop API_KEY < key.txt'],
    exits,
  })
    .argument('<APP>', nameWords)
    .argument('<VARIABLE...>', 'NAME=VALUE, or NAME to enter the value at a prompt')
    .option('--json', 'print the answer as JSON')
    .action(async (name: string, variables: string[], options: AsData) => {
      exit(await (await import('./verbs.ts')).appEnvSet(context, name, variables, options));
    });

  declareVerb(env, 'unset', {
    description: 'Removes environment variables.',
    examples: ['muster app env unset shop API_KEY'],
    exits,
  })
    .argument('<APP>', nameWords)
    .argument('<VARIABLE...>', 'the names of the variables')
    .option('--json', 'print the answer as JSON')
    .action(async (name: string, unset: string[], options: AsData) => {
      const { change } = await import('../change.ts');
      exit(
        await change(context, options, (client) =>
          client.applications.setVariables(name, { set: {}, unset }),
        ),
      );
    });

  declareVerb(env, 'ls', {
    description: 'Lists the names of the environment variables; with --values also their values.',
    examples: ['muster app env ls shop', 'muster app env ls shop --values'],
    exits,
  })
    .argument('<APP>', nameWords)
    .option('--values', 'also show the values, which may be secrets')
    .option('--json', 'print them as JSON')
    .action(async (name: string, options: AsData & { readonly values?: boolean }) => {
      exit(await (await import('./verbs.ts')).appEnvLs(context, name, options));
    });
}

/** Parses a share such as 5%. */
function percent(text: string): number {
  if (/^[1-9]\d?%?$/.test(text)) return Number.parseInt(text, 10);
  throw new InvalidArgumentError('It must be a share from 1% to 99%.');
}

/** Parses one more host name. Host names are not case-sensitive. */
function domains(text: string, before: readonly string[] = []): readonly string[] {
  if (!/^[a-z0-9.-]{1,253}$/i.test(text)) {
    throw new InvalidArgumentError('It must be a host name, as in shop.example.');
  }
  return [...before, text.toLowerCase()];
}
