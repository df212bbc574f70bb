import { describe, expect, it } from 'vitest';
import { beginRelease, beginRollback, changeDomains } from '../../../../coordinator/decide/app-commands.ts';
import { ended } from '../../../../coordinator/decide/app-releases.ts';
import { keyOf } from '../../../../coordinator/store/keys.ts';
import type { Application } from '../../../../roles/model/application.ts';
import type { Snapshot } from '../../../../roles/model/ports.ts';
import { needingPhp, sampleApplication, sampleRelease } from '../../../support/sample-application.ts';
import { debian13, viewOf } from '../../../support/sketches.ts';

const now = new Date('2026-01-01T12:00:00.000Z');

/** `shop` serves r2 and is in the phase `purge`, or in the phase of `next`. */
function snapshotWith(next: Partial<NonNullable<Application['next']>>): Snapshot {
  const since = now.toISOString();
  const application = sampleApplication({
    releases: [sampleRelease('r1'), sampleRelease('r2')],
    counted: 2,
    attempts: 2,
    current: 'r2',
    former: 'r1',
    next: { release: 'r2', phase: 'purge', since, back: false, attempt: 2, ...next },
  });
  const entry = { value: JSON.stringify(application), modRevision: 4 };
  return { revision: 4, entries: { [keyOf('applications', 'shop')]: entry } };
}

describe('a new release while another one is in progress', () => {
  const { id: _id, at: _at, from, ...facts } = sampleRelease('r3');
  it.each([
    { what: 'starts while only the purge is incomplete', next: { purged: 7 }, begins: true },
    { what: 'is refused while the web nodes switch back', next: {}, begins: false },
    { what: 'is refused while the other one is unpacked', next: { phase: 'spread' }, begins: false },
  ] as const)('$what', ({ next, begins }) => {
    const deploy = (): unknown =>
      beginRelease(snapshotWith(next), 'shop', facts, { from, now, view: viewOf({ ordinal: 1 }) });
    const rollback = (): unknown =>
      beginRollback(snapshotWith(next), 'shop', undefined, { now, view: viewOf({ ordinal: 1 }) });

    if (begins) expect([deploy(), rollback()]).toMatchObject([{ release: 'r3' }, { release: 'r1' }]);
    for (const command of begins ? [] : [deploy, rollback]) {
      expect(command).toThrow(expect.objectContaining({ code: 'not-allowed' }));
    }
  });
});

describe('a release for another PHP version', () => {
  const debian12 = viewOf({ ordinal: 1 });
  const mixed = viewOf({ ordinal: 1 }, { ordinal: 2, hardware: debian13 });
  it.each([
    { what: 'a node has it', view: mixed, version: '>=8.3', next: undefined },
    {
      what: 'a node has not reported yet',
      view: viewOf({ ordinal: 1, silent: true }),
      version: '^8.3',
      next: undefined,
    },
    {
      what: 'there is no web server yet',
      view: viewOf({ ordinal: 1, roles: [] }),
      version: '^8.3',
      next: undefined,
    },
    {
      what: 'the only node with it is dead',
      view: viewOf({ ordinal: 1 }, { ordinal: 2, hardware: debian13, verdict: 'dead' }),
      version: '^8.3',
      next: /Debian 13/,
    },
    {
      what: 'no node has it, but a Debian release',
      view: debian12,
      version: '>=8.3',
      next: /^muster token create.*Debian 13/,
    },
    { what: 'no Debian release has it', view: mixed, version: '<8.0', next: /^muster app deploy shop PATH/ },
  ])('$what: refused with $next', ({ view, version, next }) => {
    const { id: _id, at: _at, from, ...facts } = needingPhp('r3', version);
    const application = sampleApplication({
      releases: [needingPhp('r1', version), sampleRelease('r2')],
      current: 'r2',
      former: 'r1',
    });
    const entry = { value: JSON.stringify(application), modRevision: 4 };
    const snapshot = { revision: 4, entries: { [keyOf('applications', 'shop')]: entry } };
    const commands = [
      () => beginRelease(snapshot, 'shop', facts, { from, now, view }),
      () => beginRollback(snapshot, 'shop', undefined, { now, view }),
    ];

    for (const command of commands) {
      if (next === undefined) expect(command).not.toThrow();
      else {
        const error = { code: 'not-allowed', next: expect.stringMatching(next) as string };
        expect(command).toThrow(expect.objectContaining(error));
      }
    }
  });
});

describe('the domains of an application', () => {
  const shop = sampleApplication({ domains: ['shop.example', 'www.shop.example'] });
  const blog = { ...sampleApplication(), name: 'blog', domains: ['blog.example'] };
  const snapshot: Snapshot = {
    revision: 4,
    entries: Object.fromEntries(
      [shop, blog].map((one) => [
        keyOf('applications', one.name),
        { value: JSON.stringify(one), modRevision: 4 },
      ]),
    ),
  };

  it.each([
    {
      add: ['a.example', 'shop.example'],
      remove: [],
      domains: ['shop.example', 'www.shop.example', 'a.example'],
    },
    { add: [], remove: ['shop.example'], domains: ['www.shop.example'] },
    { add: ['a.example'], remove: shop.domains, domains: ['a.example'] },
  ])('+$add -$remove become $domains', ({ add, remove, domains }) => {
    const { transaction } = changeDomains(snapshot, 'shop', { add, remove });
    const written = Object.values(transaction.put ?? {}).map(
      (text) => (JSON.parse(text) as Application).domains,
    );

    expect(written).toEqual([domains]);
  });

  it.each([
    { add: ['blog.example'], remove: [], code: 'not-allowed' },
    { add: [], remove: ['a.example'], code: 'not-found' },
    { add: [], remove: shop.domains, code: 'not-allowed' },
    { add: Array.from({ length: 20 }, (_, k) => `a${String(k)}.example`), remove: [], code: 'not-allowed' },
  ])('+$add -$remove is refused with $code', ({ add, remove, code }) => {
    expect(() => changeDomains(snapshot, 'shop', { add, remove })).toThrow(expect.objectContaining({ code }));
  });
});

describe('the way back to a good release', () => {
  const releases = ['r1', 'r2', 'r3', 'r4', 'r5', 'r6'].map((id) => sampleRelease(id));

  it('stays open when another release fails', () => {
    const next = {
      release: 'r6',
      phase: 'prove',
      since: now.toISOString(),
      back: false,
      attempt: 1,
    } as const;
    const application = sampleApplication({ releases, current: 'r5', former: 'r4', next });
    const step = ended(application, next, { why: 'it fails', now, rollout: undefined });
    expect(step.application.releases.map(({ id }) => id)).toEqual(['r1', 'r2', 'r3', 'r4', 'r5']);
  });

  it('does not lead forward again at a second rollback, unless the release is named', () => {
    const value = JSON.stringify(sampleApplication({ releases, current: 'r5', former: 'r6' }));
    const snapshot = { revision: 4, entries: { [keyOf('applications', 'shop')]: { value, modRevision: 4 } } };
    const back = (wanted?: string): unknown =>
      beginRollback(snapshot, 'shop', wanted, { now, view: viewOf({ ordinal: 1 }) });
    expect(back).toThrow('was not rolled back');
    expect(back('r6')).toMatchObject({ release: 'r6' });
  });
});
