import { pick, seededRandom } from '../../support/seeds.ts';

/** Which machine loses power. All but the last are found when their turn comes. */
type Victim = 'the first machine' | 'the database primary' | 'the holder of the address' | 'any machine';

/** One power loss. `any`: the machine for `any machine`, counted from 0. */
export interface Plug {
  readonly victim: Victim;
  readonly any: number;
  /** The time until the power fails, and until it is back after the others have taken over. */
  readonly waitMs: number;
}

const victims: readonly Victim[] = [
  'the first machine',
  'the database primary',
  'the holder of the address',
  'any machine',
];

/** The power losses of a seed. Each kind happens once. */
export function plugsOf(seed: number): readonly Plug[] {
  const random = seededRandom(seed);
  return victims
    .map((victim) => ({ victim, place: random.next() }))
    .sort((one, other) => one.place - other.place)
    .map(({ victim }) => ({
      victim,
      any: pick(random, [0, 1, 2]),
      waitMs: 2_000 + Math.floor(random.next() * 4_000),
    }));
}

/** The longest time without a page, without an order, and without a visit of a session, in milliseconds. */
export interface Pauses {
  readonly pages: number;
  readonly orders: number;
  readonly sessions: number;
}

export const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

export const pausesText = ({ pages, orders, sessions }: Pauses): string =>
  `pages ${seconds(pages)}, orders ${seconds(orders)}, sessions ${seconds(sessions)}`;

/** What the demo has counted. */
export interface Totals {
  readonly acknowledged: number;
  readonly lost: number;
  readonly lostSessions: number;
  readonly pauses: readonly Pauses[];
}

/** The last lines of the demo. */
export function ledgerLines({ acknowledged, lost, lostSessions, pauses }: Totals): readonly string[] {
  const worst = (kind: keyof Pauses): number => Math.max(...pauses.map((one) => one[kind]));
  return [
    `Orders and uploads acknowledged: ${acknowledged}`,
    `Orders and uploads found:        ${acknowledged - lost}`,
    `Sessions lost by a power loss:   ${lostSessions}`,
    `Longest pause:                   ${pausesText({ pages: worst('pages'), orders: worst('orders'), sessions: worst('sessions') })}`,
  ];
}
