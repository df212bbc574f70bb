import { expect, test } from 'vitest';
import { Restarts } from '../../../../agent/reconcile/restarts.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { apache } from '../../../../roles/web/service.ts';
import { fakeMachine } from '../../../support/machine.ts';

const [runs, starts, waits] = [
  { active: 'active' },
  { active: 'activating' },
  { active: 'activating', ended: 'exit 1' },
] as const;

function observed(state: typeof runs | typeof starts | typeof waits, invocation: string): Observed {
  const service = { unit: apache.unit, installed: true, enabled: true, invocation, ...state };
  return { ...nothingObserved, services: { [apache.unit]: service } };
}

test.each([
  { what: 'ran', before: runs, now: waits, kind: 'healed' },
  { what: 'was last seen at its first start', before: starts, now: waits, kind: 'healed' },
  { what: 'runs after several attempts', before: waits, now: runs, kind: 'healed' },
  { what: 'ends again and again', before: waits, now: waits, kind: 'error' },
])('the restart of a service that $what: $kind', async ({ before, now, kind }) => {
  const restarts = new Restarts('web', (await fakeMachine()).clock);
  expect(restarts.between([apache], observed(before, 'a'), observed(now, 'b'))).toMatchObject([{ kind }]);
});

const recovered = (count: number): string[] => Array.from({ length: count }, () => 'web.service-recovered');
const series = [...recovered(10), 'web.service-keeps-ending'];
const seconds = (count: number, every: number, from = 0): number[] =>
  Array.from({ length: count }, (_, index) => from + (index + 1) * every);

test.each([
  { what: 'ends ten times', endsAt: seconds(10, 1), ids: recovered(10) },
  { what: 'ends every second', endsAt: seconds(1_800, 1), ids: series },
  { what: 'ends every 50 s', endsAt: seconds(36, 50), ids: series },
  { what: 'ends every two minutes', endsAt: seconds(15, 120), ids: recovered(15) },
  { what: 'runs after a series', endsAt: seconds(100, 1), ids: [...series, ...recovered(1)] },
  {
    what: 'has two series',
    endsAt: [...seconds(100, 1), ...seconds(100, 1, 1_700)],
    ids: [...series, ...recovered(1), ...series],
  },
])('the events of half an hour in which a service $what', async ({ endsAt, ids }) => {
  const { clock } = await fakeMachine();
  const restarts = new Restarts('web', clock);
  const seen: string[] = [];
  let before = observed(runs, '0');
  for (const second of seconds(1_800, 1)) {
    await clock.advance(1_000);
    const now = endsAt.includes(second) ? observed(runs, String(second)) : before;
    seen.push(...restarts.between([apache], before, now).map(({ id }) => id));
    before = now;
  }
  expect(seen).toEqual(ids);
});
