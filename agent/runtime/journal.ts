import { Event, type NewEvent } from '../../roles/model/event.ts';
import { cutAfter } from '../../roles/model/plain-text.ts';
import type { Clock, Files } from '../../roles/model/ports.ts';

/** The number of events kept in memory for the API: about a week of an ordinary cluster. */
const keptEvents = 2_000;

/** The largest number of events that wait while the disk accepts no writes. The newest are kept. */
const mostUnwritten = 500;

/** A sentence may quote the output of an application. A few long ones would replace all other events. */
const longestSentence = 1_000;

/** Two files of this size hold about ten thousand sentences. */
const rotateAtBytes = 1024 * 1024;

/**
 * The history of this node in sentences. They are on disk, as one line of JSON each. The newest are also in
 * memory.
 */
export class Journal {
  readonly #files: Files;
  readonly #clock: Clock;
  readonly #path: string;
  readonly #events: Event[];
  readonly #listeners = new Set<(event: Event) => void>();
  #bytes: number;
  #unwritten: string[] = [];
  /** Whether the last write failed. */
  #isStuck = false;
  #next: number;
  #queue: Promise<void> = Promise.resolve();

  constructor(files: Files, clock: Clock, path: string, known: readonly Event[], bytes: number) {
    this.#files = files;
    this.#clock = clock;
    this.#path = path;
    this.#events = known.slice(-keptEvents);
    this.#bytes = bytes;
    this.#next = (known.at(-1)?.sequence ?? 0) + 1;
  }

  /**
   * Records one sentence and passes it to the listeners. Never rejects, because a full disk must not stop the
   * code that reports it. A sentence that cannot be written now is written together with a later one. While the disk
   * accepts no writes, callers do not wait for it: a write to a frozen disk fails only after many seconds.
   */
  async tell(telling: NewEvent): Promise<void> {
    const sentence = cutAfter(telling.sentence, longestSentence);
    const event: Event = { sequence: this.#next, at: this.#clock.now().toISOString(), ...telling, sentence };
    this.#next += 1;
    this.#events.push(event);
    if (this.#events.length > keptEvents) this.#events.shift();
    for (const listener of this.#listeners) listener(event);
    this.#unwritten = [...this.#unwritten, `${JSON.stringify(event)}\n`].slice(-mostUnwritten);
    this.#queue = this.#queue.then(() => this.#write());
    if (!this.#isStuck) await this.#queue;
  }

  /** Events after a sequence number, oldest first. At most the newest `limit` of them. */
  after(sequence: number, limit: number): readonly Event[] {
    const events = this.#events.filter((event) => event.sequence > sequence);
    return events.slice(Math.max(0, events.length - limit));
  }

  /** Calls `listener` for each new event. Returns a function that stops this. */
  listen(listener: (event: Event) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  async #write(): Promise<void> {
    const lines = this.#unwritten;
    if (lines.length === 0) return;
    try {
      await this.#append(lines.join(''));
      this.#unwritten = this.#unwritten.filter((line) => !lines.includes(line));
      this.#isStuck = false;
    } catch {
      // The events stay unwritten. The running agent still returns them to clients.
      this.#isStuck = true;
    }
  }

  async #append(text: string): Promise<void> {
    if (this.#bytes > rotateAtBytes) {
      const former = await this.#files.read(this.#path);
      await this.#files.write(`${this.#path}.1`, former ?? '', { mode: 0o600 });
      await this.#files.write(this.#path, '', { mode: 0o600 });
      this.#bytes = 0;
    }
    await this.#files.append(this.#path, text, { mode: 0o600 });
    this.#bytes += text.length;
  }
}

/** Opens the journal. A line that a power loss left incomplete is skipped. */
export async function openJournal(files: Files, clock: Clock, path: string): Promise<Journal> {
  const current = (await files.read(path)) ?? '';
  const former = (await files.read(`${path}.1`)) ?? '';
  // A write that a frozen disk delayed may have been repeated.
  const found = `${former}\n${current}`.split('\n').flatMap(parseLine);
  const events = [...new Map(found.map((event) => [event.sequence, event])).values()];
  // The next event after an incomplete line starts on a new line.
  if (current !== '' && !current.endsWith('\n')) await files.append(path, '\n', { mode: 0o600 });
  return new Journal(files, clock, path, events, current.length);
}

/** Versions before this one wrote events without an id. */
const StoredEvent = Event.extend({ id: Event.shape.id.default('event.without-id') });

function parseLine(line: string): Event[] {
  if (line.trim() === '') return [];
  try {
    return [StoredEvent.parse(JSON.parse(line))];
  } catch {
    return [];
  }
}
