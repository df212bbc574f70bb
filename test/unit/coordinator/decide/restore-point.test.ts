import { expect, test } from 'vitest';
import { restorePoint } from '../../../../coordinator/decide/restore-point.ts';

test.each([
  { at: '2026-01-01T10:00:52.570Z', point: '2026-01-01T10:00:53.000Z' },
  { at: '2026-01-01T10:00:52.000Z', point: '2026-01-01T10:00:52.000Z' },
])('a restore that keeps the writes until $at goes to $point', ({ at, point }) => {
  expect(restorePoint(new Date(at)).toISOString()).toBe(point);
});
