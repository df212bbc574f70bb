import { awaitedNodes } from '../../roles/model/applied.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Clock, Questions } from '../../roles/model/ports.ts';
import type { ServiceSpec } from '../../roles/model/service.ts';
import type {
  AwaitStep,
  CloneStep,
  CommandStep,
  CopyStep,
  RelayLogStep,
  ServiceStep,
  SqlStep,
  Step,
  VacantStep,
} from '../../roles/model/step.ts';
import { assertNever } from '../../roles/model/text.ts';
import type { View } from '../../roles/model/view.ts';
import type { BackOff } from './back-off.ts';
import { endConnections } from './end-connections.ts';
import { type FileStepParts, writeFile } from './file-step.ts';
import type { ObserveParts } from './observe.ts';
import { tellHaproxy } from './runtime-step.ts';
import type { Gate } from './sql-gate.ts';

export interface ExecuteParts extends ObserveParts, FileStepParts {
  readonly questions: Questions;
  readonly clock: Clock;
  /** Whether another machine answers at an address. */
  readonly answers: (address: string) => Promise<boolean>;
  readonly backOff: BackOff;
  /** Ends processes of applications that have taken the ports of services. */
  readonly freePorts: () => Promise<void>;
  /** Access to this machine's own database. */
  readonly database: Pick<Gate, 'carryOut' | 'isNewest'>;
  /** Switches this machine's endpoints to the databases in use now. */
  readonly switchEndpoints: () => Promise<void>;
  /** Called when a service has started, before its role is checked again: that takes long on a busy machine. */
  readonly onStarted: (service: ServiceSpec) => Promise<void>;
  /** Copies the data of another node's database. */
  readonly clone: (step: CloneStep) => Promise<void>;
  /** Applies the relay log of this machine's database. False if the decision on the primary has changed. */
  readonly applyRelayLog: (step: RelayLogStep) => Promise<boolean>;
  /** Aborts when the agent ends or restarts at another address. Then a running program does not delay it. */
  readonly signal: AbortSignal;
}

/**
 * `recorded`: it is already in the journal. `deferred`: not possible now, and nothing was changed. The sentence says why.
 */
export type Outcome =
  | { readonly done: true; readonly recorded?: true }
  | { readonly done: false; readonly deferred: string };

const done: Outcome = { done: true };
const primaryChanged: Outcome = { done: false, deferred: 'the decision on the primary has changed' };

/** Carries out one step. Throws a MusterError if it cannot. A step that threw may be tried again. */
export async function execute(parts: ExecuteParts, step: Step, view: View): Promise<Outcome> {
  switch (step.kind) {
    case 'packages':
      await parts.packages.install(step.names, (came) => parts.manifest.recordPackages(came));
      return done;
    case 'file':
      await writeFile(parts, step.file);
      return done;
    case 'service':
      return serve(parts, step);
    case 'runtime':
      if (step.epoch === undefined) await tellHaproxy(parts, step);
      else await parts.switchEndpoints();
      return step.epoch === undefined ? done : { done: true, recorded: true };
    case 'await':
      return awaited(step, view);
    case 'vacant':
      return vacant(parts, step);
    case 'end-connections':
      await endConnections(parts, step.addresses);
      return done;
    case 'remove':
      await parts.files.remove(step.path);
      await parts.manifest.forgetFile(step.path);
      return done;
    case 'command':
      return runStep(parts, step);
    case 'copy':
      return copy(parts, step);
    case 'sql':
      return tellDatabase(parts, step);
    case 'clone':
      await parts.clone(step);
      return done;
    case 'relay-log':
      return (await parts.applyRelayLog(step)) ? done : primaryChanged;
    default:
      return assertNever(step);
  }
}

async function serve(parts: ExecuteParts, step: ServiceStep): Promise<Outcome> {
  const { services, manifest } = parts;
  const { service, action } = step;
  if (action === 'enable') await manifest.recordService(service.unit);
  if (await isStartedMeanwhile(parts, step))
    return { done: false, deferred: `${service.label} has started meanwhile, and is checked again` };
  // A repair may not help, and must not interrupt the service again and again.
  if (action === 'start' || (action === 'restart' && step.tells === 'healed')) {
    const waitMs = parts.backOff.waitMs(service.unit);
    if (waitMs > 0)
      return { done: false, deferred: `muster restarts ${service.label} in ${seconds(waitMs)}` };
    parts.backOff.started(service.unit);
  }
  const loads = action === 'start' || action === 'restart' || action === 'reload';
  if (loads) await parts.freePorts();
  await services[action](service);
  if (loads) await manifest.setLoaded(service.unit, step.fingerprint);
  if (action === 'stop' || action === 'kill') await manifest.setLoaded(service.unit, undefined);
  if (action === 'start' || action === 'restart') {
    await untilListening(parts, service);
    await parts.onStarted(service);
  }
  return done;
}

/** memcached opens its port up to a second after its start on a busy machine. */
const listensWithinMs = 3_000;
const portPauseMs = 100;

/** Without this wait, the check after the start would report a failure. If the port stays closed, that check reports it. */
async function untilListening(
  { clock, questions, signal }: ExecuteParts,
  { listensAt }: ServiceSpec,
): Promise<void> {
  if (listensAt === undefined) return;
  const endMs = clock.monotonicMs() + listensWithinMs;
  while (!signal.aborted && clock.monotonicMs() < endMs) {
    if ((await questions.ask({ kind: 'port', ...listensAt, timeoutMs: listensWithinMs })).ok) return;
    await clock.sleep(portPauseMs, signal);
  }
}

/**
 * Whether something else has started the service since it was observed, as systemd does during a boot. It may then have read
 * its former files. A start would do nothing, and the new files would count as loaded.
 */
async function isStartedMeanwhile(
  { services, manifest }: ExecuteParts,
  { action, service, fingerprint }: ServiceStep,
): Promise<boolean> {
  if (action !== 'start' || manifest.entries().loaded[service.unit] === fingerprint) return false;
  const { active } = await services.state(service);
  return active === 'active' || active === 'activating';
}

/** No request is sent. The facts of the other nodes say what they have in force, and a new fact wakes the cycle. */
function awaited(step: AwaitStep, view: View): Outcome {
  const missing = awaitedNodes(step, view);
  if (missing.length === 0) return done;
  const names = missing.map((node) => node.record.name).join(', ');
  return { done: false, deferred: `waits for ${names}: ${step.why}` };
}

async function vacant({ answers }: ExecuteParts, { address, why }: VacantStep): Promise<Outcome> {
  if (!(await answers(address))) return done;
  return { done: false, deferred: `a machine answers at ${address}: ${why}` };
}

/** Every change by muster is in the manifest, so that it can be undone. */
async function copy(
  { files, manifest }: ExecuteParts,
  { from, to, mode, owner }: CopyStep,
): Promise<Outcome> {
  const content = (await files.read(from)) ?? '';
  await manifest.keepFormer(to);
  await files.write(to, content, { mode, owner });
  await manifest.recordWritten(to, content);
  return done;
}

async function tellDatabase({ database }: ExecuteParts, step: SqlStep): Promise<Outcome> {
  if (await database.carryOut(step)) return done;
  return primaryChanged;
}

function seconds(ms: number): string {
  return `${Math.ceil(ms / 1_000)} s`;
}

/** Programs print the cause in their last lines. */
const keptLines = 3;

async function runStep(parts: ExecuteParts, step: CommandStep): Promise<Outcome> {
  try {
    await runProgram(parts, step);
    return done;
  } catch (error) {
    if (step.canWait !== true || !(error instanceof MusterError)) throw error;
    return { done: false, deferred: `${error.message}: ${error.why}` };
  }
}

async function runProgram(
  { commands, signal }: Pick<ExecuteParts, 'commands' | 'signal'>,
  { argv, does, timeoutMs }: CommandStep,
): Promise<void> {
  const { exitCode, stdout, stderr } = await commands.run(argv, { timeoutMs, signal });
  if (exitCode === 0) return;
  if (signal.aborted) {
    throw new MusterError('command-failed', {
      what: `interrupted: ${does}`,
      why: 'the agent ended, or restarted at another address',
      next: 'nothing; the agent checks it again after its start',
    });
  }
  const said = `${stdout}\n${stderr}`.trim().split('\n').slice(-keptLines).join('\n');
  throw new MusterError('command-failed', {
    what: `could not ${does}`,
    why: said === '' ? `${argv[0]} ended with exit code ${String(exitCode)}` : said,
    next: argv.join(' '),
  });
}
