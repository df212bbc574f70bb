import { setMaxListeners } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { listen } from '../../../roles/model/listen.ts';
import { sessionsPath } from '../../../roles/web/sessions.ts';
import { eventually } from './eventually.ts';
import { type HostedPage, hostedPage } from './hosted-page.ts';
import type { LabMachine } from './machine.ts';
import { sampleHost } from './sample.ts';
import { vip } from './visitors.ts';

/** More new visitors at a time would wait for a free PHP worker. */
const opensAtOnce = 20;

/** The pause between two visits of one visitor. */
const betweenVisitsMs = 500;

/** A session lock stays after its machine has failed, for up to 60 s (the web server's time limit for a request). */
const visitDeadlineMs = 90_000;

/** A page that counts the visits of a session. */
export interface Place {
  readonly address: string;
  readonly host: string;
  readonly path: string;
}

const samplePlace: Place = { address: vip, host: sampleHost, path: '/visits' };

/** A visitor who comes again and again with the same cookie. By default, to the sample application. */
export class Session {
  readonly #place: Place;
  #cookie = '';
  #slowestMs = 0;
  #visits = 0;
  #lost = 0;

  constructor(place = samplePlace) {
    this.#place = place;
  }

  /** Returns the longest time until an answer since the last call, also of failed requests. */
  takeSlowestMs(): number {
    const slowestMs = this.#slowestMs;
    this.#slowestMs = 0;
    return slowestMs;
  }

  /** The number of visits that the session has counted. */
  get visits(): number {
    return this.#visits;
  }

  /** How often the session lost its earlier visits. */
  get lost(): number {
    return this.#lost;
  }

  /** Visits once more. Repeats a failed request, as people do. The application may have counted the failed one. */
  async visit(): Promise<void> {
    const { headers, text } = await eventually('a visit is counted', () => this.#ask(), {
      deadlineMs: visitDeadlineMs,
    });
    this.#cookie = headers['set-cookie']?.[0]?.split(';')[0] ?? this.#cookie;
    const visits = Number(text);
    if (visits <= this.#visits) {
      this.#lost += 1;
      process.stderr.write(`      a session had counted ${this.#visits} visits, and now says ${visits}\n`);
    }
    this.#visits = visits;
  }

  async #ask(): Promise<HostedPage> {
    const { address, host, path } = this.#place;
    const begunMs = performance.now();
    try {
      const page = await hostedPage(address, host, path, this.#cookie === '' ? {} : { cookie: this.#cookie });
      if (page.status !== 200) throw new Error(`${page.status} ${page.text.trim()}`);
      return page;
    } finally {
      this.#slowestMs = Math.max(this.#slowestMs, performance.now() - begunMs);
    }
  }
}

/** Opens this many sessions. */
export async function openSessions(count: number, place?: Place): Promise<readonly Session[]> {
  const opened: Session[] = [];
  while (opened.length < count) {
    const next = Array.from(
      { length: Math.min(opensAtOnce, count - opened.length) },
      () => new Session(place),
    );
    await Promise.all(next.map((session) => session.visit()));
    opened.push(...next);
  }
  return opened;
}

/** The names under which a cache stores the sessions of the first application. */
async function namesOn(cache: LabMachine): Promise<readonly string[]> {
  const list =
    'exec 3<>"/dev/tcp/$0/$1" && printf "lru_crawler metadump hash\\r\\n" >&3 && sed -E "/^(END|BUSY)/q" <&3';
  const { stdout } = await cache.exec(['bash', '-c', list, cache.address, String(listen.sessions)]);
  return [...stdout.matchAll(/^key=([0-9a-f]{64}) /gm)].map(([, name = '']) => name);
}

/** Waits until each of this many sessions of the first application is on two of these caches. */
export async function waitForCopies(
  caches: readonly LabMachine[],
  sessions: number,
  deadlineMs: number,
): Promise<void> {
  await eventually(
    `${String(sessions)} sessions have two copies`,
    async () => {
      const names = (await Promise.all(caches.map(namesOn))).flat();
      const copies = [...Map.groupBy(names, (name) => name).values()].map(({ length }) => length);
      const complete = copies.filter((count) => count === 2).length;
      if (complete < sessions || complete < copies.length)
        throw new Error(`${String(complete)} of ${String(copies.length)} sessions have two copies`);
      return true;
    },
    { deadlineMs, everyMs: 1_000 },
  );
}

/** Waits until every web server uses this many caches for sessions. */
export async function waitForPool(
  webs: readonly LabMachine[],
  caches: number,
  deadlineMs: number,
): Promise<void> {
  await eventually(
    `every web server uses ${caches} caches for sessions`,
    async () => {
      const texts = await Promise.all(webs.map((web) => web.readFile(sessionsPath)));
      return texts.every((text) => text.split(`:${listen.pool}`).length === caches + 1);
    },
    { deadlineMs },
  );
}

/** Visitors who keep coming. */
export interface Visits {
  /** Waits until every visitor has come again. */
  again(deadlineMs: number): Promise<void>;
  /** Ends the visits after those that are open. Throws if a visitor has given up. */
  stop(): Promise<void>;
}

/**
 * Lets each visitor come again and again, independently of the others. `pauseMs`: the time between two visits of one
 * visitor.
 */
export function keepVisiting(sessions: readonly Session[], pauseMs = betweenVisitsMs): Visits {
  const ended = new AbortController();
  setMaxListeners(sessions.length, ended.signal);
  // All are awaited, also after a failure: a visitor who is left over would use the same session as the next test.
  const visiting = Promise.allSettled(
    sessions.map(async (session, index) => {
      // Otherwise all visitors would come at the same moment.
      await pause((pauseMs * index) / sessions.length);
      while (!ended.signal.aborted) {
        await session.visit();
        await pause(pauseMs, undefined, { signal: ended.signal }).catch(() => undefined);
      }
    }),
  );
  return {
    again: async (deadlineMs) => {
      const before = sessions.map((session) => session.visits);
      await eventually(
        'every visitor has come again',
        async () => sessions.every((session, at) => session.visits > (before[at] ?? 0)),
        { deadlineMs },
      );
    },
    stop: async () => {
      ended.abort();
      for (const visitor of await visiting) if (visitor.status === 'rejected') throw visitor.reason;
    },
  };
}
