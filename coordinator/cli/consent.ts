import { MusterError } from '../../roles/model/errors.ts';
import type { Context } from './context.ts';

/** The `--yes` option. */
export interface Consent {
  readonly yes: boolean;
}

/** A question for yes or no, or a name that the operator has to type. */
type Question = string | { readonly type: string };

/** Asks the operator, unless `--yes` is given. After a no, says that nothing was changed. Throws `answer-needed`. */
export async function isConfirmed(context: Context, consent: Consent, question: Question): Promise<boolean> {
  requireAnswer(context, consent);
  if (consent.yes) return true;
  const isYes =
    typeof question === 'string'
      ? await context.operator.confirm(question)
      : (await context.operator.answer(`To confirm, type ${question.type}:`)) === question.type;
  if (!isYes) context.err.write('Nothing was changed.\n');
  return isYes;
}

/** Fails early if a later question needs a terminal and there is none. */
export function requireAnswer(context: Context, consent: Consent): void {
  if (consent.yes || context.operator.canAnswer) return;
  throw new MusterError('answer-needed', {
    what: 'this command asks for confirmation, but there is no terminal',
    why: 'muster asks before it makes this change; nothing was changed',
    next: 'the same command with --yes',
  });
}
