import { describe, expect, it } from 'vitest';
import type { Details } from '../../../../roles/model/facts.ts';
import { mountStatus } from '../../../../roles/model/mount.ts';
import { type Answer, nothingObserved, type Observed } from '../../../../roles/model/observed.ts';
import { rosterOf } from '../../../../roles/model/roster.ts';
import type { View } from '../../../../roles/model/view.ts';
import { clientDetail, remountShared } from '../../../../roles/web/shared-remount.ts';
import { nodeOf, ready, viewOf } from '../../../support/sketches.ts';

const large: Details = { shared: 'gluster', 'shared-client': 'large' };
const small: Details = { shared: 'gluster' };
const silent: Details = { shared: 'silent' };

/** The view of b1 on web servers with these details. */
const viewWith = (...web: readonly Details[]): View => ({
  ...viewOf({ ordinal: 1 }),
  nodes: web.map((details, index) =>
    nodeOf({ ordinal: index + 1, health: { web: ready }, details: { web: details } }),
  ),
});

/** The output of `ps`: the process that heals the volume, and the client. */
const using = (mib: number, status: number = mountStatus.answers): Observed => {
  const client: Answer = {
    ok: true,
    status: 0,
    text: ` 900000 glusterd.service\n${mib * 1_024} muster-shared.service\n`,
  };
  const text = JSON.stringify({ source: 'n.muster:muster', type: 'fuse.glusterfs' });
  return { ...nothingObserved, answers: { client, shared: { ok: true, status, text } } };
};

describe('the client of the common files', () => {
  it.each([
    { what: 'uses little memory', seen: viewWith(small), observed: using(300), is: {} },
    { what: 'uses too much', seen: viewWith(small), observed: using(600), is: { 'shared-client': 'large' } },
    { what: 'waits for the turn of another', seen: viewWith(small, large), observed: using(600), is: {} },
    { what: 'is not measured yet', seen: viewWith(small), observed: nothingObserved, is: {} },
    {
      what: 'has started again, but the files are not mounted yet',
      seen: viewWith(large),
      observed: using(20, mountStatus.absent),
      is: { 'shared-client': 'large' },
    },
    { what: 'has mounted the files again', seen: viewWith(large), observed: using(20), is: {} },
  ])('$what', ({ seen, observed, is }) => expect(clientDetail(seen, observed)).toEqual(is));

  it.each([
    {
      what: 'the others have the files',
      seen: viewWith(large, small, small),
      roster: ['drain', 'ready', 'ready'],
    },
    { what: 'another one is large too', seen: viewWith(large, large), roster: ['drain', 'ready'] },
    {
      what: 'the files of another node are silent',
      seen: viewWith(large, silent),
      roster: ['ready', 'ready'],
    },
    { what: 'there is no other web server', seen: viewWith(large), roster: ['ready'] },
  ])('starts again without requests, one node at a time: $what', ({ seen, roster }) => {
    expect(rosterOf(seen, 'web').endpoints.map(({ state }) => state)).toEqual(roster);
    const steps = remountShared(seen, using(600)).map(({ id }) => id);
    const expected = ['traffic-end-awaited', 'requests-finished', 'shared-remounted'];
    expect(steps).toEqual(roster.includes('drain') ? expected : []);
  });
});
