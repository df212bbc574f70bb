import { expect, it } from 'vitest';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import { applySteps } from '../../../support/apply-steps.ts';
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
const view = seenBy(2, volumeOn(1, 2, 3), [node(1, held), node(2, held), node(3, held)]);
const program = { sha256: '', mode: 0o755, owner: 'root:root' };

it.each([
  { when: 'glusterd answers', answers: { volume }, steps: ['gsyncd-diverted', 'gsyncd-renamed'] },
  { when: 'it is already renamed', path: `${gsyncd}.muster-disabled`, answers: { volume }, steps: [] },
  { when: 'glusterd is still starting', answers: { volume: output('Connection failed.', 1) }, steps: [] },
])('the steps for gsyncd when $when', ({ path = gsyncd, answers, steps }) => {
  const seen = marked(running(view, answers));
  const files = { ...seen.files, [path]: program };
  expect(plan(view, { ...seen, files }).map(({ id }) => id)).toEqual(steps);
});

it('renames gsyncd between the installation and the first start of glusterd', () => {
  const install = plan(view, nothingObserved);
  expect(install.map(({ id }) => id)).toEqual(['packages-installed']);
  const installed = { ...applySteps(nothingObserved, install), files: { [gsyncd]: program } };
  const steps = plan(view, installed).filter(({ kind }) => kind !== 'file');
  expect(steps.map(({ id, task }) => ({ id, blocksStart: task === undefined })).slice(0, 2)).toEqual([
    { id: 'gsyncd-diverted', blocksStart: false },
    { id: 'gsyncd-renamed', blocksStart: false },
  ]);
  expect(steps.map(({ id }) => id)).toContain('service-started');
});
