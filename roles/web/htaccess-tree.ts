import { readWords } from '../model/apache-words.ts';
import { controlCharacter } from '../model/plain-text.ts';
import { hasModule } from './templates.ts';

/** One directive, or a section with the directives in it. */
export interface Directive {
  /** In lower case. A section has the name without `<`. */
  readonly name: string;
  /** The whole directive, as it was written. */
  readonly text: string;
  /** Empty if muster cannot read them. */
  readonly words: readonly string[];
  /** Only for a section. */
  readonly body?: readonly Directive[];
}

/** The version that all Debian releases have, for `<IfVersion>`. */
const apacheVersion = 2.4;

/** Real files nest three or four sections. Thousands would exhaust the stack. */
const deepestSection = 16;

/**
 * The directives of a `.htaccess` file. Conditions that depend only on the server are already decided. Undefined if a
 * section is not closed, or nested too deeply.
 */
export function directivesOf(text: string): readonly Directive[] | undefined {
  const open: { readonly start: Directive; readonly body: Directive[] }[] = [];
  let body: Directive[] = [];
  for (const plain of joinedLines(text)) {
    const end = /^<\/(\w+)\s*>$/.exec(plain)?.[1]?.toLowerCase();
    if (end === undefined) {
      const directive = directiveOf(plain);
      if (!plain.startsWith('<')) body.push(directive);
      else if (open.length >= deepestSection) return undefined;
      else {
        open.push({ start: directive, body });
        body = [];
      }
      continue;
    }
    const section = open.pop();
    if (section?.start.name !== end) return undefined;
    const applies = conditions[end]?.(section.start.words);
    const inner = body;
    body = section.body;
    if (applies === undefined) body.push({ ...section.start, body: inner });
    else if (applies) body.push(...inner);
  }
  return open.length === 0 ? body : undefined;
}

/** The lines that are not empty and no comments. A backslash continues a line in the next one. */
function* joinedLines(text: string): Generator<string> {
  let before = '';
  for (const line of text.split(/\r?\n/)) {
    if (line.endsWith('\\')) {
      before += line.slice(0, -1);
      continue;
    }
    const plain = `${before}${line}`.replaceAll('\t', ' ').trim();
    before = '';
    if (plain !== '' && !plain.startsWith('#')) yield plain;
  }
}

function directiveOf(text: string): Directive {
  const [, name = '', rest = ''] = /^<?([^\s>]+)\s*(.*?)>?$/s.exec(text) ?? [];
  const plain = (text.startsWith('<') ? rest : text.slice(name.length)).trim();
  return { name: name.toLowerCase(), text, words: (isLiteral(plain) && readWords(plain, 'conf')) || [] };
}

/** Whether Apache reads a text as it is. It would replace `${…}`, and a line would end at some control characters. */
export function isLiteral(text: string): boolean {
  return !text.includes('${') && !controlCharacter.test(text);
}

/** Apache's module for PHP, which nodes do not have. */
const phpModule = /^(?:mod_)?php\d*(?:\.c|_module)$/;

/** Whether the directives of a section apply. */
const conditions: Readonly<Record<string, (words: readonly string[]) => boolean>> = {
  // PHP settings for this module are read too, so that the deploy can name them.
  ifmodule: ([name = '']) => {
    return name.startsWith('!') ? !hasModule(name.slice(1)) : hasModule(name) || phpModule.test(name);
  },
  // No variable is defined when Apache starts.
  ifdefine: ([name = '']) => name.startsWith('!'),
  ifversion: (words) => {
    const [, not, operator = '', version] = /^(!?)([<>=]*) ?(\d+\.\d+)/.exec(words.join(' ')) ?? [];
    const sign = { '-1': '<', 0: '=', 1: '>' }[Math.sign(apacheVersion - Number(version))] ?? '';
    return (operator || '=').includes(sign) !== (not === '!');
  },
};
