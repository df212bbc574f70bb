import { setImmediate as settled } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Probes } from '../../../../../coordinator/cli/drill/probes.ts';

/** Plays one second after another against a site that is down, or forgets rows or its session, in the given seconds. */
async function play(faults: {
  down?: number[];
  forgetsRows?: number;
  forgetsSession?: number;
}): Promise<Probes> {
  let [second, visits] = [0, 0];
  const rows: number[] = [];
  const ask = async (query: string): Promise<string> => {
    const words = new URLSearchParams(query);
    if (faults.down?.includes(second) === true && words.get('do') === 'write') throw new Error('down');
    if (words.get('do') === 'write') rows.push(Number(words.get('n')));
    if (words.get('do') === 'session') return String((visits += 1));
    return words.get('do') === 'list' ? JSON.stringify(rows) : 'done';
  };
  const probes = new Probes(ask, () => second * 1_000, 1_000);
  for (; second < 10; second += 1) {
    if (second === faults.forgetsRows) rows.splice(-2);
    if (second === faults.forgetsSession) visits -= 1;
    probes.send();
    await settled();
  }
  return probes;
}

test.each([
  { faults: {}, writes: { confirmed: 10, lost: 0 }, ms: 1_000, lostSession: false },
  { faults: { down: [3, 4, 5] }, writes: { confirmed: 7, lost: 0 }, ms: 4_000, lostSession: false },
  { faults: { down: [7, 8, 9] }, writes: { confirmed: 7, lost: 0 }, ms: 3_000, lostSession: false },
  { faults: { down: [1, 3, 5, 7] }, writes: { confirmed: 6, lost: 0 }, ms: 4_000, lostSession: false },
  { faults: { forgetsRows: 5 }, writes: { confirmed: 10, lost: 2 }, ms: 1_000, lostSession: false },
  { faults: { forgetsSession: 5 }, writes: { confirmed: 10, lost: 0 }, ms: 1_000, lostSession: true },
])('the probes notice $faults', async ({ faults, ...wanted }) => {
  const probes = await play(faults);
  expect({
    writes: await probes.countWrites(),
    ms: probes.worst().ms,
    lostSession: probes.lostSession,
  }).toEqual(wanted);
});
