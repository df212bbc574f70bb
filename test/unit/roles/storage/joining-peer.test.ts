import { expect, it } from 'vitest';
import {
  absent,
  b1,
  b2,
  b3,
  held,
  info,
  marked,
  node,
  output,
  plan,
  pool,
  running,
  seenBy,
  volumeOn,
} from '../../../support/storage-sketches.ts';

const whole = { ...held, backlog: 'none' };
const complete = [node(1, whole), node(2, whole), node(3, whole)];

it.each([
  { change: 'volume-created', view: seenBy(1, volumeOn(1)), volume: absent },
  { change: 'copy-added', view: seenBy(1, volumeOn(1, 2, 3)), volume: info([b1]) },
  {
    change: 'heal-by-name-enabled',
    view: seenBy(1, volumeOn(1, 2, 3), complete),
    volume: info([b1, b2, b3]),
  },
])('$change waits while a server is joining the pool', ({ change, view, volume }) => {
  const stepsWith = (joining: string): string[] =>
    plan(view, marked(running(view, { volume, joining: output(joining) }))).map(({ id }) => id);
  expect(stepsWith('state=4\n')).toEqual([]);
  expect(stepsWith('')).toContain(change);
});

it('a former server leaves the pool before the volume changes, and a new one joins afterwards', () => {
  const view = seenBy(1, volumeOn(1), [node(1), node(2)]);
  const steps = plan(view, running(view, { volume: absent, pool: pool(b3) })).map(({ id }) => id);
  expect(steps).toEqual(['peer-removed', 'volume-created', 'volume-tuned', 'volume-started', 'peer-added']);
});
