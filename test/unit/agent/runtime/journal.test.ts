import { describe, expect, it } from 'vitest';
import { openJournal } from '../../../../agent/runtime/journal.ts';
import { FakeClock } from '../../../support/fake-clock.ts';
import { FakeFiles } from '../../../support/fake-files.ts';

const path = '/var/lib/muster/journal.ndjson';
const id = 'web.ready';

describe('the journal', () => {
  it('adds the number and the time to an event, and keeps it over a restart', async () => {
    const [files, clock] = [new FakeFiles(), new FakeClock()];
    const journal = await openJournal(files, clock, path);
    await journal.tell({ kind: 'info', id, sentence: 'one' });
    await clock.advance(1_000);
    await journal.tell({ kind: 'drift', role: 'web', id, sentence: 'two' });
    const again = await openJournal(files, clock, path);
    expect(again.after(0, 10)).toEqual([
      { sequence: 1, at: '2026-01-01T00:00:00.000Z', kind: 'info', id, sentence: 'one' },
      { sequence: 2, at: '2026-01-01T00:00:01.000Z', kind: 'drift', role: 'web', id, sentence: 'two' },
    ]);
    await again.tell({ kind: 'info', id, sentence: 'three' });
    expect(again.after(2, 10).map((event) => event.sequence)).toEqual([3]);
  });

  it('shortens a very long sentence', async () => {
    const journal = await openJournal(new FakeFiles(), new FakeClock(), path);
    await journal.tell({ kind: 'error', id, sentence: 'a'.repeat(3_000_000) });
    expect(journal.after(0, 1)[0]?.sentence).toMatch(/^a{1000}…$/);
  });

  it('reads lines of versions without ids, and ignores an incomplete line', async () => {
    const files = new FakeFiles({
      [path]: '{"sequence":7,"at":"2026-01-01T00:00:00.000Z","kind":"info","sentence":"whole"}\n{"seq',
    });
    const journal = await openJournal(files, new FakeClock(), path);
    expect(journal.after(0, 10)).toMatchObject([{ id: 'event.without-id', sentence: 'whole' }]);
    await journal.tell({ kind: 'info', id, sentence: 'next' });
    const again = await openJournal(files, new FakeClock(), path);
    expect(again.after(0, 10).map((event) => event.sentence)).toEqual(['whole', 'next']);
  });

  it('returns the newest events up to the limit', async () => {
    const journal = await openJournal(new FakeFiles(), new FakeClock(), path);
    for (const sentence of ['a', 'b', 'c']) await journal.tell({ kind: 'info', id, sentence });
    expect(journal.after(0, 2).map((event) => event.sentence)).toEqual(['b', 'c']);
  });

  it('passes events to a listener until it stops', async () => {
    const journal = await openJournal(new FakeFiles(), new FakeClock(), path);
    const received: string[] = [];
    const stop = journal.listen((event) => received.push(event.sentence));
    await journal.tell({ kind: 'info', id, sentence: 'a' });
    stop();
    await journal.tell({ kind: 'info', id, sentence: 'b' });
    expect(received).toEqual(['a']);
  });

  it('starts a new file when the old one is large, and reads both', async () => {
    const files = new FakeFiles();
    const journal = await openJournal(files, new FakeClock(), path);
    for (let count = 0; count < 1_100; count += 1)
      await journal.tell({ kind: 'info', id, sentence: 'x'.repeat(1_000) });
    expect(files.text(path)?.length).toBeLessThan(500_000);
    const again = await openJournal(files, new FakeClock(), path);
    expect(again.after(0, 2_000).map((event) => event.sequence)).toEqual(
      Array.from({ length: 1_100 }, (_, index) => index + 1),
    );
  });

  it('keeps events while the disk is full, and writes them later', async () => {
    const files = new FakeFiles();
    const journal = await openJournal(files, new FakeClock(), path);
    files.refusals.set(path, 'no space left');
    await journal.tell({ kind: 'info', id, sentence: 'while full' });
    expect(journal.after(0, 10).map((event) => event.sentence)).toEqual(['while full']);
    files.refusals.clear();
    await journal.tell({ kind: 'info', id, sentence: 'after' });
    await journal.tell({ kind: 'info', id, sentence: 'later' });
    await expect.poll(() => files.text(path)).toContain('later');
    const again = await openJournal(files, new FakeClock(), path);
    expect(again.after(0, 10).map((event) => event.sentence)).toEqual(['while full', 'after', 'later']);
  });

  it('delays only the first event while the disk is frozen', async () => {
    const files = new FakeFiles();
    const journal = await openJournal(files, new FakeClock(), path);
    files.refusals.set(path, 'the disk does not answer');
    await journal.tell({ kind: 'info', id, sentence: 'first' });
    files.append = () => new Promise(() => undefined);
    await journal.tell({ kind: 'info', id, sentence: 'second' });
    expect(journal.after(0, 10)).toHaveLength(2);
  });

  it('ignores an event that was written twice', async () => {
    const files = new FakeFiles();
    const journal = await openJournal(files, new FakeClock(), path);
    await journal.tell({ kind: 'info', id, sentence: 'one' });
    files.put(path, `${files.text(path) ?? ''}${files.text(path) ?? ''}`);
    expect((await openJournal(files, new FakeClock(), path)).after(0, 10)).toHaveLength(1);
  });
});
