import { describe, expect, it } from 'vitest';
import { errorReport } from '../../../../agent/api/answer.ts';
import { admission, type JoinParts, prepareRequest, review } from '../../../../agent/install/admission.ts';
import { storeUnreachable } from '../../../../coordinator/store/errors.ts';
import { asMusterError } from '../../../../roles/model/errors.ts';
import { decodeToken } from '../../../../roles/model/token.ts';
import { admittingCluster } from '../../../support/admitting-cluster.ts';
import { joiningMachine } from '../../../support/joining-machine.ts';

describe.each([
  { step: 'the review', run: review, usesLeft: 10 },
  { step: 'the admission', run: admission, usesLeft: 9 },
])('$step while the store does not answer', ({ run, usesLeft }) => {
  it.each([
    { awayMs: 5_000, result: 'accepted' },
    { awayMs: 60_000, result: 'store-unreachable' },
  ])('for $awayMs ms: $result', async ({ awayMs, result }) => {
    const cluster = await admittingCluster();
    const machine = await joiningMachine(cluster);
    const error = { status: 503, body: JSON.stringify(errorReport(storeUnreachable('etcd restarts'))) };
    let waitedMs = 0;
    const parts: JoinParts = {
      ...machine,
      clock: {
        now: () => machine.clock.now(),
        monotonicMs: () => waitedMs,
        sleep: async (ms) => {
          waitedMs += ms;
        },
      },
      // The worst case: each request is carried out before it fails.
      cluster: async (...sent) => ({ ...(await machine.cluster(...sent)), ...(waitedMs < awayMs && error) }),
    };
    const asked = await prepareRequest(parts, {}, decodeToken(await machine.token()));
    const seen = await run(parts, asked).then(
      () => 'accepted',
      (thrown: unknown) => asMusterError(thrown).code,
    );
    expect(seen).toBe(result);
    expect(Object.values((await cluster.known()).tokens)).toMatchObject([{ usesLeft }]);
  });
});
