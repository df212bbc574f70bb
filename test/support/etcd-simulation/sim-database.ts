import { LocalServer } from '../../../agent/database/local-server.ts';
import { Gate } from '../../../agent/reconcile/sql-gate.ts';
import {
  type FenceJudgement,
  fenceDetails,
  fenceOf,
  judgeFence,
  notFenced,
} from '../../../roles/db/fence.ts';
import { isDiverged, isHopeless } from '../../../roles/db/follow.ts';
import { details } from '../../../roles/db/health.ts';
import { primaryOn, stoppedAt } from '../../../roles/db/missing-writes.ts';
import { isReplaced } from '../../../roles/db/replaced.ts';
import { originPath } from '../../../roles/db/service.ts';
import { DbSettings } from '../../../roles/db/settings.ts';
import { sqlStep } from '../../../roles/db/sql-step.ts';
import { stateOf, stateQuestions } from '../../../roles/db/state.ts';
import { databaseTaskOf } from '../../../roles/db/task.ts';
import type { Details } from '../../../roles/model/facts.ts';
import type { NodeId } from '../../../roles/model/node.ts';
import type { Observed } from '../../../roles/model/observed.ts';
import type { Clock } from '../../../roles/model/ports.ts';
import type { View } from '../../../roles/model/view.ts';
import { FakeFiles } from '../fake-files.ts';
import { inertServer, observedOf, type SketchedServer, serverAfter } from '../sketched-database.ts';

/** A transaction of a client. */
export interface Write {
  /** As in `0-4097-12`: the server that wrote it, and its number in the sequence. */
  readonly gtid: string;
  /** Different for each transaction, also if two servers give the same number. */
  readonly id: number;
}

/** What a client was told. */
export interface DoneWrite extends Write {
  readonly server: NodeId;
  /** The epoch in which the server was opened. */
  readonly openedIn: number;
  /** Whether the server waited for a replica, so that the write must never be lost. */
  readonly waited: boolean;
}

/** As in roles/db/server-id.ts. */
const ordinalsPerTerm = 4_096;

/** A server whose client waits gets at most this many more clients. */
const mostWaiting = 3;

/**
 * The database server of one machine. The steps that muster plans are executed on it. It applies what it receives at
 * once.
 */
export class SimDatabase {
  readonly #self: NodeId;
  readonly #onDone: (done: DoneWrite) => void;
  #server: SketchedServer = inertServer;
  #writes: readonly Write[] = [];
  /** The writes whose clients wait for an acknowledgement. */
  #waiting: readonly Write[] = [];
  readonly #files = new FakeFiles();
  /** A new copy has no binary log until it receives writes. */
  #isNewCopy = false;
  #acknowledged = 0;
  #judged: FenceJudgement = notFenced;
  #openings = 0;
  #openedIn = 0;
  runs = false;
  /** The epoch of the decision that it last obeyed. */
  epoch = 0;

  /** `onDone`: called when a client is told that its write is done. */
  constructor(self: NodeId, onDone: (done: DoneWrite) => void) {
    this.#self = self;
    this.#onDone = onDone;
  }

  /** The cluster and the position of the data. Undefined before there are any. */
  get #origin(): string | undefined {
    return this.#files.text(originPath);
  }

  get readOnly(): boolean {
    return !this.runs || this.#server.readOnly;
  }

  get writes(): readonly Write[] {
    return this.#writes;
  }

  /** The node that it follows now. */
  get follows(): string | undefined {
    return this.runs && this.#server.receives !== 'No' ? this.#server.host : undefined;
  }

  /** The machine loses power, or the server is killed. Clients get no answer. */
  halt(): void {
    this.runs = false;
  }

  /** One round of the fence. Returns the words for the facts. */
  fence(view: View): Details {
    const commits = { waiting: this.#waiting.length, acknowledged: this.#acknowledged };
    this.#judged = judgeFence(this.#judged, this.readOnly ? undefined : commits, view.confirmed === true);
    return fenceDetails(this.#judged);
  }

  /** One cycle of the role. `donor`: the server of the primary, if it answers. */
  work(view: View, donor: SimDatabase | undefined): void {
    const task = databaseTaskOf(view);
    if (task.kind === 'wait') return;
    if (this.runs && isReplaced(view, this.#state())) this.halt();
    const fence = fenceOf(view);
    if (!this.runs && (fence === undefined ? view.confirmed !== true : fence === 'killed')) return;
    if (task.kind === 'primary' && this.#origin === undefined)
      this.#files.put(originPath, `${view.cluster.id}\n`);
    const isUseless = this.runs && this.#isUseless(view);
    if (task.kind === 'replica' && donor?.readOnly === false && (this.#origin === undefined || isUseless))
      this.#clone(view, donor);
    if (!this.runs && this.#origin !== undefined)
      this.#start(task.kind === 'primary' || task.kind === 'close');
  }

  /** The access of the agent, which plans and carries out the steps. */
  localServer(view: () => View | undefined, refresh: () => Promise<void>, clock: Clock): LocalServer {
    const gate = new Gate({
      clock,
      epoch: () => view()?.database?.epoch ?? 0,
      sql: {
        run: async (statements) => {
          this.epoch = view()?.database?.epoch ?? 0;
          this.#execute(statements);
          return [];
        },
      },
    });
    return new LocalServer({
      files: this.#files,
      gate,
      questions: {
        ask: async (question) => {
          if (!this.runs) return { ok: false, error: 'the server does not run' };
          const { answers } = this.observed();
          if (question === stateQuestions.state) return answers['state'] ?? { ok: false, error: '' };
          if (question === stateQuestions.source) return answers['source'] ?? { ok: false, error: '' };
          return { ok: true, status: 200, text: '[{"lag": "0"}]' };
        },
      },
      source: { refresh },
      view,
      switchEndpoints: async () => undefined,
      wake: () => undefined,
    });
  }

  observed(): Observed {
    const last = this.#writes.at(-1)?.gtid ?? '';
    // Only a server whose relay log was not applied yet reports no received position.
    const received = last === '' ? '0-0-0' : last;
    const binlog = this.#isNewCopy ? '' : last;
    const server = { ...this.#server, binlog, received, history: historyOf(this.#writes) };
    const observed = observedOf(server);
    return { ...observed, texts: { [originPath]: this.#origin ?? '' } };
  }

  details(view: View): Details {
    if (!this.runs) return { serves: 'nothing' };
    return details({ view, settings: DbSettings.parse({}), observed: this.observed() });
  }

  /** A client writes. */
  write(id: number): void {
    if (this.readOnly || this.#waiting.length > mostWaiting) return;
    const number = Number(this.#writes.at(-1)?.gtid.split('-')[2] ?? 0) + 1;
    const write = { id, gtid: `0-${this.#server.serverId}-${number}` };
    this.#writes = [...this.#writes, write];
    this.#isNewCopy = false;
    if (this.#server.acknowledged) this.#waiting = [...this.#waiting, write];
    else this.#tell([write]);
  }

  /** Sends the writes to the servers that follow this one. */
  send(followers: readonly SimDatabase[]): void {
    const connected = followers.filter((one) => one.#receive(this));
    const ackers = connected.filter((one) => one.#server.connectedAsAcker);
    this.#server = {
      ...this.#server,
      listeners: ackers.length,
      followers: connected.map((one) => one.#self),
    };
    if (ackers.length > 0) this.#answer();
  }

  /** The source does not answer. */
  disconnect(): void {
    if (this.#server.receives === 'Yes') this.#server = { ...this.#server, receives: 'Connecting' };
  }

  #receive(source: SimDatabase): boolean {
    if (!source.#server.accounts.includes(this.#self)) {
      this.disconnect();
      return false;
    }
    const common = source.#writes.slice(0, this.#writes.length);
    if (this.#writes.some(({ id }, at) => common[at]?.id !== id)) {
      this.#server = { ...this.#server, receives: 'No', errno: 1236 };
      return false;
    }
    if (this.#server.receives === 'Connecting')
      this.#server = { ...this.#server, receives: 'Yes', connectedAsAcker: this.#server.acknowledges };
    this.#writes = source.#writes;
    this.#isNewCopy = false;
    const { accounts, tables } = source.#server;
    this.#server = { ...this.#server, accounts, tables, applied: this.#writes.at(-1)?.gtid ?? '' };
    return true;
  }

  /** All clients that wait are told that their writes are done. */
  #answer(): void {
    this.#acknowledged += this.#waiting.length;
    this.#tell(this.#waiting);
    this.#waiting = [];
  }

  #tell(writes: readonly Write[]): void {
    const [server, openedIn, waited] = [this.#self, this.#openedIn, this.#server.acknowledged];
    for (const write of writes) this.#onDone({ ...write, server, openedIn, waited });
  }

  #execute(statements: readonly string[]): void {
    for (const statement of statements) {
      // This statement waits for commits, and they wait for an acknowledgement.
      if (statement === 'FLUSH TABLES WITH READ LOCK' && this.#waiting.length > 0)
        throw new Error('timed out');
      // This server has already applied all that it has received, so a wait brings nothing more.
      if (statement.startsWith('SELECT MASTER_GTID_WAIT')) continue;
      // MariaDB tells the clients that their writes are done.
      if (/rpl_semi_sync_master_enabled = 0|DO KILL/.test(statement)) this.#answer();
      this.#server = serverAfter(this.#server, sqlStep(0)('', '', [statement], ''));
      if (statement !== 'SET GLOBAL read_only = 0') continue;
      this.#openings += 1;
      this.#openedIn = this.epoch;
      const serverId = this.#server.serverId + ordinalsPerTerm * this.#openings;
      this.#server = { ...this.#server, serverId };
    }
  }

  /** After a crash, only a primary keeps the writes that no client was told about. */
  #start(asPrimary: boolean): void {
    if (!asPrimary) this.#writes = this.#writes.filter((write) => !this.#waiting.includes(write));
    this.#waiting = [];
    const { host, accounts, tables, serverId } = this.#server;
    const kept = { accounts, tables, serverId, ...(host === undefined ? {} : { host }) };
    this.#server = { ...inertServer, ...kept, applied: this.#writes.at(-1)?.gtid ?? '' };
    this.runs = true;
  }

  #clone(view: View, donor: SimDatabase): void {
    this.#writes = donor.#writes;
    this.#isNewCopy = true;
    this.#waiting = [];
    const { accounts, tables } = donor.#server;
    this.#server = { ...inertServer, accounts, tables };
    this.#files.put(originPath, `${view.cluster.id}\n${this.#writes.at(-1)?.gtid ?? ''}\n`);
    this.#start(false);
  }

  #isUseless(view: View): boolean {
    const state = this.#state();
    // The real server saves these writes first.
    if (view.database !== undefined && isDiverged(view.database, state)) return true;
    if (primaryOn(view, stoppedAt(state)) === 'lacks') return true;
    return state.source !== undefined && isHopeless(state) && primaryOn(view, stoppedAt(state)) === 'holds';
  }

  #state(): NonNullable<ReturnType<typeof stateOf>> {
    const state = stateOf(this.observed());
    if (state === undefined) throw new Error('a simulated server has a state');
    return state;
  }
}

/** The last transaction of each server. */
function historyOf(writes: readonly Write[]): string {
  const known = histories.get(writes);
  if (known !== undefined) return known;
  const last = Object.fromEntries(writes.map(({ gtid }) => [gtid.split('-')[1], gtid]));
  const history = Object.values(last).join(',');
  histories.set(writes, history);
  return history;
}

/** Each cycle of each server asks for the history several times. */
const histories = new WeakMap<readonly Write[], string>();
