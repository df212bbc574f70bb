import { readDirective } from '../model/apache-snippet.ts';
import { readWords, writeWord } from '../model/apache-words.ts';
import { type AccessRules, accessLines, closed, inside, originOf, requirementOf } from './access-rules.ts';
import { type Directive, directivesOf, isLiteral } from './htaccess-tree.ts';

/** A directive of a `.htaccess` file that has no effect, or another one than on other servers. */
interface HtaccessNote {
  readonly directive: string;
  /**
   * `ignored`: it has no effect. `closed`: muster does not support this access rule, so it denies access to the files that
   * the rule is for.
   */
  readonly effect: 'ignored' | 'closed';
}

/** What a `.htaccess` file means for its folder. */
export interface FolderRules {
  /** The lines for the `<Directory>` section of the folder. */
  readonly lines: readonly string[];
  readonly notes: readonly HtaccessNote[];
}

/** The endings of programs, as alternatives in a regular expression. */
export const programEndings = 'php\\d?|phtml|phar';

/** File names of programs, as a pattern of Apache. */
export const programNames = `(?i)\\.(${programEndings})$`;

/** Sections that Apache also accepts in `<Directory>`. */
const sections: Readonly<Record<string, string>> = {
  files: 'Files',
  filesmatch: 'FilesMatch',
  limit: 'Limit',
  limitexcept: 'LimitExcept',
};

/** Directives without effect on a node: muster compresses, lists no folder, and has PHP outside of Apache. */
const needless =
  /^(?:addoutputfilter(?:bytype)?|setoutputfilter|serversignature|index\w+|authtype|authname|auth\w*file|authbasic\w*)$/;

/** Translates a `.htaccess` file. If muster cannot read the file, it denies access to its folder. */
export function readHtaccess(text: string): FolderRules {
  const notes: HtaccessNote[] = [];
  const directives = directivesOf(text);
  if (directives !== undefined) return { lines: linesOf(directives, notes), notes };
  return { lines: [closed], notes: [{ directive: 'a section without an end', effect: 'closed' }] };
}

type Note = (directive: Directive, effect: HtaccessNote['effect']) => void;

/** The lines for the directives of one file, or of a section for some files of its folder. */
function linesOf(directives: readonly Directive[], notes: HtaccessNote[], section?: Directive): string[] {
  const note: Note = ({ name, text }, effect) => {
    // Only the whole line tells one rule from the others.
    const isWhole = effect === 'closed' || name === 'rewritecond' || name === 'rewriterule';
    notes.push({ directive: isWhole ? text : (/^<?\S+/.exec(text)?.[0] ?? name), effect });
  };
  const rewriting = new Rewriting(note);
  const access: Directive[] = [];
  const lines: string[] = [];
  for (const directive of directives) {
    const { name, words, body } = directive;
    if (isAccess(directive)) access.push(directive);
    else if (body !== undefined && sections[name] !== undefined && words.length > 0) {
      lines.push(...sectionLines(directive, linesOf(body, notes, directive)));
    } else if (body !== undefined) {
      const isRule = body.some(decidesAccess);
      note(directive, isRule ? 'closed' : 'ignored');
      if (isRule) access.push(directive);
    } else if (name === 'rewritecond' || name === 'rewriterule') lines.push(...rewriting.add(directive));
    else if (keepsPhpOff(name, words)) lines.push(...withoutPhp(section));
    else lines.push(...plainLines(directive, section, note));
  }
  return access.length === 0 ? lines : [...lines, ...accessLines(rulesOf(access, note))];
}

function plainLines(directive: Directive, section: Directive | undefined, note: Note): string[] {
  const read = readDirective(directive.text);
  if ('line' in read) return [read.line];
  const closing = withoutOtherPrograms(directive, section);
  if (closing.length > 0) note(directive, 'closed');
  else if (!isNeedless(directive.name, directive.words)) note(directive, 'ignored');
  return closing;
}

const otherEnding = new RegExp(`^\\.?(?!(?:${programEndings}|php\\d+|phps)$)(\\w+)$`, 'i');

/** Closes the files that a directive gives to PHP, for example `.html`. muster would show their code to visitors. */
function withoutOtherPrograms({ name, words }: Directive, section: Directive | undefined): string[] {
  const [handler = '', ...endings] = words;
  if (!/php/i.test(handler)) return [];
  if (name === 'sethandler' || name === 'forcetype') {
    return section === undefined || /ph(?:p|tml|\()/i.test(section.text) ? [] : [closed];
  }
  if ((name !== 'addhandler' && name !== 'addtype') || section !== undefined) return [];
  const others = endings.flatMap((one) => otherEnding.exec(one)?.[1] ?? []);
  return others.length === 0
    ? []
    : [`<FilesMatch "(?i)[.](${others.join('|')})$">`, `  ${closed}`, '</FilesMatch>'];
}

function sectionLines({ name, words }: Directive, lines: readonly string[]): string[] {
  if (lines.length === 0) return [];
  // `<Files ~ "pattern">` is the older form of `<FilesMatch "pattern">`.
  const [section = '', names] =
    name === 'files' && words[0] === '~' ? ['FilesMatch', words.slice(1)] : [sections[name], words];
  const written = names.map((word) => writeWord(word, 'conf')).join(' ');
  return [`<${section} ${written}>`, ...lines.map((line) => `  ${line}`), `</${section}>`];
}

function isAccess({ name }: Directive): boolean {
  return /^(?:require|order|allow|deny|satisfy|requireall|requireany|requirenone)$/.test(name);
}

/** The same for a section that contains such a directive. */
function decidesAccess(directive: Directive): boolean {
  return isAccess(directive) || directive.body?.some(decidesAccess) === true;
}

function rulesOf(directives: readonly Directive[], note: Note): AccessRules {
  const named = (name: string): readonly Directive[] => directives.filter((one) => one.name === name);
  const origins = (name: string): readonly string[] =>
    named(name).flatMap((one) => {
      const origin = originOf(one.words);
      if (origin === undefined) note(one, 'closed');
      // muster does not know who is denied by an unsupported rule, so it denies everybody.
      return origin ?? (name === 'deny' ? 'all granted' : []);
    });
  const order = named('order').at(-1)?.words.join('').toLowerCase();
  return {
    requires: directives.flatMap((one) => requireLines(one, note)),
    allow: origins('allow'),
    deny: origins('deny'),
    ...(order === undefined ? {} : { order: order === 'deny,allow' ? order : 'allow,deny' }),
    any: named('satisfy').at(-1)?.words[0]?.toLowerCase() === 'any',
  };
}

function requireLines(directive: Directive, note: Note): string[] {
  const { name, words, body } = directive;
  if (/^(?:order|allow|deny|satisfy)$/.test(name)) return [];
  if (body !== undefined && (name === 'requireall' || name === 'requireany')) {
    const container = name === 'requireall' ? 'RequireAll' : 'RequireAny';
    return inside(
      container,
      body.flatMap((one) => requireLines(one, note)),
    );
  }
  const requirement = name === 'require' ? requirementOf(words) : undefined;
  if (requirement === undefined && name.startsWith('require')) note(directive, 'closed');
  return [requirement === undefined ? closed : `Require ${requirement}`];
}

/** Whether a directive exists to keep PHP from running in a folder, for example in one with uploads. */
function keepsPhpOff(name: string, words: readonly string[]): boolean {
  const said = words.join(' ').toLowerCase();
  if (name === 'php_flag' || name === 'php_admin_flag') return /^engine (?:off|0)$/.test(said);
  if (name === 'removehandler' || name === 'removetype') return /\.?php/.test(said);
  // Names such as application/x-httpd-php choose a version of PHP.
  if (name === 'sethandler') return !/php/.test(said);
  return name === 'addhandler' && !/^\S*php/.test(said) && /\.?php/.test(said);
}

/** Closes the PHP files of a folder, or of a section that is for PHP files. */
function withoutPhp(section: Directive | undefined): string[] {
  if (section === undefined) return [`<FilesMatch "${programNames}">`, `  ${closed}`, '</FilesMatch>'];
  return section.text.toLowerCase().includes('php') ? [closed] : [];
}

function isNeedless(name: string, words: readonly string[]): boolean {
  if (name === 'options')
    return !words.some((word) => /^\+?(?:Indexes|Includes|ExecCGI|MultiViews|All)/i.test(word));
  // Apache itself never passes the header Proxy to programs.
  if (name === 'requestheader') return words.join(' ').toLowerCase() === 'unset proxy';
  return needless.test(name);
}

/**
 * Rules of mod_rewrite with their conditions. A rule that muster does not support is replaced by one that never
 * matches, so that the flags of other rules still count the same rules. If such a rule forbids pages, it forbids them
 * without its conditions. If its pattern is not supported either, it forbids all pages.
 */
class Rewriting {
  readonly #note: Note;
  #conditions: string[] = [];
  #isComplete = true;

  constructor(note: Note) {
    this.#note = note;
  }

  /** Returns the lines that are complete with this directive. */
  add(directive: Directive): readonly string[] {
    const read = readDirective(directive.text);
    if (directive.name === 'rewritecond') {
      if ('line' in read) this.#conditions.push(read.line);
      else this.#refuse(directive);
      return [];
    }
    const [conditions, isComplete] = [this.#conditions, this.#isComplete];
    this.#conditions = [];
    this.#isComplete = true;
    if ('line' in read && isComplete) return [...conditions, read.line];
    const [pattern = '', , flags = ''] =
      readWords(directive.text.slice('RewriteRule'.length).trim(), 'rewrite') ?? [];
    const has = (flag: RegExp): boolean =>
      flags
        .slice(1, -1)
        .split(',')
        .some((one) => flag.test(one.trim()));
    const forbids = has(/^(?:F|forbidden|R=403)$/i) && pattern !== '';
    this.#note(directive, forbids ? 'closed' : 'ignored');
    if (forbids) return [`RewriteRule ${writeWord(isLiteral(pattern) ? pattern : '^', 'rewrite')} - "[F]"`];
    return [`RewriteRule "(?!)" -${has(/^(?:C|chain)$/i) ? ' "[C]"' : ''}`];
  }

  #refuse(directive: Directive): void {
    this.#isComplete = false;
    this.#note(directive, 'ignored');
  }
}
