import type { WordSyntax } from './apache-words.ts';

/** The arguments that an application may use with one Apache directive. */
export interface ApacheDirective {
  /** Default: `conf`. */
  readonly syntax?: WordSyntax;
  /** Matches the allowed arguments, joined by line breaks. */
  readonly takes: RegExp;
  /** Allowed arguments. The error message for refused arguments shows them. */
  readonly example: string;
  /** Returns the error in arguments that match `takes`. Undefined if there is none. */
  readonly fault?: (args: readonly string[]) => string | undefined;
}

/** Matches arguments in this order. Each pattern is the source of a regular expression. */
function inOrder(...patterns: readonly string[]): RegExp {
  return new RegExp(`^${patterns.join('\\n')}$`, 'i');
}

function many(pattern: string): string {
  return `${pattern}(?:\\n${pattern})*`;
}

const any = '.*';
const flag = '(?:on|off)';
const token = '[\\w.+-]+';
const urlPath = '/.*';
const localPath = '[\\w./@~+-]+';
/** A target without an expression. Apache evaluates expressions in some targets (mod_alias.c). */
const target = '(?:/|https?://)(?:[^%\\n]|%(?!\\{))*';

/**
 * A content type that is not the name of a handler. A handler can be a program, a page of Apache itself, or
 * the PHP of another application.
 */
const mediaType =
  '(?!httpd/|application/x-httpd|application/x-type-map|text/x-server-parsed)[a-z]+/[\\w.+-]+(?:; ?charset=[\\w-]+)?';

/**
 * Variables that an application must not set, because Apache, PHP-FPM or muster act on them. Variables with a
 * hyphen control Apache (`proxy-…`, `no-…`, `force-…`). Apache ignores the case of letters.
 */
const reserved =
  'PHP_(?:ADMIN_)?VALUE|\\w*PROXY\\w*|LD_\\w*|FCGI_\\w*|SCRIPT_\\w*|PATH\\w*|DOCUMENT_ROOT|HOME|USER|SHELL|NOKEEPALIVE|AP_\\w*|MUSTER\\w*';
/** `no-gzip` and `no-brotli` are usual in rules for files that are already compressed. */
const variable = `(?:no-gzip|no-brotli|(?!(?:${reserved})(?!\\w))[a-z_]\\w*)`;
const variables = many(`(?:!?${variable}|${variable}=.*)`);

/**
 * The variables that are allowed in expressions (util_expr_eval.c). An unknown variable makes the
 * configuration invalid. Functions are not allowed, because they can read files.
 */
const value =
  '%\\{(?:HTTP_(?:HOST|USER_AGENT|REFERER|COOKIE|ACCEPT)|REQUEST_(?:METHOD|SCHEME|URI|STATUS)|SERVER_(?:NAME|PORT)|REMOTE_ADDR|QUERY_STRING|CONTENT_TYPE|PATH_INFO|HTTPS|(?:req|http|resp|reqenv|env):[\\w-]+)\\}';
const valueText = `(?:[^%\\\\\\n]|%(?!\\{)|${value})*`;

const regex = '=~ *(?:/[^/\\n]*/|m#[^#\\n]*#)i?';
const operand = `(?:${value}|'[^'%$\\\\\\n]*'|-?\\d+)`;
const comparison = `(?:! *)?${operand} *(?:(?:[!=]=|[<>]=?|-(?:eq|ne|lt|le|gt|ge)) *${operand}|${regex})`;
const condition = `${comparison}(?: *(?:&&|\\|\\|) *${comparison})*`;

const errorStatus = '(?:40\\d|41[0-7]|42[12346]|42[89]|431|451|50[0-8]|51[01])';
const redirect = '(?:permanent|temp|seeother|30[12378])';
/** A pattern that Apache does not read as a status. */
const notStatus = '(?!\\d|(?:permanent|temp|seeother|gone)\\n).+';
const period =
  '(?:[AM]\\d+|(?:access|now|modification)(?: plus)?(?: \\d+ (?:year|month|week|day|hour|minute|second)s?)+)';

/**
 * All applications share the connections from the balancer. With a wrong length, the rest of an answer would count as the
 * answer to the next request, which may be for another application. `Header echo` could copy a length too.
 */
const headerName = '(?!(?:content-type|content-length|transfer-encoding):?(?:\\n|$))[\\w-]+:?';
const headerValue = `(?:(?!expr=)(?:[^%\\\\\\n]|%%|%[tDlib]|%\\{[\\w-]+\\}[es])*|expr=${valueText})`;
const when = `(?:\\n(?:env=!?[\\w-]+|expr=${condition}))?`;
const headers = [
  `(?:set|setifempty|add|append|merge)\\n${headerName}\\n${headerValue}`,
  `unset\\n${headerName}`,
  `edit\\*?\\n${headerName}\\n${any}\\n${headerValue}`,
];

const ruleFlags = new RegExp(
  `^(?:B|BNP|C|chain|DPI|discardpath|END|F|forbidden|G|gone|L|last|NC|nocase|NE|noescape|NS|nosubreq|PT|passthrough|QSA|qsappend|QSD|qsdiscard|QSL|qslast|(?:R|redirect)(?:=(?:${redirect}|${errorStatus}))?|(?:S|skip)=\\d+|(?:T|type)=${mediaType}|(?:CO|cookie)=.+|(?:E|env)=!?${variable}(?::.*)?)$`,
  'i',
);
const wholeCondition = inOrder(condition);
const conditionFlags = /^(?:NC|nocase|OR|ornext|NV|novary)$/i;

function flagFault(flags: string | undefined, allowed: RegExp): string | undefined {
  const wrong = flags
    ?.slice(1, -1)
    .split(',')
    .find((one) => !allowed.test(one.trim()));
  return wrong === undefined ? undefined : `the flag ${wrong.trim()} is not allowed`;
}

/**
 * Refuses variables such as `LA-U` and `LA-F`. For these, mod_rewrite looks up other pages, also by file
 * name.
 */
function variableFault(text: string): string | undefined {
  const found = /%\{(?!(?:[a-z]\w*|(?:HTTP|ENV):[\w-]+)\}).{0,40}/i.exec(text)?.[0];
  return found === undefined ? undefined : `the variable ${found} is not allowed`;
}

function ruleFault([, to = '', flags]: readonly string[]): string | undefined {
  if (/^(?!https?:)[a-z][\w+.-]*:/i.test(to)) return 'a target must be a path, or a URL with http or https';
  return variableFault(to) ?? variableFault(flags ?? '') ?? flagFault(flags, ruleFlags);
}

/** A path that is inside the application for every request. */
const ownFile =
  /^%\{(?:REQUEST_FILENAME|SCRIPT_FILENAME|DOCUMENT_ROOT)\}(?:%\{(?:REQUEST_URI|HTTP_HOST|SERVER_NAME)\}|\$\d(?![$%])|[\w/@+~-]|\\?\.(?=\w))*$/i;

function conditionFault([tested = '', pattern = '', flags]: readonly string[]): string | undefined {
  if (tested.toLowerCase() === 'expr' && !wholeCondition.test(pattern)) {
    return 'this expression is not allowed; use a comparison, for example "%{REQUEST_METHOD} == \'POST\'"';
  }
  if (/^!?-[FU]$/.test(pattern)) return `the test ${pattern} is not allowed`;
  if (/^!?-[fdslLhx]$/.test(pattern) && !ownFile.test(tested)) {
    return `${pattern} is allowed only for files of the application, for example %{REQUEST_FILENAME} ${pattern}`;
  }
  return variableFault(tested) ?? flagFault(flags, conditionFlags);
}

/**
 * The Apache directives that an application may use for its own folder: caching, redirects, rewriting, types,
 * headers. No directive may read another folder, run a program, open a port, or change access to anything
 * outside the application. Every accepted line must also be valid for Apache: one wrong line makes the
 * configuration of all sites invalid. Only regular expressions are left for Apache to check.
 */
export const apacheDirectives: Readonly<Record<string, ApacheDirective>> = {
  AddCharset: { takes: inOrder(token, many(token)), example: 'UTF-8 .txt' },
  AddDefaultCharset: { takes: inOrder(token), example: 'UTF-8' },
  AddEncoding: { takes: inOrder(token, many(token)), example: 'x-gzip .gz' },
  AddLanguage: { takes: inOrder(token, many(token)), example: 'de .de' },
  AddType: { takes: inOrder(mediaType, many(token)), example: 'image/webp .webp' },
  BrowserMatch: { takes: inOrder('.+', variables), example: '"^bad-robot" ROBOT' },
  BrowserMatchNoCase: { takes: inOrder('.+', variables), example: '"^bad-robot" ROBOT' },
  DirectoryIndex: { takes: inOrder(many(localPath)), example: 'index.php index.html' },
  DirectorySlash: { takes: inOrder(flag), example: 'Off' },
  ErrorDocument: { takes: inOrder(errorStatus, `(?=.)${valueText}`), example: '404 "No such page"' },
  ExpiresActive: { takes: inOrder(flag), example: 'On' },
  ExpiresByType: {
    takes: inOrder(`(?:${mediaType}|[a-z]+/\\*)`, period),
    example: 'image/webp "access plus 1 month"',
  },
  ExpiresDefault: { takes: inOrder(period), example: '"access plus 1 hour"' },
  FallbackResource: { takes: inOrder(localPath), example: '/index.php' },
  FileETag: { takes: inOrder(many('(?:[+-]?(?:INode|MTime|Size)|All|None)')), example: 'MTime Size' },
  ForceType: { takes: inOrder(`(?:none|${mediaType})`), example: 'text/plain' },
  Header: {
    takes: inOrder(`(?:(?:always|onsuccess)\\n)?(?:${headers.join('|')})${when}`),
    example: 'set Cache-Control "max-age=60"',
  },
  Redirect: {
    takes: inOrder(`(?:(?:${redirect}\\n)?${urlPath}\\n${target}|(?:gone|${errorStatus})\\n${urlPath})`),
    example: '301 /old https://shop.example/new',
  },
  RedirectMatch: {
    takes: inOrder(`(?:(?:${redirect}\\n.+|${notStatus})\\n${target}|(?:gone|${errorStatus})\\n.+)`),
    example: '301 ^/old/(.*) /new/$1',
  },
  RedirectPermanent: { takes: inOrder(urlPath, target), example: '/old /new' },
  RedirectTemp: { takes: inOrder(urlPath, target), example: '/old /new' },
  RewriteBase: { takes: inOrder(urlPath), example: '/' },
  RewriteCond: {
    syntax: 'rewrite',
    takes: inOrder(any, `${any}(?:\\n\\[.+\\])?`),
    example: '%{REQUEST_FILENAME} !-f',
    fault: conditionFault,
  },
  RewriteEngine: { takes: inOrder(flag), example: 'On' },
  RewriteRule: {
    syntax: 'rewrite',
    takes: inOrder(any, `.+(?:\\n\\[.+\\])?`),
    example: '^old$ /new [R=301,L]',
    fault: ruleFault,
  },
  SetEnv: { takes: inOrder(`${variable}(?:\\n.*)?`), example: 'SHOP_MODE live' },
  SetEnvIf: {
    takes: inOrder('[\\w-]+', '.+', variables),
    example: 'Request_URI "^/api/" SHOP_API=yes',
  },
  SetEnvIfNoCase: {
    takes: inOrder('[\\w-]+', '.+', variables),
    example: 'User-Agent "bad-robot" ROBOT',
  },
};
