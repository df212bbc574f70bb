import { describe, expect, it } from 'vitest';
import { setAddress } from '../../../../agent/self/set-address.ts';
import type { PeerAnswer, PeerPlace, PeerRequest } from '../../../../coordinator/protocol/peer-client.ts';
import { recordOf } from '../../../support/sketches.ts';

const address = '10.78.0.12';

/** Sets the address of a node on b1. Returns the sentence, and the requests to other nodes. These answer after `afterMs`. */
async function setOnB1(
  ordinal: number,
  answer: PeerAnswer = { status: 200, body: '{"schemaVersion":1,"sentence":"b2 moves"}' },
  afterMs = 0,
): Promise<{ sentence: string; requests: readonly string[] }> {
  const requests: string[] = [];
  const ask = async ({ name }: PeerPlace, request: PeerRequest): Promise<PeerAnswer> => {
    const { method, path, body, deadlineMs = 5_000 } = request;
    if (afterMs > deadlineMs) throw new Error('no answer');
    requests.push([name, method, path, body].join(' '));
    return answer;
  };
  const ownAddress = { move: async (to: string) => `b1 moves to ${to}` };
  const parts = { config: { nodeId: recordOf(1).id }, ownAddress, source: { peers: { ask } } };
  return { sentence: await setAddress(parts, recordOf(ordinal), address), requests };
}

describe('muster node set --address', () => {
  it('moves the node that is asked', async () => {
    expect(await setOnB1(1)).toEqual({ sentence: `b1 moves to ${address}`, requests: [] });
  });

  it('asks another node to move itself', async () => {
    const path = `/v1/nodes/${recordOf(2).id}/address`;
    expect(await setOnB1(2)).toEqual({
      sentence: 'b2 moves',
      requests: [`b2 PUT ${path} {"address":"${address}"}`],
    });
  });

  it('waits for a busy node that needs 15 s to save its address', async () => {
    expect(await setOnB1(2, undefined, 15_000)).toMatchObject({ sentence: 'b2 moves' });
  });

  it.each([
    {
      what: 'the refusal of the other node',
      body: JSON.stringify({ error: { code: 'preflight-failed', what: 'no', why: 'no', next: 'no' } }),
      code: 'preflight-failed',
    },
    { what: 'an answer that is not valid', body: '404', code: 'peer-unreachable' },
  ])('reports $what', async ({ body, code }) => {
    await expect(setOnB1(2, { status: 422, body })).rejects.toMatchObject({ code });
  });
});
