import { MusterError } from '../../../../roles/model/errors.ts';
import { StatementScanner } from './statement-scanner.ts';
import { translateStatement } from './translate-statement.ts';

/** Enough to recognize the words below, with the space after them. */
const longestWord = 10;

/** Longer statements contain data, and pass unchanged. */
const mostHeldBytes = 4 * 1024 * 1024;

/**
 * Translates a dump while it is read. Statements that add rows (INSERT, REPLACE) pass byte for byte and are never held in
 * memory. Other statements are translated as a whole: see `translateStatement`.
 */
export class DumpTranslator {
  /** What was changed, in short sentences, and how often. */
  readonly changes = new Map<string, number>();
  readonly #scanner = new StatementScanner();
  #mode: 'start' | 'comment' | 'rows' | 'other' = 'start';
  /** The beginning of a statement that is too short to recognize it. */
  #rest: Buffer = Buffer.alloc(0);
  #held: Buffer[] = [];
  #heldBytes = 0;
  #delimiter = ';';
  #database: string | undefined;
  #hasCollation = false;

  /** Translates the next part. Throws `request-invalid` if the dump has several databases. */
  push(chunk: Buffer): Buffer {
    const data = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    this.#rest = Buffer.alloc(0);
    return this.#translate(data, false);
  }

  /** Returns what is left after the last part. */
  end(): Buffer {
    const rest = this.#translate(this.#rest, true);
    return Buffer.concat([rest, ...(this.#held.length === 0 ? [] : [this.#finish()])]);
  }

  #translate(data: Buffer, isLast: boolean): Buffer {
    const out: Buffer[] = [];
    let at = 0;
    while (at < data.length) {
      const from = at;
      if (this.#mode === 'start') {
        at = this.#begin(data, at, isLast);
        out.push(data.subarray(from, at));
        if (this.#mode !== 'start' || at === data.length) continue;
        this.#rest = data.subarray(at);
        break;
      }
      const end = this.#mode === 'comment' ? data.indexOf('\n', at) + 1 || -1 : this.#scanner.endOf(data, at);
      at = end === -1 ? data.length : end;
      const part = data.subarray(from, at);
      if (this.#mode === 'other') out.push(...this.#hold(part, end !== -1));
      else out.push(part);
      if (end !== -1) this.#mode = 'start';
    }
    return Buffer.concat(out);
  }

  /** Recognizes the next statement. Returns where it begins, or where more data are needed to recognize it. */
  #begin(data: Buffer, from: number, isLast: boolean): number {
    let at = from;
    while (at < data.length && (data[at] as number) <= 32) at += 1;
    const word = data.toString('latin1', at, at + longestWord);
    if (word.length < longestWord && !isLast) return at;
    if (/^delimiter\s/i.test(word)) {
      const end = data.indexOf('\n', at);
      if (end === -1 && !isLast) return at;
      const line = data.toString('latin1', at, end === -1 ? data.length : end);
      this.#delimiter = /^\S+\s+(\S+)/.exec(line)?.[1] ?? ';';
      this.#scanner.setDelimiter(this.#delimiter);
      this.#mode = 'comment';
    } else if (/^(#|--\s)/.test(word)) this.#mode = 'comment';
    else this.#mode = /^(insert|replace)\s/i.test(word) ? 'rows' : 'other';
    return at;
  }

  #hold(part: Buffer, isWhole: boolean): readonly Buffer[] {
    this.#held.push(part);
    this.#heldBytes += part.length;
    if (isWhole) return [this.#finish()];
    if (this.#heldBytes <= mostHeldBytes) return [];
    this.#mode = 'rows';
    return this.#release();
  }

  #release(): readonly Buffer[] {
    const held = this.#held;
    [this.#held, this.#heldBytes] = [[], 0];
    return held;
  }

  /** Translates the statement that was held. */
  #finish(): Buffer {
    const whole = Buffer.concat(this.#release());
    const { text, changes, collation, selects } = translateStatement(whole.toString('latin1'));
    if (selects !== undefined) this.#select(selects);
    for (const change of changes) this.#note(change);
    if (collation === undefined || this.#hasCollation) return Buffer.from(text, 'latin1');
    // Tables and routines that are created later compare their texts with those of the dump.
    this.#hasCollation = true;
    this.#note(`default collation of the database -> ${collation}`);
    return Buffer.from(`ALTER DATABASE COLLATE ${collation}${this.#delimiter} ${text}`, 'latin1');
  }

  #select(database: string): void {
    this.#database ??= database;
    if (this.#database === database) return;
    const [first, other] = [this.#database, database].map(decoded);
    throw new MusterError('request-invalid', {
      what: `the dump contains several databases: ${first} and ${other}`,
      why: `the import ended before ${other}; the statements before it were executed`,
      next: `mariadb-dump ${other} > ${other}.sql on the old server; then import each database alone`,
    });
  }

  #note(change: string): void {
    const sentence = decoded(change);
    this.changes.set(sentence, (this.changes.get(sentence) ?? 0) + 1);
  }
}

/** The text of bytes that were read as one character each. */
function decoded(bytes: string): string {
  return Buffer.from(bytes, 'latin1').toString();
}

/** Translates a dump while it is read. */
export async function* translated(
  source: AsyncIterable<Uint8Array>,
  translator: DumpTranslator,
): AsyncGenerator<Buffer> {
  for await (const chunk of source)
    yield translator.push(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length));
  yield translator.end();
}
