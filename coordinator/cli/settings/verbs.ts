import { asMusterError, MusterError } from '../../../roles/model/errors.ts';
import { type Consent, requireAnswer } from '../consent.ts';
import type { Context, Edited } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { type AsData, answer } from '../render/answer.ts';
import { assign } from './assign.ts';
import { type ChangeOptions, propose } from './propose.ts';
import { commentedText, parseSettings, settingsText } from './text.ts';

/** `muster settings edit`: opens the settings in the operator's editor, with a description above each key. */
export async function settingsEdit(context: Context, consent: Consent): Promise<number> {
  requireAnswer(context, consent);
  const client = await context.connect();
  const before = await client.settings();
  const { schema } = await client.settingsSchema();
  const edited = await context.operator.edit(commentedText(before.settings, schema), 'muster.yml');
  const settings = parseSettings(edited.text, edited.path);
  if (settings === undefined) {
    await edited.done();
    context.err.write('The file is empty. Nothing was changed.\n');
    return exitCodes.ok.code;
  }
  const code = await propose(context, before, settings, consent).catch((error: unknown) => {
    throw withPath(asMusterError(error), edited);
  });
  await edited.done();
  return code;
}

/** Adds the path of the operator's text to the error, so that the text does not have to be typed again. */
function withPath(error: MusterError, { path }: Edited): MusterError {
  return new MusterError(error.code, {
    what: error.message,
    why: `${error.why}; your text is kept in ${path}`,
    next: 'muster settings edit',
    cause: error,
  });
}

/** `muster settings set KEY=VALUE…`: applies all of them or none. */
export async function settingsSet(
  context: Context,
  assignments: readonly string[],
  options: ChangeOptions,
): Promise<number> {
  const client = await context.connect();
  const before = await client.settings();
  const { schema } = await client.settingsSchema();
  return propose(context, before, assign(before.settings, schema, assignments), options);
}

/** `muster settings show`: all settings, with defaults filled in. */
export async function settingsShow(context: Context, options: AsData): Promise<number> {
  const client = await context.connect();
  answer(context, await client.settings(), options, ({ settings }) => settingsText(settings));
  return exitCodes.ok.code;
}
