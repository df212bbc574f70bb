import { expect, it } from 'vitest';
import { keyStartSeconds } from '../../../../roles/model/session-key.ts';
import { sampleApplication } from '../../../support/sample-application.ts';

const [created, deployed] = [
  sampleApplication({ name: 'new', releases: [] }),
  sampleApplication({ name: 'shop' }),
];

it.each([
  { what: 'at once in a new cluster', applications: [], from: 1_000 },
  { what: 'at once if no application has a release', applications: [created], from: 1_000 },
  { what: 'after a minute if there may be sessions', applications: [created, deployed], from: 1_060 },
])('the key of the sessions is used $what', ({ applications, from }) => {
  expect(keyStartSeconds(applications, new Date(1_000_000))).toBe(from);
});
