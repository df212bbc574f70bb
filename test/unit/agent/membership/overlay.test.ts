import { describe, expect, it } from 'vitest';
import {
  dialSooner,
  type OverlayPeer,
  type OverlayPlan,
  type OverlayState,
  planOverlay,
  startOverlay,
} from '../../../../agent/membership/overlay.ts';
import { seededRandom } from '../../../support/seeds.ts';

const idOf = (index: number): string =>
  `n${String.fromCharCode(97 + Math.floor(index / 26), 97 + (index % 26)).repeat(6)}`;

function peers(count: number, connected: number, heard = true): OverlayPeer[] {
  return Array.from({ length: count }, (_, index) => ({
    id: idOf(index + 1),
    connected: index < connected,
    dialling: false,
    heard,
  }));
}

function plan(
  all: readonly OverlayPeer[],
  nowMs = 0,
  state: OverlayState = startOverlay(0),
  self = idOf(0),
): OverlayPlan {
  return planOverlay(state, self, all, nowMs, seededRandom(1));
}

/** The last of four dials to a silent node began at 0 ms. */
function afterFourFailures(): OverlayState {
  let state = startOverlay(-30_000);
  for (const nowMs of [-30_000, -20_000, -10_000, 0]) state = plan(peers(1, 0, false), nowMs, state).state;
  return state;
}

describe('the overlay', () => {
  it.each([
    { count: 2, connected: 0, dials: 2 },
    { count: 2, connected: 2, dials: 0 },
    { count: 20, connected: 0, dials: 6 },
    { count: 20, connected: 4, dials: 2 },
    { count: 20, connected: 6, dials: 0 },
  ])('dials $dials of $count others when $connected are connected', ({ count, connected, dials }) => {
    expect(plan(peers(count, connected)).dial).toHaveLength(dials);
  });

  it('lets the node with the smaller id dial first', () => {
    const [low, high] = [idOf(0), idOf(9)];
    const others = [{ id: low, connected: false, dialling: false, heard: true }];
    const first = plan(others, 0, startOverlay(0), high);
    expect(first.dial).toEqual([]);
    expect(plan(others, 1_900, first.state, high).dial).toEqual([]);
    expect(plan(others, 2_000, first.state, high).dial).toEqual([low]);
  });

  it('counts a dial in progress, but not as a connection', () => {
    const [self, low] = [idOf(9), idOf(0)];
    const larger = peers(20, 0, false).slice(9);
    const silent = larger.map(({ id }, index) => ({
      id,
      connected: false,
      dialling: index < 5,
      heard: false,
    }));
    const others = [{ id: low, connected: false, dialling: false, heard: true }, ...silent];
    const first = plan(others, 0, startOverlay(0), self);
    expect(first.dial).toHaveLength(1);
    expect(first.dial).not.toContain(low);
    expect(plan(others, 2_000, first.state, self).dial[0]).toBe(low);
  });

  it('prefers nodes that are heard', () => {
    const silent = peers(20, 0, false).slice(0, 14);
    const heard = peers(20, 0).slice(14);
    expect(new Set(plan([...silent, ...heard]).dial)).toEqual(new Set(heard.map(({ id }) => id)));
  });

  it('waits longer after every failure, and at most about 8 s', () => {
    let state = startOverlay(0);
    const pauses: number[] = [];
    let lastMs = 0;
    for (let nowMs = 0; nowMs < 60_000; nowMs += 125) {
      const step = plan(peers(1, 0, false), nowMs, state);
      state = step.state;
      if (step.dial.length === 0) continue;
      pauses.push(nowMs - lastMs);
      lastMs = nowMs;
    }
    expect(pauses[1]).toBeLessThanOrEqual(1_375);
    expect(Math.max(...pauses)).toBeGreaterThan(5_500);
    expect(Math.max(...pauses)).toBeLessThanOrEqual(10_125);
  });

  it('soon dials a node that is heard again, even after many failures', () => {
    const state = afterFourFailures();
    expect(plan(peers(1, 0, false), 2_000, state).dial).toEqual([]);
    expect(plan(peers(1, 0), 2_000, state).dial).toEqual([idOf(1)]);
  });

  it.each([
    { connectedMs: 125, dials: 0 },
    { connectedMs: 5_000, dials: 0 },
    { connectedMs: 8_000, dials: 2 },
  ])('dials $dials times in 2 s after a connection of $connectedMs ms', ({ connectedMs, dials }) => {
    const { state } = plan(peers(1, 1, false), connectedMs, afterFourFailures());
    const first = plan(peers(1, 0, false), connectedMs + 125, state);
    const second = plan(peers(1, 0, false), connectedMs + 1_500, first.state);
    expect([...first.dial, ...second.dial]).toHaveLength(dials);
  });

  it('forgets the dials to removed nodes', () => {
    const { state } = plan(peers(3, 0));
    const left = peers(1, 0);
    expect([...plan(left, 100, state).state.dials.keys()]).toEqual(left.map(({ id }) => id));
  });

  it('makes extra dials, more often after the start and after the return of a node', () => {
    let state = startOverlay(0);
    const extraDials: number[] = [];
    for (let nowMs = 0; nowMs < 200_000; nowMs += 125) {
      if (nowMs === 150_000) state = dialSooner(state, nowMs);
      const next = plan(peers(20, 6), nowMs, state);
      state = next.state;
      if (next.dial.length > 0) extraDials.push(nowMs);
    }
    const pauses = extraDials.map((atMs, index) => atMs - (extraDials[index - 1] ?? 0));
    const back = extraDials.findIndex((atMs) => atMs >= 150_000);
    expect(pauses[0]).toBe(2_000);
    expect(
      pauses.slice(1, 5).every((pause, index) => pause >= 2 * 2_000 * 2 ** index || pause >= 30_000),
    ).toBe(true);
    expect(Math.max(...pauses)).toBeLessThan(38_000);
    expect(extraDials[back]).toBeLessThanOrEqual(152_000);
    expect(pauses[back + 1]).toBeLessThanOrEqual(5_125);
  });

  it('closes one of its own connections if there are too many', () => {
    expect(plan(peers(20, 10)).close).toEqual([]);
    expect(plan(peers(20, 11)).close).toHaveLength(1);
    expect(plan(peers(20, 11), 0, startOverlay(0), 'nzzzzzzzzzzzz').close).toEqual([]);
  });
});
