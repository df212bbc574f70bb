import { stripVTControlCharacters, styleText } from 'node:util';

type Style = Parameters<typeof styleText>[0];
export type Paint = (style: Style, text: string) => string;

/** Colours text if the output should have colours. */
export function painter(output: { readonly colour: boolean }): Paint {
  return (style, text) => (output.colour ? styleText(style, text, { validateStream: false }) : text);
}

const graphemes = new Intl.Segmenter('en', { granularity: 'grapheme' });
const wide =
  /^(\p{Emoji_Presentation}|[\u1100-\u115f\u2e80-\u303e\u3041-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6])/u;

/** How many terminal columns a text needs. Colour codes need none. */
export function width(text: string): number {
  const segments = graphemes.segment(stripVTControlCharacters(text));
  return [...segments].reduce((sum, { segment }) => sum + (wide.test(segment) ? 2 : 1), 0);
}

/** Converts text from outside (a name, the output of a program) to one line without control characters. */
export function oneLine(text: string): string {
  return stripVTControlCharacters(text)
    .replaceAll(/[\s\p{Cc}\p{Bidi_Control}]+/gu, ' ')
    .trim();
}

/** Removes control characters from a line of a file, because they could change the terminal. Keeps the indentation. */
export function harmless(line: string): string {
  return stripVTControlCharacters(line).replaceAll(/[^\t\P{Cc}]|\p{Bidi_Control}/gu, '');
}
