import * as z from 'zod';

/**
 * Control characters and Unicode's line separators. In a generated text they could end a line or a value. The
 * text after them would then have another meaning.
 */
export const controlCharacter = /[\p{Cc}\u2028\u2029]/u;

/** One line of text that may be inserted into generated texts. Each of them quotes it in its own way. */
export const PlainText = z.string().refine((text) => !controlCharacter.test(text), {
  error: 'a text must not contain a control character or a line break',
});

/** Code points such as U+FFFF, which Unicode reserves. systemd refuses a unit or an environment file that contains one. */
export const noncharacter = /\p{Noncharacter_Code_Point}/u;

/** PHP-FPM replaces this word with the name of the pool in variables and PHP settings. No quoting prevents it. */
export const poolVariable = '$pool';

/** The first `characters` of a text. An ellipsis follows if there are more. */
export function cutAfter(text: string, characters: number): string {
  return text.length <= characters ? text : `${text.slice(0, characters)}…`;
}
