import { describe, expect, it } from 'vitest';
import { freeStuckWrites } from '../../../../agent/database/stuck-writes.ts';
import { schemaVersion } from '../../../../coordinator/protocol/cluster.ts';
import type { ServerReport } from '../../../../coordinator/protocol/databases.ts';
import { confirmAlone, endWaits } from '../../../../roles/db/statements.ts';
import type { DatabaseDecision } from '../../../../roles/model/database.ts';
import { recordOf, viewOf } from '../../../support/sketches.ts';

const [first, second, third] = [recordOf(1).id, recordOf(2).id, recordOf(3).id];
const lost = recordOf(4).id;
const position = '0-1-682';
const since = '2026-01-01T00:00:00.000Z';
const decision: DatabaseDecision = { primary: first, since, ackers: [second] };
const report = (node: string, part: Partial<ServerReport> = {}): ServerReport => {
  return { schemaVersion, node, serves: 'replica', receives: true, received: position, ...part };
};

async function free(
  reports: readonly ServerReport[],
  database: DatabaseDecision = decision,
  confirmed = true,
): Promise<{ freed: boolean; events: string[]; ran: string[] }> {
  const [events, ran]: [string[], string[]] = [[], []];
  const freed = await freeStuckWrites({
    view: () => ({
      ...viewOf({ ordinal: 1 }, { ordinal: 2 }, { ordinal: 3 }, { ordinal: 4, verdict: 'unreachable' }),
      ...(confirmed ? { confirmed } : {}),
      database: { ...database, epoch: 9 },
    }),
    sql: {
      run: async ([statement = '']) => {
        if (!statement.startsWith('SELECT')) ran.push(statement);
        return [[{ position }]];
      },
    },
    gate: { carryOut: async ({ statements }) => ran.push(...statements) > 0 },
    servers: {
      look: async (node) => {
        if (node === first || node === lost) return new Promise(() => undefined);
        return reports.find((one) => one.node === node) ?? Promise.reject(new Error('no answer'));
      },
    },
    journal: { tell: async ({ id }) => void events.push(id) },
  });
  return { freed, events, ran };
}

describe('writes that wait for an acknowledgement', () => {
  it('continue if an acker has received them', async () => {
    const { freed, events, ran } = await free([report(second)]);
    expect({ freed, ran }).toEqual({ freed: true, ran: [endWaits(position)] });
    expect(events).toEqual(['db.stuck-writes-freed']);
  });

  it('continue without an answer of the primary itself, or of an acker that is down', async () => {
    expect(await free([report(second)], { ...decision, ackers: [lost, second] })).toMatchObject({
      freed: true,
    });
  });

  it.each([
    { while: 'the acker has not received all of them', reports: [report(second, { received: '0-1-681' })] },
    {
      while: 'the acker is not connected',
      reports: [report(second, { receives: false })],
    },
    { while: 'the acker follows another primary', reports: [report(second, { received: '0-4098-690' })] },
    { while: 'only another replica has them', reports: [report(third)] },
    { while: 'no replica answers', reports: [report(second, { serves: 'silent', receives: undefined })] },
    { while: 'the agent of the acker does not answer', reports: [] },
  ])('keep waiting if $while', async ({ reports }) => {
    expect(await free(reports)).toEqual({ freed: false, events: [], ran: [] });
  });

  it('continue without ackers only if the store has confirmed that there are none', async () => {
    const alone = { ...decision, ackers: [] };
    expect(await free([], alone)).toMatchObject({ freed: true, ran: confirmAlone });
    expect(await free([], alone, false)).toMatchObject({ freed: false, ran: [] });
  });

  it.each([
    { where: 'another node is the primary', database: { ...decision, primary: second } },
    { where: 'the primary is being moved', database: { ...decision, move: { to: second } } },
  ])('are not checked if $where', async ({ database }) => {
    expect(await free([report(second)], database)).toEqual({ freed: false, events: [], ran: [] });
  });
});
