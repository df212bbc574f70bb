import { describe, expect, it } from 'vitest';
import { type NodeVisits, whyWorse } from '../../../../coordinator/decide/compare-releases.ts';

const visits = (node: string, requests: number, failed = 0, medianMs = 20, example = ''): NodeVisits => ({
  node,
  release: node === 'b1' ? 'r2' : 'r1',
  requests,
  visitors: requests,
  failed,
  medianMs,
  example,
});

describe('a new release is compared with the former one', () => {
  it.each<{
    what: string;
    fresh: NodeVisits[];
    former: NodeVisits[];
    cold?: true;
    /** The share of the visitors who get the new release. */
    visitors?: number;
    worse: RegExp | undefined;
  }>([
    {
      what: 'the site has no visitors',
      fresh: [visits('b1', 0)],
      former: [visits('b2', 0)],
      worse: undefined,
    },
    {
      what: 'both answer well',
      fresh: [visits('b1', 400)],
      former: [visits('b2', 400)],
      worse: undefined,
    },
    {
      what: '5 % of the requests fail',
      fresh: [visits('b1', 300, 15, 20, 'GET /cart answers 500')],
      former: [visits('b2', 300), visits('b3', 310)],
      worse: /15 of 300 requests on b1.* 0 of 610 requests .*GET \/cart answers 500$/,
    },
    {
      what: '5 % fail in the first second',
      fresh: [visits('b1', 100, 5)],
      former: [visits('b2', 100)],
      cold: true,
      worse: /5 of 100/,
    },
    {
      what: 'all of a few requests fail',
      fresh: [visits('b1', 4, 4)],
      former: [visits('b2', 5)],
      worse: /4 of 4/,
    },
    {
      what: 'a crawler finds three pages that never worked',
      fresh: [visits('b1', 5, 3)],
      former: [visits('b2', 5)],
      worse: undefined,
    },
    {
      what: 'both fail in the same part of the requests',
      fresh: [visits('b1', 300, 21)],
      former: [visits('b2', 600, 30)],
      worse: undefined,
    },
    {
      what: 'it fails four times as often as the former one',
      fresh: [visits('b1', 300, 60)],
      former: [visits('b2', 600, 30)],
      worse: /60 of 300/,
    },
    {
      what: 'ten of 100,000 requests fail',
      fresh: [visits('b1', 100_000, 10)],
      former: [visits('b2', 100_000)],
      worse: undefined,
    },
    {
      what: 'it is five times slower',
      fresh: [visits('b1', 300, 0, 100)],
      former: [visits('b2', 300, 0, 20)],
      worse: /b1 took longer than 100 ms, and 20 ms/,
    },
    {
      what: 'it is slower only while PHP compiles it',
      fresh: [visits('b1', 300, 0, 100)],
      former: [visits('b2', 300, 0, 20)],
      cold: true,
      worse: undefined,
    },
    {
      what: 'its machine is half as fast',
      fresh: [visits('b1', 300, 0, 200)],
      former: [visits('b2', 300, 0, 100)],
      worse: undefined,
    },
    {
      what: 'another machine is as slow with the former release',
      fresh: [visits('b1', 300, 0, 100)],
      former: [visits('b2', 300, 0, 20), visits('b3', 300, 0, 90)],
      worse: undefined,
    },
    {
      what: 'pages take 1 ms and then 5 ms',
      fresh: [visits('b1', 300, 0, 5)],
      former: [visits('b2', 300, 0, 1)],
      worse: undefined,
    },
    {
      what: 'a few requests are slow',
      fresh: [visits('b1', 5, 0, 900)],
      former: [visits('b2', 300, 0, 20)],
      worse: undefined,
    },
    {
      what: 'it does not answer at all',
      fresh: [visits('b1', 0)],
      former: [visits('b2', 90), visits('b3', 90)],
      worse: /b1 answered no request/,
    },
    {
      what: 'the only visitor stays on another node',
      fresh: [visits('b1', 0)],
      former: [{ ...visits('b2', 90), visitors: 1 }],
      worse: undefined,
    },
    {
      what: 'none of its few visitors came yet',
      fresh: [visits('b1', 0)],
      former: [visits('b2', 90), visits('b3', 90)],
      visitors: 5,
      worse: undefined,
    },
    {
      what: 'it does not answer 5 % of many visitors',
      fresh: [visits('b1', 0)],
      former: [visits('b2', 190), visits('b3', 190)],
      visitors: 5,
      worse: /b1 answered no request/,
    },
    {
      what: 'its node has not reported yet',
      fresh: [],
      former: [visits('b2', 90), visits('b3', 90)],
      worse: undefined,
    },
    {
      what: 'no other node has counted anything yet',
      fresh: [visits('b1', 0)],
      former: [],
      worse: undefined,
    },
  ])('$what', ({ fresh, former, cold, visitors: share, worse }) => {
    const why = whyWorse(fresh, former, { isWarm: cold !== true, visitors: share });

    if (worse === undefined) expect(why).toBeUndefined();
    else expect(why).toMatch(worse);
  });
});
