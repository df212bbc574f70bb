import { describe, expect, it } from 'vitest';
import type { Observed } from '../../../../roles/model/observed.ts';
import type { NodeView } from '../../../../roles/model/view.ts';
import { details } from '../../../../roles/storage/health.ts';
import { sentPath, writtenPath } from '../../../../roles/storage/observed.ts';
import { sentMarkOf } from '../../../../roles/storage/two-versions.ts';
import { debian, nodeOf } from '../../../support/sketches.ts';
import {
  absent,
  b1,
  b2,
  b3,
  info,
  marked,
  plan,
  pool,
  running,
  seenBy,
  settings,
  volumeOn,
  written,
} from '../../../support/storage-sketches.ts';

const ids = (steps: ReturnType<typeof plan>): string[] => steps.map(({ id }) => id);

function node(ordinal: number, release: 12 | 13, version?: string): NodeView {
  const storage = { glusterd: 'runs', epoch: '9', ...(version === undefined ? {} : { version }) };
  return nodeOf({ ordinal, roles: ['storage'], details: { storage }, ...debian(release) });
}

/** The description of a volume on b1, with these further lines. */
function described(observed: Observed, ...lines: readonly string[]): Observed {
  const text = written(observed, b1).texts[writtenPath] ?? '';
  return { ...observed, texts: { [writtenPath]: `${text}${lines.join('\n')}\n` } };
}

it.each([
  { who: 'the keeper, before its restart', self: 1, bricks: [b1], hasOption: true, says: undefined },
  { who: 'the keeper, after its restart', self: 1, bricks: [b1], hasOption: false, says: 'started' },
  { who: 'a node that never had the option', self: 2, bricks: [b1], hasOption: false, says: undefined },
  { who: 'any node of three copies', self: 2, bricks: [b1, b2, b3], hasOption: true, says: 'started' },
])('web servers mount no volume whose only brick will restart: $who', ({ self, bricks, hasOption, says }) => {
  const view = seenBy(self, volumeOn(1), [node(1, 12), node(2, 13), node(3, 12)]);
  const observed = described(running(view, { volume: info(bricks) }), hasOption ? 'nfs.disable=on' : '');
  expect(details({ view, settings, observed })['volume']).toBe(says);
});

describe('the managing node with Debian 12', () => {
  it('removes the option that GlusterFS 11 rejects, with a higher version', () => {
    const view = seenBy(1, volumeOn(1), [node(1, 12, '7'), node(2, 12), node(3, 12)]);
    const observed = described(marked(running(view, { volume: info([b1]) })), 'version=7', 'nfs.disable=on');
    const steps = plan(view, observed);
    expect(ids(steps)).toEqual(['nfs-option-removed', 'glusterd-restarted']);
    expect(steps[0]).toMatchObject({ argv: expect.arrayContaining(['s/^version=.*/version=8/']) });
  });

  const sends = ['volume-packed', 'volume-sent', 'sending-recorded'];
  it.each([
    { when: 'Debian 13 has no description', third: node(3, 13), steps: sends },
    { when: 'Debian 13 has an older one', third: node(3, 13, '6'), steps: sends },
    { when: 'Debian 13 has the same', third: node(3, 13, '7'), steps: [] },
    { when: 'Debian 12 has none', third: node(3, 12), steps: [] },
    { when: 'it was sent before', third: node(3, 13), isSent: true, steps: [] },
  ])('sends the description or not: $when', ({ third, isSent, steps }) => {
    const view = seenBy(1, volumeOn(1), [node(1, 12, '7'), node(2, 12, '7'), third]);
    const observed = described(marked(running(view, { volume: info([b1]) })), 'version=7');
    const mark =
      isSent === true ? { [sentMarkOf(view)]: { sha256: '', mode: 0o644, owner: 'root:root' } } : {};
    expect(ids(plan(view, { ...observed, files: { ...observed.files, ...mark } }))).toEqual(steps);
  });

  it.each([
    { version: '6', gets: false },
    { version: '7', gets: true },
  ])('gives Debian 13 a brick only when it has the description: version $version', ({ version, gets }) => {
    const view = seenBy(1, volumeOn(1, 2, 3), [node(1, 12, '7'), node(2, 12, '7'), node(3, 13, version)]);
    const observed = described(marked(running(view, { volume: info([b1]) })), 'version=7');
    expect(
      plan(view, observed).some((step) => step.kind === 'command' && step.argv.includes('add-brick')),
    ).toBe(gets);
  });
});

describe('a node that has received version 7 of the description', () => {
  const takes = ['volume-unpacked', 'volume-file-deleted', 'glusterd-restarted', 'volume-file-deleted'];
  it.each([
    { when: 'it has none', own: 0, volume: absent, steps: takes },
    { when: 'it has an older one', own: 6, volume: info([b1]), steps: takes },
    { when: 'it was interrupted before the restart', own: 7, volume: absent, steps: takes },
    { when: 'it has a later one', own: 8, volume: info([b1]), steps: ['volume-file-deleted'] },
  ])('takes it or not: $when', ({ own, volume, steps }) => {
    const view = seenBy(3, volumeOn(1), [node(1, 12, '7'), node(2, 12, '7'), node(3, 13)]);
    const observed = described(running(view, { volume, pool: pool(b1) }), `version=${String(own)}`);
    const texts = { ...observed.texts, [sentPath]: 'muster/info\0\0type=0\nversion=7\n' };
    expect(ids(plan(view, { ...observed, texts }))).toEqual(steps);
  });
});
