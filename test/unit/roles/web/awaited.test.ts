import { expect, it } from 'vitest';
import { type Answer, nothingObserved } from '../../../../roles/model/observed.ts';
import { web } from '../../../../roles/web/index.ts';
import { WebSettings } from '../../../../roles/web/settings.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { ready, viewOf } from '../../../support/sketches.ts';

const settings = WebSettings.parse({});
const serves = { web: ready };
/** What each cycle of the role `node` reports. */
const node = { voter: 'able' };
const refuses = { node: { ...node, 'web-let-in': '2' } };
const usual = { b2: {}, own: {}, other: serves, reads: 'up', otherReads: 'up' } as const;
const [firewall, noReads] = ['the agent on b2 opens its firewall', 'no database answers'];

/**
 * HAProxy's report after its start: the primary works, and has weight 0 for reads. The `srv_op_state` of the replica is 2
 * while it passes the checks.
 */
function endpointsWith(reads: string): Answer {
  const header = '1\n# be_name srv_id srv_addr srv_op_state srv_admin_state srv_uweight srv_port\n';
  const rows = ['servers', 'reads'].flatMap((name) => [
    `${name} 2 10.77.0.12 ${reads === 'up' ? 2 : 0} 0 100 3306`,
    `${name} 3 10.77.0.13 2 0 ${name === 'reads' ? 0 : 100} 3306`,
  ]);
  return { ok: true, status: 200, text: header + rows.join('\n') };
}

it.each([
  {
    ...usual,
    what: 'b2 lets it in',
    b2: { details: { node: { ...node, 'web-let-in': '1 2' } } },
    awaits: '',
  },
  { ...usual, what: 'b2 has no port for it', awaits: '' },
  { ...usual, what: 'b2 refuses it', b2: { details: refuses }, awaits: firewall },
  {
    ...usual,
    what: 'a stopped b2 refuses it',
    b2: { details: refuses, verdict: 'unmanaged' },
    awaits: firewall,
  },
  { ...usual, what: 'a lost b2 refused it', b2: { details: refuses, verdict: 'unreachable' }, awaits: '' },
  {
    ...usual,
    what: 'the agent on b2 has just started',
    b2: { details: { node: { watched: 'early' } } },
    awaits: firewall,
  },
  {
    ...usual,
    what: 'a stopped b2 has reported nothing',
    b2: { silent: true, verdict: 'unmanaged' },
    awaits: '',
  },
  { ...usual, what: 'only its own reads fail', reads: 'down', awaits: noReads },
  { ...usual, what: 'reads fail everywhere', reads: 'down', otherReads: 'down', awaits: '' },
  { ...usual, what: 'it has visitors already', b2: { details: refuses }, own: serves, awaits: '' },
  { ...usual, what: 'no other node serves pages', b2: { details: refuses }, other: {}, awaits: '' },
] as const)('$what: a web server waits for $awaits', ({ b2, own, other, reads, otherReads, awaits }) => {
  const view = viewOf(
    { ordinal: 1, health: own },
    { ordinal: 2, details: { node }, ...b2 },
    { ordinal: 3, health: other, details: { node, web: { reads: otherReads } } },
  );
  const running = applySteps(nothingObserved, web.plan({ view, settings, observed: nothingObserved }));
  const page: Answer = { ok: true, status: 200, text: 'ok\n' };
  const observed = { ...running, answers: { page, endpoints: endpointsWith(reads) } };
  expect(web.health({ view, settings, observed })).toEqual({
    state: awaits === '' ? 'ready' : 'starting',
    reason: expect.stringContaining(awaits),
  });
});
