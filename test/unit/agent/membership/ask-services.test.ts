import { expect, test } from 'vitest';
import { servicesAnswer } from '../../../../agent/membership/ask-services.ts';
import type { NodeView } from '../../../../roles/model/view.ts';
import { FakeQuestions } from '../../../support/fake-questions.ts';
import { recordOf, viewOf } from '../../../support/sketches.ts';

const { id, address } = recordOf(2);
const place = `http://${address}`;
const balancer = `${place}:80/.well-known/muster/health`;
const web = `${place}:8081/.well-known/muster/release`;

test.each<{ what: string; roles: NodeView['roles']; asked: readonly string[] }>([
  { what: 'both roles', roles: ['balancer', 'web'], asked: [balancer, web] },
  { what: 'a web server', roles: ['web'], asked: [web] },
  { what: 'only a database', roles: ['db'], asked: [`port ${address}:3306`] },
  { what: 'no role that can be checked', roles: ['storage'], asked: [] },
])('a node with $what is asked there, and any answer counts', async ({ roles, asked }) => {
  const view = viewOf({ ordinal: 1 }, { ordinal: 2, roles });
  const silent = new FakeQuestions();
  expect(await servicesAnswer(silent, view, id)).toBe(false);
  expect(silent.asked).toEqual(asked);
  for (const url of asked) {
    const one = new FakeQuestions();
    one.answers.set(url, { ok: true, status: 503, text: '' });
    expect(await servicesAnswer(one, view, id)).toBe(true);
  }
});

test('an unknown node is not asked', async () => {
  const questions = new FakeQuestions();
  expect(await servicesAnswer(questions, undefined, id)).toBe(false);
  expect(await servicesAnswer(questions, viewOf({ ordinal: 1 }), id)).toBe(false);
  expect(questions.asked).toEqual([]);
});
