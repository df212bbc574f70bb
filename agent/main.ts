import type { Client } from '../coordinator/cli/client.ts';
import type { Context, LocalVerbs } from '../coordinator/cli/context.ts';
import { exitCodes } from '../coordinator/cli/exit-codes.ts';
import { listenForInterrupt } from '../coordinator/cli/interrupt.ts';
import { placeOf } from '../coordinator/cli/program-files.ts';
import { renderError } from '../coordinator/cli/render/error.ts';
import { run } from '../coordinator/cli/run.ts';
import { createOperator, outputTo } from '../coordinator/cli/terminal.ts';
import { MusterError } from '../roles/model/errors.ts';

/** The entry point of the program. Each command loads the modules that it needs, so that `--help` answers at once. */
const place = placeOf(import.meta.dirname);
const interrupt = listenForInterrupt(() => process.exit(exitCodes.interrupted.code));
const err = outputTo(process.stderr);

const context: Context = {
  version: () => place.version(),
  out: outputTo(process.stdout),
  err,
  connect,
  operator: createOperator(place, interrupt),
  signal: interrupt.signal,
  now: () => new Date(),
};

const local: LocalVerbs = {
  agent: async (options) => {
    // The agent handles the same signals itself and ends its parts in order. It also continues when the reader of its
    // log ends.
    interrupt.release();
    ignoreClosedOutput();
    const { runAgent } = await import('./run.ts');
    // If a file of the payload is missing, the agent still runs, because the services need it.
    const version = await place.version().catch(() => 'unknown');
    const docs = await place.docs().catch(() => import.meta.dirname);
    await runAgent({ ...options, version, docs });
  },
  dashboard: async ({ readOnly }) => {
    const { readPage } = await import('../coordinator/cli/dashboard/read-page.ts');
    const { serveDashboard } = await import('../coordinator/dashboard/serve.ts');
    const files = await readPage(await place.page());
    // The operator looks at the page, and sees no question at this terminal.
    const operator = { ...context.operator, canAnswer: false };
    await serveDashboard(context, {
      files,
      readOnly,
      run: (words, output) => run(words, { ...context, operator, out: output, err: output }, local),
    });
  },
  init: async (options) => (await import('./install/init.ts')).runInit(options),
  join: async (options) => (await import('./install/join.ts')).runJoin(options),
  recover: async (options) => (await import('./install/recover.ts')).runRecover(options),
  restore: async (options) =>
    (await import('./install/restore.ts')).runRestore({ ...options, environment: process.env }),
  uninstall: async (options) => (await import('./install/uninstall.ts')).runUninstall(options),
  upgradeTask: async (task, from) => {
    const { runTask } = await import('./upgrade/run-task.ts');
    await runTask({ task, from, version: await place.version() });
  },
};

async function connect(how?: { readonly uninterrupted: true }): Promise<Client> {
  const { socketPath } = await import('../coordinator/protocol/cluster.ts');
  const { createClient } = await import('../coordinator/cli/client.ts');
  const { awaitAgent } = await import('./host/await-agent.ts');
  await awaitAgent(socketPath);
  return createClient({
    socketPath,
    signal: how === undefined ? interrupt.signal : new AbortController().signal,
  });
}

/** If the reader of the output ends early (`muster events | head`), this is not an error. */
function endQuietly(error: NodeJS.ErrnoException): void {
  if (error.code === 'EPIPE') process.exit(exitCodes.ok.code);
  const refused = new MusterError('file-refused', {
    what: `the output could not be written: ${error.message}`,
    why: 'the file or device does not accept more data',
    next: 'df -h',
    cause: error,
  });
  err.write(renderError(refused, err, false));
  process.exit(exitCodes.failure.code);
}

function ignoreClosedOutput(): void {
  for (const stream of [process.stdout, process.stderr]) {
    stream.off('error', endQuietly).on('error', () => undefined);
  }
}

process.stdout.on('error', endQuietly);
process.stderr.on('error', endQuietly);
process.exitCode = await run(process.argv.slice(2), context, local);
// The program ends even if a connection or a timer is still open.
process.stdout.write('', () => process.exit());
