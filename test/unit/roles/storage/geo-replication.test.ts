import { expect, it } from 'vitest';
import {
  b1,
  b2,
  b3,
  held,
  info,
  marked,
  node,
  output,
  plan,
  running,
  seenBy,
  volumeOn,
} from '../../../support/storage-sketches.ts';

const gsyncd = '/usr/lib/aarch64-linux-gnu/glusterfs/gsyncd';
const volume = info([b1, b2, b3]);

it.each([
  { when: 'glusterd answers', answers: { volume }, steps: ['gsyncd-diverted', 'gsyncd-renamed'] },
  { when: 'it is already renamed', path: `${gsyncd}.muster-disabled`, answers: { volume }, steps: [] },
  { when: 'glusterd is still starting', answers: { volume: output('Connection failed.', 1) }, steps: [] },
])('the steps for gsyncd when $when', ({ path = gsyncd, answers, steps }) => {
  const view = seenBy(2, volumeOn(1, 2, 3), [node(1, held), node(2, held), node(3, held)]);
  const seen = marked(running(view, answers));
  const files = { ...seen.files, [path]: { sha256: '', mode: 0o755, owner: 'root:root' } };
  expect(plan(view, { ...seen, files }).map(({ id }) => id)).toEqual(steps);
});
