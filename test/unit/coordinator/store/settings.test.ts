import { expect, it } from 'vitest';
import { decode, encode } from '../../../../coordinator/store/codec.ts';
import { seedSnapshot } from '../../../../coordinator/store/seed.ts';
import { joinSettings, splitSettings } from '../../../../coordinator/store/settings.ts';
import { Settings } from '../../../../roles/registry.ts';

const all = Settings.parse({ alerts: { command: '/usr/bin/tell' }, cluster: { name: 'shop' } });

it('former versions of muster find no section that they do not know', () => {
  const { settings } = splitSettings(all);
  expect(Object.keys(settings)).toContain('cluster');
  expect(Object.keys(settings)).not.toContain('alerts');
  expect(Object.keys(encode(splitSettings(all)))).toContain('/muster/sections/alerts');
});

it('the stored sections are the settings again, without those of later versions', () => {
  const stored = splitSettings(all);
  const later = { ...stored, sections: { ...stored.sections, future: { a: 1 } } };
  expect(joinSettings(decode(seedSnapshot(later)))).toEqual(all);
});

it('keys that no longer exist do not make the stored settings invalid', () => {
  const stored = splitSettings(all);
  const settings = {
    ...stored.settings,
    balancer: { ...all.balancer, requestTimeoutSeconds: 60 },
    cache: { ...all.cache, fileSeconds: 10 },
    web: { ...all.web, workerMemoryMiB: 40 },
  };
  expect(Settings.parse(joinSettings(decode(seedSnapshot({ ...stored, settings }))))).toEqual(all);
});

it('no key is added to the stored defaults, because older nodes would ignore all settings (docs/contributing.md)', () => {
  const sections = Object.entries(splitSettings(Settings.parse({})).settings);
  expect(sections.map(([name, section]) => `${name}: ${Object.keys(section ?? {}).join(' ')}`)).toEqual([
    'cluster: name vip',
    'node: ',
    'balancer: maxConnections https hstsDays acme',
    'cache: nodes diskMiB poolMiB sessionCookies staticHost staticSite',
    'db: nodes lagLimitSeconds connections binlogDays',
    'web: workers memoryLimitMiB uploadLimitMiB requestTimeoutSeconds',
    'storage: nodes driver external',
  ]);
});
