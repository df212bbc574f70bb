import { expect, it } from 'vitest';
import type { Health } from '../../../../roles/model/facts.ts';
import { nodeOf } from '../../../support/sketches.ts';
import { health, ids, info, node, running, seenBy, volumeOn } from '../../../support/storage-sketches.ts';

const failing: Health = { state: 'failing', reason: 'the brick on this node does not run' };
const starting: Health = { state: 'starting', reason: 'other copies lack changes' };
const complete: Health = { state: 'ready', reason: 'its copy of the files is complete' };
const waits: Health = { state: 'starting', reason: 'the copy of the files on b3 is failing' };

it.each([
  { when: 'another copy is failing', ordinal: 3, said: failing, is: waits },
  {
    when: 'another copy is starting, so that they do not wait for each other',
    ordinal: 3,
    said: starting,
    is: complete,
  },
  { when: 'its own last report was a failure', ordinal: 1, said: failing, is: complete },
  { when: 'a brick with other files is failing', ordinal: 4, said: failing, is: complete },
  { when: 'a dead node was failing', ordinal: 3, said: failing, verdict: 'dead' as const, is: complete },
])('the health of a copy when $when', ({ ordinal, said, verdict = 'alive' as const, is }) => {
  const all = [1, 2, 3, 4, 5, 6];
  const reporter = nodeOf({ ordinal, roles: ['storage'], verdict, health: { storage: said } });
  const view = seenBy(
    1,
    volumeOn(...all),
    all.map((one) => (one === ordinal ? reporter : node(one))),
  );
  expect(health(view, running(view, { volume: info(ids(...all)) }))).toEqual(is);
});
