import type { Details, Health } from '../../roles/model/facts.ts';
import { type Answer, nothingObserved, type Observed } from '../../roles/model/observed.ts';
import type { Step } from '../../roles/model/step.ts';
import { brickOf, type StorageView } from '../../roles/model/storage.ts';
import type { NodeView, View } from '../../roles/model/view.ts';
import { storage } from '../../roles/storage/index.ts';
import { searchedPath } from '../../roles/storage/observed.ts';
import { StorageSettings } from '../../roles/storage/settings.ts';
import { rowOf, volumeOptions } from '../../roles/storage/volume.ts';
import { applySteps } from './apply-steps.ts';
import { nodeOf, recordOf, viewOf } from './sketches.ts';

export const settings = StorageSettings.parse({});
export const ids = (...ordinals: readonly number[]): string[] =>
  ordinals.map((ordinal) => recordOf(ordinal).id);
export const [b1 = '', b2 = '', b3 = ''] = ids(1, 2, 3);
const base = { keeper: b1, since: '2026-01-01T00:00:00.000Z', epoch: 9 };
export const local: StorageView = { ...base, driver: 'local', bricks: [] };
export const volumeOn = (...bricks: readonly number[]): StorageView => ({
  ...base,
  driver: 'gluster',
  bricks: ids(...bricks),
});

export function node(
  ordinal: number,
  storageDetails: Details = { glusterd: 'runs', part: 'free', epoch: '9' },
  web = 'gluster',
): NodeView {
  const made = nodeOf({ ordinal, roles: ['web', 'storage'] });
  const details = { storage: storageDetails, web: { shared: web } };
  return made.facts === undefined ? made : { ...made, facts: { ...made.facts, details } };
}

export const seenBy = (
  self: number,
  decision: StorageView | undefined,
  nodes = [node(1), node(2), node(3)],
): View => ({
  ...viewOf({ ordinal: 1 }),
  self: recordOf(self).id,
  nodes,
  ...(decision === undefined ? {} : { storage: decision }),
});

export const output = (text: string, status = 0): Answer => ({ ok: true, status, text });
export const content = { absent: output('', 1), empty: output(''), some: output('x') };
export const absent = output('Volume muster does not exist\n', 1);
export const options = Object.entries(volumeOptions).map(([key, value]) => `${key}: ${value}`);
/** The output of `gluster volume info muster` of GlusterFS 10.3. */
export const info = (bricks: readonly string[], state = 'Started', tuned = options): Answer =>
  output(
    [
      'Volume Name: muster',
      `Status: ${state}`,
      'Bricks:',
      ...bricks.map((id, at) => `Brick${at + 1}: ${brickOf(id)}`),
      'Options Reconfigured:',
      ...tuned,
      'nfs.disable: on',
      '',
    ].join('\n'),
  );
export const pool = (...peers: readonly string[]): Answer =>
  output(
    [
      'UUID\t\tHostname\tState',
      ...peers.map((id) => `u-u\t${id}.muster\tConnected`),
      'u-u\tlocalhost\tConnected',
      '',
    ].join('\n'),
  );

export const plan = (view: View, observed: Observed): readonly Step[] =>
  storage.plan({ view, settings, observed });
export const health = (view: View, observed: Observed): Health =>
  storage.health({ view, settings, observed });

/** glusterd is running and gives these answers. */
export function running(view: View, answers: Readonly<Record<string, Answer>>): Observed {
  const installed = applySteps(nothingObserved, plan(view, nothingObserved));
  const set = applySteps(installed, plan(view, installed));
  return {
    ...set,
    files: { ...set.files, [searchedPath]: { sha256: '', mode: 0o644, owner: 'root:root' } },
    answers: {
      content: content.empty,
      pool: pool(b2, b3),
      brick: output('1\n'),
      backlog: output(''),
      adopting: output('', 404),
      ...answers,
    },
  };
}
export const marked = (observed: Observed): Observed => ({
  ...observed,
  files: {
    ...observed.files,
    '/var/lib/muster/storage/adopted': { sha256: '', mode: 0o644, owner: 'root:root' },
  },
});
/** The details of a node in a volume with three copies. */
export const held: Details = { glusterd: 'runs', part: 'held', epoch: '9', row: rowOf([b1, b2, b3]) };

/** The file in which glusterd 10.3 stores the places of the bricks. */
export const written = (observed: Observed, ...bricks: readonly string[]): Observed => ({
  ...observed,
  texts: {
    '/var/lib/glusterd/vols/muster/info': [
      'type=0',
      `count=${bricks.length}`,
      ...bricks.map((id, at) => `brick-${at}=${brickOf(id).replace(':/', ':-').replaceAll('/', '-')}`),
      '',
    ].join('\n'),
  },
});

export const done = (steps: readonly Step[]): string[] =>
  steps.map((step) =>
    step.kind === 'command' ? step.argv.filter((word) => word !== '--mode=script').join(' ') : step.kind,
  );
