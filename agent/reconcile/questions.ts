import type { Answer, Kept, Question } from '../../roles/model/observed.ts';
import type { Clock, Files, Questions } from '../../roles/model/ports.ts';

/** A healthy server answers within this time. */
const patienceMs = 250;

/** Asks what a role needs to know. Remembers the answers to questions that a cycle need not wait for. */
export class Answers {
  readonly #questions: Questions;
  readonly #clock: Clock;
  readonly #late: () => void;
  readonly #before = new Map<string, Answer>();
  readonly #asking = new Map<string, Promise<Answer>>();

  /** `late`: called when an answer arrives that was not waited for. */
  constructor(questions: Questions, clock: Clock, late: () => void) {
    this.#questions = questions;
    this.#clock = clock;
    this.#late = late;
  }

  /**
   * The answer. If the answer to an unhurried question is late, the previous one is returned, or undefined for the
   * first.
   */
  async ask(key: string, question: Question): Promise<Answer | undefined> {
    if (question.kind !== 'http' || question.unhurried !== true) return this.#questions.ask(question);
    const asking = this.#asking.get(key) ?? this.#begin(key, question);
    const answered = new AbortController();
    const tooLate = this.#clock.sleep(patienceMs, answered.signal).then(() => undefined);
    const answer = await Promise.race([asking, tooLate]);
    answered.abort();
    if (answer !== undefined) return answer;
    const before = this.#before.get(key);
    void asking.then((late) => {
      // A server that is always slow and always gives the same answer brings nothing new.
      if (!isSame(before, late)) this.#late();
    });
    return before;
  }

  #begin(key: string, question: Question): Promise<Answer> {
    const asking = this.#questions.ask(question).then((answer) => {
      this.#asking.delete(key);
      this.#before.set(key, answer);
      return answer;
    });
    this.#asking.set(key, asking);
    return asking;
  }
}

function isSame(before: Answer | undefined, now: Answer): boolean {
  return before?.ok === now.ok && (!before.ok || !now.ok || before.status === now.status);
}

interface Remembered {
  readonly answer: Answer;
  /** The checksum of the file when the question was asked. */
  readonly sha256: string;
  readonly askedMs: number;
}

export interface KeptParts {
  readonly questions: Questions;
  readonly files: Pick<Files, 'inspect'>;
  readonly clock: Clock;
}

/** Asks, and remembers the output of programs that are expensive to run, for as long as the question allows. */
export class KeptAnswers implements Questions {
  readonly #parts: KeptParts;
  readonly #remembered = new Map<string, Remembered>();

  constructor(parts: KeptParts) {
    this.#parts = parts;
  }

  /** The answer, or the previous one if it is still valid. Errors are never remembered. */
  async ask(question: Question): Promise<Answer> {
    const { questions, clock } = this.#parts;
    if (question.kind !== 'program' || question.kept === undefined) return questions.ask(question);
    const key = question.argv.join('\0');
    // The file is read before the question is asked. So a change during the answer is noticed.
    const sha256 = await this.#sumOf(question.kept);
    const remembered = this.#remembered.get(key);
    if (remembered !== undefined && this.#counts(remembered, sha256, question.kept)) return remembered.answer;
    const askedMs = clock.monotonicMs();
    const answer = await questions.ask(question);
    if (answer.ok && answer.status === 0) this.#remembered.set(key, { answer, sha256, askedMs });
    else this.#remembered.delete(key);
    return answer;
  }

  /** Call it after a command or a restart. It may have changed an answer without changing its file. */
  forget(): void {
    this.#remembered.clear();
  }

  #counts({ sha256, askedMs }: Remembered, now: string, { forMs }: Kept): boolean {
    return sha256 === now && this.#parts.clock.monotonicMs() - askedMs < forMs;
  }

  async #sumOf({ file }: Kept): Promise<string> {
    return (await this.#parts.files.inspect(file))?.sha256 ?? '';
  }
}
