import { expect, it } from 'vitest';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import { web } from '../../../../roles/web/index.ts';
import { WebSettings } from '../../../../roles/web/settings.ts';
import { applySteps } from '../../../support/apply-steps.ts';
import { ready, viewOf } from '../../../support/sketches.ts';

const settings = WebSettings.parse({});
const serves = { web: ready };
const usual = { letIn: '2', verdict: 'alive', own: {}, other: serves } as const;

it.each([
  { ...usual, what: 'b2 does not let it in yet', state: 'starting' },
  {
    ...usual,
    what: 'the agent on b2 was stopped before it let it in',
    verdict: 'unmanaged',
    state: 'starting',
  },
  { ...usual, what: 'b2 lets it in', letIn: '1 2', state: 'ready' },
  { ...usual, what: 'the node that did not let it in is lost', verdict: 'unreachable', state: 'ready' },
  { ...usual, what: 'it has visitors already', own: serves, state: 'ready' },
  { ...usual, what: 'no other node serves pages', other: {}, state: 'ready' },
] as const)('a web server that works is $state if $what', ({ letIn, verdict, own, other, state }) => {
  const view = viewOf(
    { ordinal: 1, health: own },
    { ordinal: 2, verdict, details: { node: { 'web-let-in': letIn } } },
    { ordinal: 3, health: other },
  );
  const running = applySteps(nothingObserved, web.plan({ view, settings, observed: nothingObserved }));
  const observed = { ...running, answers: { page: { ok: true, status: 200, text: 'ok\n' } as const } };
  const reason = expect.stringContaining(state === 'ready' ? 'PHP answers' : 'the agent on b2');
  expect(web.health({ view, settings, observed })).toEqual({ state, reason });
});
