import { schemaVersion } from '../../coordinator/protocol/cluster.ts';
import type { ServerHistory, ServerReport } from '../../coordinator/protocol/databases.ts';
import type { DecisionSource } from '../../coordinator/store/source.ts';
import { ownOrigin } from '../../roles/db/files.ts';
import { details } from '../../roles/db/health.ts';
import { fullHistory } from '../../roles/db/missing-writes.ts';
import { serverSteps } from '../../roles/db/plan.ts';
import { hasUnreadRelayLog } from '../../roles/db/relay-log.ts';
import { originPath } from '../../roles/db/service.ts';
import { DbSettings } from '../../roles/db/settings.ts';
import { lagOf, lagQuestion, type ServerState, stateOf, stateQuestions } from '../../roles/db/state.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { nothingObserved, type Observed } from '../../roles/model/observed.ts';
import type { Files, Questions } from '../../roles/model/ports.ts';
import type { View } from '../../roles/model/view.ts';
import type { Gate } from '../reconcile/sql-gate.ts';

export interface LocalServerParts {
  readonly files: Files;
  readonly questions: Questions;
  readonly gate: Pick<Gate, 'carryOut'>;
  readonly source: Pick<DecisionSource, 'refresh'>;
  readonly view: () => View | undefined;
  /** Switches the endpoints of this machine to the present decision. */
  readonly switchEndpoints: () => Promise<void>;
  /** Wakes the cycles of this node, so that its facts show what has changed. */
  readonly wake: () => void;
}

/** A turn needs two rounds. If it needs more than this, something is wrong, and the next request shows the error. */
const mostRounds = 5;

/**
 * Fast access to this node's server, beside its cycle. It uses the same plan, but does not check packages, files and
 * services. A move of the primary uses it, because users wait.
 */
export class LocalServer {
  readonly #parts: LocalServerParts;

  constructor(parts: LocalServerParts) {
    this.#parts = parts;
  }

  /** The state of the server. Nothing is changed. */
  async look(): Promise<ServerReport> {
    const view = this.#view();
    return reportOf(view, await this.#observe(true));
  }

  /** The last transaction that the server has from each server. Throws `not-serving` if it does not answer. */
  async history(): Promise<ServerHistory> {
    const observed = await this.#observe(false);
    const state = stateOf(observed);
    if (state !== undefined)
      return { schemaVersion, history: fullHistory(state, ownOrigin(this.#view(), observed)?.at) };
    throw new MusterError('not-serving', {
      what: 'the database server of this node does not answer',
      why: 'it is starting, or has failed',
      next: 'muster db status',
    });
  }

  /** Carries out the decision of this epoch, or a later one. */
  async turn(epoch: number): Promise<ServerReport> {
    if ((this.#view().database?.epoch ?? 0) < epoch) await this.#parts.source.refresh();
    const view = this.#view();
    // During a move, new connections wait. They must not reach a server that is being closed.
    if (view.database?.move !== undefined) await this.#parts.switchEndpoints();
    const settings = DbSettings.parse(view.settings['db'] ?? {});
    let observed = await this.#observe(false);
    for (let round = 0; round < mostRounds; round += 1) {
      const steps = serverSteps(view, settings, observed);
      if (steps.length === 0) break;
      for (const step of steps) if (!(await this.#parts.gate.carryOut(step))) break;
      observed = await this.#observe(false);
    }
    // During a move, the cycles would only delay it.
    if (view.database?.move === undefined) this.#parts.wake();
    return reportOf(view, observed);
  }

  /**
   * Gives a server that has just started its task: users wait for a primary. If this fails, the cycle tries it again and
   * reports the error.
   */
  async started(): Promise<void> {
    await this.turn(0).catch(() => undefined);
  }

  #view(): View {
    const view = this.#parts.view();
    if (view !== undefined) return view;
    throw new MusterError('store-unreachable', {
      what: 'this node does not have the decisions of the cluster yet',
      why: 'its agent has just started',
      next: 'run the same command again in a few seconds',
    });
  }

  async #observe(withLag: boolean): Promise<Observed> {
    const { files, questions } = this.#parts;
    const asked = withLag ? { ...stateQuestions, lag: lagQuestion } : stateQuestions;
    const answers = await Promise.all(
      Object.entries(asked).map(async ([key, question]) => [key, await questions.ask(question)] as const),
    );
    const origin = await files.read(originPath);
    return {
      ...nothingObserved,
      texts: origin === undefined ? {} : { [originPath]: origin },
      answers: Object.fromEntries(answers),
    };
  }
}

function reportOf(view: View, observed: Observed): ServerReport {
  const state = stateOf(observed);
  const answer = observed.answers['state'];
  if (state === undefined) {
    const why = answer?.ok === false ? answer.error : 'it does not report its state';
    return { schemaVersion, node: view.self, serves: 'silent', why };
  }
  if (hasUnreadRelayLog(state)) {
    const why = 'it has restarted, and has not yet applied what it had received';
    return { schemaVersion, node: view.self, serves: 'silent', why };
  }
  const settings = DbSettings.parse(view.settings['db'] ?? {});
  const { source } = state;
  const lag = state.readOnly ? lagOf(observed.answers['lag']) : undefined;
  return {
    schemaVersion,
    node: view.self,
    serves: details({ view, settings, observed })['serves'] ?? 'nothing',
    ...(source === undefined || source.trouble === '' ? {} : { why: source.trouble }),
    readOnly: state.readOnly,
    position: state.current,
    ...(source === undefined ? {} : { received: source.received, receives: source.receives === 'Yes' }),
    ...(hasStopped(view, state) ? { stopped: true } : {}),
    ...(lag === undefined ? {} : { lagSeconds: lag }),
  };
}

/**
 * Whether the data that this replica reports are all that it has. After a restart, one that acknowledged writes first has
 * to apply what it had received. Only then does it acknowledge again.
 */
function hasStopped({ self, database }: View, { acknowledges, source }: ServerState): boolean {
  const isSure = acknowledges || database?.ackers?.includes(self) !== true;
  return database?.move?.automatic === true && isSure && source?.receives === 'No';
}
