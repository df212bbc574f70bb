import { describe, expect, it } from 'vitest';
import { endpointRisks } from '../../../../../agent/api/risks/endpoint.ts';
import type { View } from '../../../../../roles/model/view.ts';
import { type NodeSketch, recordOf, viewOf } from '../../../../support/sketches.ts';

const web = (
  ordinal: number,
  words: Readonly<Record<string, string>>,
  part: Partial<NodeSketch> = {},
): NodeSketch => {
  return { ordinal, roles: ['web'], details: { web: words }, ...part };
};
const db = (ordinal: number, lag: string, part: Partial<NodeSketch> = {}): NodeSketch => {
  return { ordinal, roles: ['db'], details: { db: { lag } }, ...part };
};
const primary = (view: View, ordinal: number): View => {
  const database = { primary: recordOf(ordinal).id, since: '2026-01-01T00:00:00.000Z', epoch: 1 };
  return { ...view, database };
};

const up = { writes: 'up', reads: 'up' };
const down = { writes: 'down', reads: 'up' };

const risk = (code: string, sentence: RegExp, first: string): object => {
  return {
    code,
    sentence: expect.stringMatching(sentence),
    next: `muster status; on ${first}: muster doctor`,
  };
};

describe('the risks for access to the databases', () => {
  it.each<{ what: string; view: View; risks: object[] }>([
    { what: 'all endpoints work', view: viewOf(web(1, up), db(2, 'ok')), risks: [] },
    {
      what: 'there is no database',
      view: viewOf(web(1, { writes: 'none', reads: 'none' })),
      risks: [],
    },
    {
      what: 'writes do not reach the primary',
      view: primary(viewOf(web(1, down), web(2, down), db(3, 'ok')), 3),
      risks: [risk('no-writes', /b1, b2.* b3 /, 'b1')],
    },
    {
      what: 'writes do not reach an unknown primary',
      view: viewOf(web(1, down)),
      risks: [risk('no-writes', /b1/, 'b1')],
    },
    {
      what: 'reads do not reach a database',
      view: viewOf(web(1, up), web(2, { writes: 'up', reads: 'down' })),
      risks: [risk('no-reads', /b2/, 'b2')],
    },
    {
      what: 'a replica is behind',
      view: viewOf(web(1, up), db(2, 'behind')),
      risks: [risk('replica-behind', /b2/, 'b2')],
    },
    {
      what: 'a server has failed, so its delay is not known',
      view: viewOf(
        web(1, up),
        db(2, 'behind', { health: { db: { state: 'failing', reason: 'MariaDB has failed' } } }),
      ),
      risks: [],
    },
    {
      what: 'a suspect node reports a problem',
      view: viewOf(web(1, up), web(2, down, { verdict: 'suspect' })),
      risks: [risk('no-writes', /b2/, 'b2')],
    },
    {
      what: 'old reports of silent nodes are ignored',
      view: viewOf(
        web(1, up),
        web(2, down, { verdict: 'unreachable' }),
        web(3, down, { verdict: 'unmanaged' }),
        db(4, 'behind', { verdict: 'dead' }),
      ),
      risks: [],
    },
    {
      what: 'reports about a former role are ignored',
      view: viewOf(web(1, down, { roles: ['db'] })),
      risks: [],
    },
  ])('$what', ({ view, risks }) => {
    expect(endpointRisks(view)).toEqual(risks);
  });
});
