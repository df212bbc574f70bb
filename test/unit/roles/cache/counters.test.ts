import { describe, expect, it } from 'vitest';
import { pageBytesIn, pageLimitOf, poolCountersOf } from '../../../../roles/cache/counters.ts';
import type { Answer } from '../../../../roles/model/observed.ts';
import { viewOf } from '../../../support/sketches.ts';

describe('memcached’s counters', () => {
  const stats = [
    'STAT pid 7',
    'STAT uptime 3600',
    'STAT version 1.6.18',
    'STAT curr_items 41',
    'STAT bytes 2048',
    'STAT limit_maxbytes 67108864',
    'STAT get_hits 90',
    'STAT get_misses 10',
    'STAT evictions 3',
    'END',
  ];

  const said = (all: readonly string[]): Answer => ({ ok: true, status: 200, text: all.join('\r\n') });

  it('are added up for all servers that answer', () => {
    const answers = [said(stats), { ok: false, error: 'refused' } as const, said(stats)];
    expect(poolCountersOf(answers)).toMatchObject({ items: 82, evicted: 6, seconds: 3600 });
  });

  it('are read by their names', () => {
    expect(poolCountersOf([said(stats)])).toEqual({
      items: 41,
      bytes: 2048,
      limitBytes: 67_108_864,
      hits: 90,
      misses: 10,
      evicted: 3,
      seconds: 3600,
    });
  });

  it.each(['curr_items', 'limit_maxbytes', 'evictions'])('are undefined without %s', (name) => {
    const without = stats.filter((line) => !line.includes(name));
    expect(poolCountersOf([said(without)])).toBeUndefined();
  });
});

describe('stored pages', () => {
  it.each([
    ['12582912\t/var/lib/nginx/muster-cache\n', 12_582_912],
    ['du: cannot access: No such file or directory\n', undefined],
  ])('have the size in the output of du: %j', (text, bytes) => {
    expect(pageBytesIn(text)).toBe(bytes);
  });

  it('have the limit that the settings define', () => {
    const view = { ...viewOf({ ordinal: 1 }), settings: { cache: { diskMiB: 200 } } };
    expect(pageLimitOf(view)).toBe(200 * 1024 * 1024);
  });
});
