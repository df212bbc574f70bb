import { describe, expect, it } from 'vitest';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import { valueOf } from '../../../../roles/model/secret.ts';
import { sessionEnvironment, sessionFiles, sessionsPath } from '../../../../roles/web/sessions.ts';
import { type NodeSketch, ready, recordOf, starting, viewOf } from '../../../support/sketches.ts';

const [a, b] = ['naaaaaaaaaaaa.muster:11211', 'nbbbbbbbbbbbb.muster:11211'];
const [self, other] = ['naaaaaaaaaaaa', 'nbbbbbbbbbbbb'];
/** The file for these servers. `webs`: the web servers whose locks are valid. */
const textOf = (
  servers: readonly string[],
  webs: readonly string[],
  domains = servers.map(() => ''),
): string => ['memcached', servers.join(), domains.join(), webs.join(), ''].join('\n');
const both = textOf([a, b], [self, other]);
const cacheOn = (ordinal: number, more: Partial<NodeSketch> = {}): NodeSketch => ({
  ordinal,
  roles: ['web', 'cache'],
  health: { cache: ready },
  ...more,
});

describe('sessions are stored', () => {
  const cases: readonly { what: string; nodes: NodeSketch[]; before: string; text: string }[] = [
    {
      what: 'in files while there is no cache',
      nodes: [{ ordinal: 1 }],
      before: '',
      text: 'files\n',
    },
    {
      what: 'in every memcached that is ready',
      nodes: [cacheOn(1), cacheOn(2)],
      before: '',
      text: both,
    },
    {
      what: 'not in a memcached that is still starting',
      nodes: [cacheOn(1), cacheOn(2, { health: { cache: starting } })],
      before: '',
      text: textOf([a], [self, other]),
    },
    {
      what: 'still in a memcached that is not ready for a moment',
      nodes: [cacheOn(1), cacheOn(2, { health: {} })],
      before: both,
      text: both,
    },
    {
      what: 'in the same memcacheds while no node has facts',
      nodes: [cacheOn(1, { silent: true }), cacheOn(2, { silent: true })],
      before: both,
      text: both,
    },
    {
      what: 'not in a memcached that cannot be reached',
      nodes: [cacheOn(1), cacheOn(2, { verdict: 'unreachable' })],
      before: both,
      text: textOf([a], [self]),
    },
    {
      what: 'again in a silent memcached while this node hears only a minority',
      nodes: [cacheOn(1), cacheOn(2, { verdict: 'unreachable' }), { ordinal: 3, verdict: 'unreachable' }],
      before: textOf([a], [self]),
      text: textOf([a, b], [self]),
    },
    {
      what: 'still in a silent memcached when this node hears the first other one again',
      nodes: [cacheOn(1), cacheOn(2, { verdict: 'unreachable' }), { ordinal: 3 }],
      before: textOf([a, b], [self]),
      text: textOf([a, b], [self, recordOf(3).id]),
    },
    {
      what: 'in the same memcacheds if none can be reached',
      nodes: [cacheOn(1, { verdict: 'unreachable' }), cacheOn(2, { verdict: 'unreachable' })],
      before: both,
      text: textOf([a, b], [self]),
    },
    {
      what: 'not on a node that has lost the role cache',
      nodes: [cacheOn(1), { ordinal: 2 }],
      before: both,
      text: textOf([a], [self, other]),
    },
  ];
  it.each(cases)('$what', ({ nodes, before, text }) => {
    const observed = { ...nothingObserved, texts: before === '' ? {} : { [sessionsPath]: before } };
    const file = sessionFiles(viewOf(...nodes), observed).find(({ path }) => path === sessionsPath);
    expect(file?.content).toBe(text);
    // PHP reads the file for each page, so no service is reloaded.
    expect(file?.unit).toBeUndefined();
  });

  it('in two failure domains, if the operator has named them', () => {
    const view = { ...viewOf(cacheOn(1), cacheOn(2)), domains: { [self]: 'rack1' } };
    expect(sessionFiles(view, nothingObserved)[0]?.content).toBe(
      textOf([a, b], [self, other], ['rack1', '']),
    );
  });
});

describe('the key of sessions', () => {
  it('is another one for each application', () => {
    const view = { ...viewOf(cacheOn(1)), secrets: { sessions: 3 } };
    const keyOf = (name: string): string => {
      const reference = sessionEnvironment(view, name)['MUSTER_SESSIONS_KEY'];
      if (typeof reference !== 'object') throw new Error('there is no key');
      return valueOf(reference, { key: 'ab', from: '7' });
    };
    expect(keyOf('shop')).toMatch(/^[0-9a-f]{64}$/);
    expect(keyOf('shop')).not.toBe(keyOf('blog'));
  });

  it('is missing until this node can open the secret', () => {
    expect(sessionEnvironment(viewOf(cacheOn(1)), 'shop')).toEqual({});
  });
});
