import { expect, test } from 'vitest';
import { restartEvents } from '../../../../agent/reconcile/sentences.ts';
import { nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { apache } from '../../../../roles/web/service.ts';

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
])('the restart of a service that $what: $kind', ({ before, now, kind }) => {
  expect(restartEvents('web', [apache], observed(before, 'a'), observed(now, 'b'))).toMatchObject([{ kind }]);
});
