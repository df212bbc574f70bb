import { expect, it } from 'vitest';
import { Alerts, alertPeriodMs } from '../../../../agent/alerts/alerts.ts';
import { statusReport } from '../../../../agent/api/status.ts';
import type { Details } from '../../../../roles/model/facts.ts';
import type { NodeView } from '../../../../roles/model/view.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeFiles } from '../../../support/fake-files.ts';
import { samplePlaceInput } from '../../../support/fake-handle.ts';
import { nodeView, viewOfNodes } from '../../../support/sample-views.ts';

it.each([0, 1])('a problem that only node %i sees is sent once, and so is its end', async (seer) => {
  const clock = new FakeClock();
  const sent: string[] = [];
  const published: Details[] = [{}, {}];
  let isThere = true;
  const nodes = (): readonly NodeView[] =>
    published.map((details, index) => {
      const node = nodeView(index + 1);
      return { ...node, ...(node.facts && { facts: { ...node.facts, details: { node: details } } }) };
    });
  const all = nodes().map(
    ({ record }, index) =>
      new Alerts({
        clock,
        files: new FakeFiles(),
        journal: { tell: async () => undefined },
        view: () => ({ ...viewOfNodes(nodes()), self: record.id }),
        status: (view) => ({
          ...statusReport(view, {
            version: '0.1.0',
            decisions: { writable: true, revision: 7, sentence: 'The store answers.' },
            now: clock.now(),
            lost: samplePlaceInput.lost,
          }),
          risks: isThere && index === seer ? [{ code: 'updates-failed', sentence: 'No.', next: 'look' }] : [],
        }),
        deliver: async (_, { begun, ended }) => {
          sent.push(...begun.map(() => 'begun'), ...ended.map(() => 'ended'));
          return [{ way: 'webhook' }];
        },
        ping: async () => undefined,
      }),
  );
  const play = async (minutes: number): Promise<void> => {
    for (let ms = 0; ms < minutes * 60_000; ms += alertPeriodMs) {
      for (const [index, alerts] of all.entries()) published[index] = await alerts.run();
      await clock.advance(alertPeriodMs);
    }
  };

  await play(15);
  expect(sent).toEqual(['begun']);
  isThere = false;
  await play(5);
  expect(sent).toEqual(['begun', 'ended']);
});
