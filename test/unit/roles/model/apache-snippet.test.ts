import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { apacheDirectives } from '../../../../roles/model/apache-directives.ts';
import { readSnippet } from '../../../../roles/model/apache-snippet.ts';
import { WebSettings } from '../../../../roles/web/settings.ts';
import { apacheConfig } from '../../../../roles/web/templates.ts';
import { readAsApache } from '../../../support/apache-reader.ts';

/** The module of Apache that has each directive. */
const modules: Readonly<Record<string, readonly string[]>> = {
  core: ['AddDefaultCharset', 'ErrorDocument', 'FileETag', 'ForceType'],
  alias: ['Redirect', 'RedirectMatch', 'RedirectPermanent', 'RedirectTemp'],
  dir: ['DirectoryIndex', 'DirectorySlash', 'FallbackResource'],
  env: ['SetEnv'],
  expires: ['ExpiresActive', 'ExpiresByType', 'ExpiresDefault'],
  headers: ['Header'],
  mime: ['AddCharset', 'AddEncoding', 'AddLanguage', 'AddType'],
  rewrite: ['RewriteBase', 'RewriteCond', 'RewriteEngine', 'RewriteRule'],
  setenvif: ['BrowserMatch', 'BrowserMatchNoCase', 'SetEnvIf', 'SetEnvIfNoCase'],
};

describe('the Apache directives of an application', () => {
  it.each([
    ['', []],
    ['# only this\n\n  FallbackResource /index.php  ', ['FallbackResource /index.php']],
    [
      'rewriteengine on\nRewriteRule ^old$ /new [R=301,L]',
      ['RewriteEngine on', 'RewriteRule "^old$" /new "[R=301,L]"'],
    ],
    ['RewriteRule "^a b$" "/c d" [NC]', ['RewriteRule "^a b$" "/c d" "[NC]"']],
    ['RewriteRule ^a\\ b$ /c [L]', ['RewriteRule "^a\\ b$" /c "[L]"']],
    [`RewriteRule '^say-"it"$' /c`, [`RewriteRule '^say-"it"$' /c`]],
    [
      'RewriteRule .* - [E=HTTP_AUTHORIZATION:%{HTTP:Authorization}]',
      ['RewriteRule ".*" - "[E=HTTP_AUTHORIZATION:%{HTTP:Authorization}]"'],
    ],
    ['RewriteCond %{HTTPS} !=on', ['RewriteCond "%{ENV:MUSTER_HTTPS}" "!=on"']],
    ['RewriteCond %{REQUEST_FILENAME} !-f', ['RewriteCond "%{REQUEST_FILENAME}" "!-f"']],
    ['RewriteCond %{DOCUMENT_ROOT}/cache/$1.html -f', ['RewriteCond "%{DOCUMENT_ROOT}/cache/$1.html" -f']],
    [`RewriteCond expr "%{REQUEST_METHOD} == 'POST' && %{HTTP_HOST} =~ /^www/"`, undefined],
    ['Header\tset Cache-Control "max-age=60"', ['Header set Cache-Control "max-age=60"']],
    ['Header always edit Set-Cookie (.*) "$1; Secure"', undefined],
    [`Header set X-Quote "say \\"it\\""`, ['Header set X-Quote "say \\"it\\""']],
    [`Header set X-Late yes "expr=%{REQUEST_STATUS} == 404"`, undefined],
    ['Header unset ETag\nFileETag None', undefined],
    ['SetEnv SHOP_MODE live\nSetEnvIf X-Forwarded-Proto https HTTPS=on', undefined],
    [`ErrorDocument 404 '100% gone: %{REQUEST_URI}'`, ['ErrorDocument 404 "100% gone: %{REQUEST_URI}"']],
    ['Redirect gone /old\nRedirect 301 /a https://b.example/\nRedirectMatch ^/c(.*) /d$1', undefined],
  ])('%j is accepted', (text, lines) => {
    const { lines: written, faults } = readSnippet(text);

    expect(faults).toEqual([]);
    if (lines !== undefined) expect(written).toEqual(lines);
  });

  it.each([
    [`# a\0${' '.repeat(200)}CustomLog "|/usr/bin/touch /run/pwned" combined`, 'control character'],
    ['Header set X "a\u2028b"', 'control character'],
    ['# a \\', 'next line'],
    ['Header set a "\\', 'next line'],
    ['Header set a "b', 'quote'],
    ['Header set "a"b', 'quote'],
    ['</Directory>', '</Directory> is not allowed'],
    ['"Header" set a b', 'is not allowed'],
    ['Include /etc/passwd', 'Include is not allowed'],
    ['SetHandler server-status', 'SetHandler is not allowed'],
    ['AddType proxy:unix:/run/php/other.sock|fcgi://x .html', 'an example is image/webp .webp'],
    ['ForceType application/x-httpd-cgi', 'an example'],
    ['Header set Content-Type server-status', 'an example'],
    ['Header set Content-Length 2', 'an example'],
    ['Header always add transfer-encoding: chunked', 'an example'],
    ['Header edit Content-Length .* 2', 'an example'],
    ['Header echo ^Content', 'an example'],
    ['SetEnv ap_trust_cgilike_cl 1', 'an example'],
    ['RewriteRule ^ - [E=ap_trust_cgilike_cl:1]', 'is not allowed'],
    ['Header set X %{x}x', 'an example'],
    ['Header set X "expr=%{file:/etc/passwd}"', 'an example'],
    [`Header set X y "expr=file('/etc/passwd') =~ /root/"`, 'an example'],
    [`Header set X y "expr=-f '/etc/passwd'"`, 'an example'],
    ['Header set X ${PATH}', '${…}'],
    ['ErrorDocument 404 %{file:/etc/passwd}', 'an example'],
    ['ErrorDocument 404 "%{escape:%{file:/etc/passwd}}"', 'an example'],
    ['ErrorDocument 404 %{NO_SUCH_VARIABLE}', 'an example'],
    ['ErrorDocument 999 gone', 'an example'],
    ['ErrorDocument 404 ""', 'an example'],
    ['Redirect %{file:/etc/passwd}', 'an example'],
    ['RedirectMatch 301 /%{file:/etc/passwd}', 'an example'],
    ['RedirectMatch 301 /a', 'an example'],
    ['Redirect /a /b /c', 'an example'],
    ['RewriteBase / /', 'an example'],
    ['RewriteRule ^ http://10.0.0.1/ [P,L]', 'the flag P is not allowed'],
    ['RewriteRule ^ http://10.0.0.1/ "[P]"', 'the flag P is not allowed'],
    [`RewriteRule ^ http://10.0.0.1/ '[L, proxy ]'`, 'the flag proxy is not allowed'],
    ['RewriteRule ^ - [H=x]', 'the flag H=x is not allowed'],
    ['RewriteRule ^ - [T=server-status]', 'the flag T=server-status is not allowed'],
    ['RewriteRule ^ - [E=php_admin_value:open_basedir=/]', 'is not allowed'],
    ['RewriteRule ^ - [E=%{HTTP:Name}:x]', 'is not allowed'],
    ['RewriteRule ^ - [E=proxy-sendcl:1]', 'is not allowed'],
    ['RewriteRule ^ unix:/run/x|fcgi://y', 'http or https'],
    ['RewriteRule ^ /%{LA-F:REMOTE_USER}', 'the variable %{LA-F:REMOTE_USER}'],
    ['RewriteRule ^ / [L] [P]', 'an example'],
    ['RewriteCond /etc/shadow -f', 'only for files of the application'],
    ['RewriteCond %{DOCUMENT_ROOT}/../../secret !-s', 'only for files of the application'],
    ['RewriteCond %{DOCUMENT_ROOT}/%1 -d', 'only for files of the application'],
    ['RewriteCond /etc/shadow -F', 'the test -F is not allowed'],
    [`RewriteCond expr "-f '/etc/shadow'"`, 'this expression is not allowed'],
    ['SetEnv PHP_ADMIN_VALUE "open_basedir=/"', 'an example'],
    ['SetEnv proxy-sendcl 1', 'an example'],
    ['SetEnv muster 1', 'an example'],
    ['SetEnvIf Request_URI ^ a=b Http_Proxy=x', 'an example'],
    [`Header set X ${'é'.repeat(4_100)}`, 'too long'],
  ])('%j is refused', (line, why) => {
    expect(readSnippet(`DirectorySlash On\n\n${line}\nDirectorySlash Off`)).toEqual({
      lines: ['DirectorySlash On', 'DirectorySlash Off'],
      faults: [{ line: 3, why: expect.stringContaining(why) }],
    });
  });

  it.each(Object.entries(apacheDirectives))('%s accepts its own example', (name, { example }) => {
    expect(readSnippet(`${name} ${example}`).faults).toEqual([]);
  });

  it('may contain only directives of modules that Apache loads', () => {
    const settings = WebSettings.parse({});
    const config = apacheConfig({ hostname: 'a', address: '10.0.0.1', threads: 25, settings, balancers: [] });

    expect(Object.values(modules).flat().sort()).toEqual(Object.keys(apacheDirectives).sort());
    for (const name of Object.keys(modules).filter((one) => one !== 'core')) {
      expect(config).toContain(`LoadModule ${name}_module `);
    }
  });

  it('means the same for Apache as for the check, with any characters', () => {
    const oneOf = (all: string): fc.Arbitrary<string> => fc.constantFrom(...all.split(''));
    const characters = fc.oneof(
      { weight: 40, arbitrary: oneOf(`"'\\\\<>#%\${}[]|,;=:!^()/- aPé`) },
      { weight: 1, arbitrary: oneOf('\t\n\r\0\u0085\u2028') },
    );
    const word = fc
      .tuple(fc.constantFrom('', '"', "'"), fc.string({ unit: characters, maxLength: 8 }))
      .map(([quote, inside]) => `${quote}${inside}${quote}`);
    const forms = fc.constantFrom(
      'W',
      '# W',
      'ErrorDocument 404 W',
      'Header set X W',
      'Header edit X W b',
      'SetEnv A W',
      'SetEnvIf A W b=c',
      'RedirectMatch W /b',
      'RewriteRule W /b',
      'RewriteRule a W [L]',
      'RewriteCond a W',
      'W\n</Directory>',
    );
    const text = fc.tuple(forms, word).map(([form, inside]) => form.replace('W', () => inside));
    let taken = 0;
    fc.assert(
      fc.property(fc.array(text, { maxLength: 2 }), (texts) => {
        const said = texts.join('\n');
        const { lines, faults } = readSnippet(said);
        const read = readAsApache(lines.join('\n'));
        expect(read).toHaveLength(lines.length);
        for (const { name } of read) expect(apacheDirectives).toHaveProperty(name);
        if (faults.length > 0) return;
        taken += lines.length;
        expect(read).toEqual(readAsApache(said.replaceAll('\t', ' ')));
      }),
      { numRuns: 3_000 },
    );

    expect(taken).toBeGreaterThan(500);
  });
});
