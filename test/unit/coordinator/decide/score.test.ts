import { expect, it } from 'vitest';
import { scoreOf } from '../../../../coordinator/decide/score.ts';
import type { Hardware } from '../../../../roles/model/hardware.ts';
import { filesDetails, type Needs, syncDetails, syncMsIn } from '../../../../roles/model/needs.ts';
import { roles } from '../../../../roles/registry.ts';
import { nodeOf, smallHardware } from '../../../support/sketches.ts';

const disk = (kind: Hardware['disk']['kind']): Partial<Hardware> => ({
  disk: { ...smallHardware.disk, kind },
});

it.each<{ what: string; needs: Needs; hardware?: Partial<Hardware>; syncMs?: number; points: number }>([
  {
    what: 'enough memory',
    needs: { memoryMiB: { points: 80, enough: 2_048 } },
    hardware: { memoryMiB: 4_096 },
    points: 80,
  },
  {
    what: 'a quarter of the memory',
    needs: { memoryMiB: { points: 80, enough: 8_192 } },
    hardware: { memoryMiB: 2_048 },
    points: 60,
  },
  {
    what: 'nearly nothing',
    needs: { memoryMiB: { points: 80, enough: 8_388_608 } },
    hardware: { memoryMiB: 512 },
    points: 0,
  },
  {
    what: 'a network of unknown speed counts as 1 Gbit/s',
    needs: { networkMbit: { points: 80, enough: 2_000 } },
    hardware: { networkMbit: null },
    points: 70,
  },
  { what: 'a slow disk', needs: { syncMs: { points: 80, enough: 0.5 } }, syncMs: 8, points: 40 },
  {
    what: 'a disk that was not measured counts by its kind',
    needs: { syncMs: { points: 80, enough: 0.5 } },
    hardware: disk('nvme'),
    points: 80,
  },
  {
    what: 'a disk of unknown kind',
    needs: { syncMs: { points: 80, enough: 0.5 } },
    hardware: disk('unknown'),
    points: 60,
  },
])('$what gives $points of 80 points', ({ needs, hardware = {}, syncMs, points }) => {
  const details = syncDetails(syncMs ?? Number.POSITIVE_INFINITY);
  expect(scoreOf(nodeOf({ ordinal: 1, hardware, details: { node: details } }), needs).points).toBe(points);
});

it('a node without facts counts as a small server', () => {
  const needs = { cores: { points: 100, enough: 2 } };
  expect(scoreOf(nodeOf({ ordinal: 1, silent: true }), needs)).toEqual({
    points: 100,
    parts: [{ text: 'cores unknown', points: 100, most: 100 }],
  });
});

it.each(roles.filter(({ name }) => name !== 'node'))(
  'the needs of $name add up to 100 points',
  ({ needs }) => {
    expect(Object.values(needs ?? {}).reduce((sum, { points }) => sum + points, 0)).toBe(100);
  },
);

it.each([
  { timeMs: 0.4321, reads: 0.4 },
  { timeMs: 12.3, reads: 10 },
  { timeMs: Number.POSITIVE_INFINITY, reads: undefined },
])('of the measured time $timeMs, others read $reads', ({ timeMs, reads }) => {
  expect(syncMsIn(syncDetails(timeMs))).toBe(reads);
});

it('rates the disk for the common files, not that of the system', () => {
  const node = nodeOf({ ordinal: 1, details: { node: filesDetails(2 ** 40) } });
  const needs = roles.find(({ name }) => name === 'storage')?.needs;
  expect(scoreOf(node, needs).parts.map(({ text }) => text)).toContain('1020 GiB disk');
});
