import { expect, it } from 'vitest';
import { separateSessions } from '../../../../coordinator/decide/session-stores.ts';
import { encode } from '../../../../coordinator/store/codec.ts';
import type { Undecoded } from '../../../../roles/model/decisions.ts';
import { sessionStoresMark } from '../../../../roles/model/session-stores.ts';
import type { NodeView } from '../../../../roles/model/view.ts';
import { sampleApplication } from '../../../support/sample-application.ts';
import { nodeOf, viewOf } from '../../../support/sketches.ts';

const nowSeconds = 1_000_000;
const daySeconds = 86_400;

function node(ordinal: number, isOld: boolean): NodeView {
  const found = nodeOf({ ordinal });
  const details = { node: { [sessionStoresMark.name]: sessionStoresMark.value } };
  return isOld || found.facts === undefined ? found : { ...found, facts: { ...found.facts, details } };
}

const applications = [sampleApplication({ name: 'new', releases: [] }), sampleApplication({ name: 'shop' })];
const movingSince = (from: number, moving = ['shop']): Undecoded => ({ sessionStores: { from, moving } });

it.each<{ what: string; before: Undecoded; isOld?: true; after?: Undecoded }>([
  { what: 'are separate from the start of a cluster', before: {}, after: movingSince(nowSeconds + 60, []) },
  {
    what: 'move if the application has a release',
    before: { applications },
    after: movingSince(nowSeconds + 60),
  },
  { what: 'stay together while a node has an older version', before: { applications }, isOld: true },
  { what: 'can move for a day', before: movingSince(nowSeconds - daySeconds + 1) },
  {
    what: 'have moved after that day',
    before: movingSince(nowSeconds - daySeconds),
    after: movingSince(nowSeconds - daySeconds, []),
  },
  { what: 'move only once', before: { applications, ...movingSince(0, []) } },
])('sessions $what', ({ before, isOld, after }) => {
  const entries = Object.entries(encode(before)).map(
    ([key, value]) => [key, { value, modRevision: 4 }] as const,
  );
  const view = { ...viewOf({ ordinal: 1 }), nodes: [node(1, false), node(2, isOld === true)] };
  const changes = separateSessions(
    view,
    { revision: 9, entries: Object.fromEntries(entries) },
    new Date(nowSeconds * 1_000),
  );
  expect(changes.map(({ transaction }) => transaction.put)).toEqual(
    after === undefined ? [] : [encode(after)],
  );
});
