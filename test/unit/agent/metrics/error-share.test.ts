import { expect, it } from 'vitest';
import { errorRisk } from '../../../../agent/api/risks/applications.ts';
import { errorDetails } from '../../../../agent/metrics/error-share.ts';
import { viewOf } from '../../../support/sketches.ts';

const times = (count: number, value: number | null): (number | null)[] =>
  Array<number | null>(count).fill(value);

it.each([
  { what: 'no balancer', requests: null, errors: times(10, null), said: undefined },
  { what: 'a few errors among many requests', requests: 100, errors: times(10, 4), said: undefined },
  { what: 'a page that always fails', requests: 100, errors: times(10, 6), said: 'At least 5 %' },
  { what: 'a broken site', requests: 2, errors: times(10, 2), said: 'At least 90 %' },
  { what: 'a failover', requests: 100, errors: [...times(8, 0), 100, 100], said: undefined },
  {
    what: 'a site that broke 70 s ago',
    requests: 10,
    errors: [...times(7, 0), 4, 10, 10],
    said: 'At least 50 %',
  },
  { what: 'a quiet site that is broken', requests: 0.1, errors: times(10, 0.1), said: 'At least 90 %' },
  { what: 'a site without visitors', requests: 0.03, errors: times(10, 0.03), said: undefined },
  {
    what: 'errors that have ended',
    requests: 100,
    errors: [...times(20, 100), ...times(3, 0)],
    said: undefined,
  },
])('$what: $said', ({ requests, errors, said }) => {
  const node = errorDetails({ requestsPerSecond: times(errors.length, requests), errorsPerSecond: errors });
  const [risk] = errorRisk(viewOf({ ordinal: 1, details: { node } }, { ordinal: 2 }));
  expect(risk?.sentence.split(' of the')[0]).toBe(said);
});
