import { type Answers, answersIn, answersQuestion } from '../../roles/balancer/cache-counts.ts';
import { type Traffic, trafficIn, trafficQuestion } from '../../roles/balancer/traffic.ts';
import { counterQuestions, type PoolCounters, poolCountersOf } from '../../roles/cache/counters.ts';
import { countersQuestion, type DatabaseCounters, databaseCountersIn } from '../../roles/db/counters.ts';
import { lagOf, lagQuestion } from '../../roles/db/state.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Files, Questions } from '../../roles/model/ports.ts';
import { selfOf, type View } from '../../roles/model/view.ts';
import { loadPerCore } from '../host/hardware/load.ts';

/** The figures of this machine and its services at one moment. The figures of a role that it does not have are absent. */
export interface Measured {
  readonly loadPerCore: number;
  readonly memory: Capacity | undefined;
  /** The disk with muster's data. */
  readonly disk: Capacity;
  readonly traffic: Traffic | undefined;
  /** How caches answered this balancer, by the ordinal of the cache. */
  readonly cacheAnswers: Answers | undefined;
  readonly pool: PoolCounters | undefined;
  readonly database: DatabaseCounters | undefined;
  readonly isPrimary: boolean;
  /** Absent on the primary. */
  readonly lagSeconds: number | undefined;
}

export interface Capacity {
  readonly sizeBytes: number;
  readonly freeBytes: number;
}

export interface MeasureParts {
  readonly files: Files;
  readonly questions: Questions;
}

/** Reads all figures at the same time. A service that does not answer has none. */
export async function measure({ files, questions }: MeasureParts, view: View): Promise<Measured> {
  const { roles, facts, record } = selfOf(view);
  const isPrimary = view.database?.primary === record.id;
  const read = async <Value>(
    wanted: boolean,
    question: Parameters<Questions['ask']>[0],
    reader: (text: string) => Value | undefined,
  ): Promise<Value | undefined> => {
    const answer = wanted ? await questions.ask(question) : undefined;
    return answer?.ok === true ? reader(answer.text) : undefined;
  };
  const balances = roles.includes('balancer');
  const hasDatabase = roles.includes('db');
  const pools = roles.includes('cache') ? counterQuestions(view).pools : [];
  const [load, meminfo, sizeBytes, freeBytes, traffic, cacheAnswers, pool, database, lag] = await Promise.all(
    [
      loadPerCore(files, facts?.hardware.cores ?? 1),
      files.read('/proc/meminfo'),
      files.sizeBytes(paths.state),
      files.freeBytes(paths.state),
      read(balances, trafficQuestion, trafficIn),
      read(balances, answersQuestion, answersIn),
      Promise.all(pools.map((question) => questions.ask(question))).then(poolCountersOf),
      hasDatabase ? questions.ask(countersQuestion) : undefined,
      hasDatabase && !isPrimary ? questions.ask(lagQuestion) : undefined,
    ],
  );
  return {
    loadPerCore: load,
    memory: memoryIn(meminfo ?? ''),
    disk: { sizeBytes, freeBytes },
    traffic,
    cacheAnswers,
    pool,
    database: database && databaseCountersIn(database),
    isPrimary,
    lagSeconds: lagOf(lag),
  };
}

/** `freeBytes`: what programs can still use, including the page cache of the kernel. */
export function memoryIn(meminfo: string): Capacity | undefined {
  const bytesOf = (name: string): number =>
    Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(meminfo)?.[1]) * 1_024;
  const [sizeBytes, freeBytes] = [bytesOf('MemTotal'), bytesOf('MemAvailable')];
  return Number.isNaN(sizeBytes + freeBytes) ? undefined : { sizeBytes, freeBytes };
}
