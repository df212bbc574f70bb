import { expect, test } from 'vitest';
import { dueNow, nothingObserved, observe } from '../../../../agent/alerts/due.ts';

test.each([
  { afterSeconds: 120, there: 50, gone: 10, isSent: true },
  { afterSeconds: 120, there: 50, gone: 40, isSent: false },
  { afterSeconds: 15, there: 10, gone: 5, isSent: false },
])(
  'a problem of $afterSeconds s is there for $there s and gone for $gone s in turn: $isSent',
  ({ afterSeconds, there, gone, isSent }) => {
    const alert = { id: 'a', sentence: '', next: '', afterSeconds, isExpected: false };
    let [observed, due] = [nothingObserved, 0];
    for (let seconds = 0; seconds < 600; seconds += 5) {
      const alerts = seconds % (there + gone) < there ? [alert] : [];
      observed = observe(observed, alerts, {}, seconds * 1_000);
      due += dueNow(observed, alerts, {}, { nowMs: seconds * 1_000, lateMs: 0 }).begun.length;
    }

    expect(due > 0).toBe(isSent);
  },
);
