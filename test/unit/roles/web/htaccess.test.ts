import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { apacheDirectives } from '../../../../roles/model/apache-directives.ts';
import { readHtaccess } from '../../../../roles/web/htaccess.ts';
import { readAsApache } from '../../../support/apache-reader.ts';
import { frameworkFiles } from '../../../support/htaccess-files.ts';

const linesOf = (text: string): readonly string[] => readHtaccess(text).lines.map((line) => line.trim());
const denied = 'Require all denied';
const granted = 'Require all granted';
const private_ = 'Header set Cache-Control "private, no-store"';

describe('the access rules of a .htaccess file', () => {
  it.each([
    ['Require all denied', [denied]],
    ['deny from all', [denied]],
    ['Order allow,deny', [denied]],
    ['Order deny,allow', [granted]],
    ['Order deny,allow\nDeny from all\nAllow from all', [granted]],
    ['Order allow,deny\nAllow from all\nDeny from all', [denied]],
    [
      'Order Deny,Allow\nDeny from all\nAllow from 10.1. 2001:db8::/32',
      ['Require ip 10.1 2001:db8::/32', private_],
    ],
    [
      'Order Allow,Deny\nAllow from all\nDeny from 192.0.2.7\nDeny from env=ROBOT',
      ['<RequireAll>', granted, 'Require not ip 192.0.2.7', 'Require not env ROBOT', '</RequireAll>'],
    ],
    [
      'Require ip 10.0.0.0/8\nRequire local',
      ['<RequireAny>', 'Require ip 10.0.0.0/8', 'Require local', '</RequireAny>', private_],
    ],
    [
      '<RequireAll>\nRequire all granted\nRequire not ip 192.0.2.7\n</RequireAll>',
      ['<RequireAll>', granted, 'Require not ip 192.0.2.7', '</RequireAll>'],
    ],
    // Both apply, unless `Satisfy Any` says that one of them is enough.
    ['Require all granted\nOrder allow,deny', ['<RequireAll>', granted, denied, '</RequireAll>']],
    ['Satisfy Any\nRequire valid-user\nAllow from all', ['<RequireAny>', denied, granted, '</RequireAny>']],
    ['Satisfy Any', []],
    ['<Files "*.sql">\nDeny from all\n</Files>', ['<Files "*.sql">', denied, '</Files>']],
    [
      '<Files ~ "\\.(bak|sql)$">\nDeny from all\n</Files>',
      ['<FilesMatch "\\\\.(bak|sql)$">', denied, '</FilesMatch>'],
    ],
    [
      '<LimitExcept GET POST>\nDeny from all\n</LimitExcept>',
      ['<LimitExcept GET POST>', denied, '</LimitExcept>'],
    ],
    ['<IfModule !mod_authz_core.c>\nDeny from all\n</IfModule>', []],
    ['<IfModule mod_authz_core.c>\nRequire all denied\n</IfModule>', [denied]],
    ['<IfModule !authz_core_module>\nDeny from all\n</IfModule>', []],
    [
      '<IfVersion < 2.4>\nAllow from all\n</IfVersion>\n<IfVersion >= 2.4>\nRequire all denied\n</IfVersion>',
      [denied],
    ],
    ['Deny from \\\nall', [denied]],
  ])('%j becomes %j', (text, lines) => {
    expect(readHtaccess(text).notes.filter(({ directive }) => !directive.includes('valid-user'))).toEqual([]);
    expect(linesOf(text)).toEqual(lines);
  });

  it.each([
    ['Require valid-user', denied],
    ['Require host example.org', denied],
    ['Require all granted extra', denied],
    ['Require ip ${ADDRESS}', denied],
    ['Deny from all\nAllow from example.org', denied],
    ['Order allow,deny\nAllow from all\nDeny from example.org', denied],
    ['<RequireNone>\nRequire ip 192.0.2.7\n</RequireNone>', denied],
    ['<If "%{HTTP_HOST} == \'a\'">\nRequire all denied\n</If>', denied],
    ['<If "true">\n<Files a>\nDeny from all\n</Files>\n</If>', denied],
    ['<Files "${X}">\nDeny from all\n</Files>', denied],
    ['<Files a>\nRequire all granted', denied],
    ['RewriteCond %{LA-U:REMOTE_USER} ^$\nRewriteRule ^secret - [F]', 'RewriteRule "^secret" - "[F]"'],
    ['AddType application/x-httpd-php .php .html htm', '<FilesMatch "(?i)[.](html|htm)$">'],
    ['<Files list>\nForceType application/x-httpd-php\n</Files>', denied],
    ['RewriteRule ^${X} - [F]', 'RewriteRule "^" - "[F]"'],
  ])('%j is not supported, so it denies access, and the deploy says so', (text, line) => {
    expect(linesOf(text)).toContain(line);
    expect(readHtaccess(text).notes).toContainEqual(expect.objectContaining({ effect: 'closed' }));
  });
});

describe('other directives of a .htaccess file', () => {
  it.each([
    ['php_value memory_limit 1G', 'php_value'],
    ['<IfModule mod_php7.c>\nphp_flag display_errors off\n</IfModule>', 'php_flag'],
    ['Options +Indexes', 'Options'],
    ['AddHandler application/x-httpd-ea-php83 .php', 'AddHandler'],
    ['RewriteRule ^ http://10.0.0.1/ [P]', 'RewriteRule ^ http://10.0.0.1/ [P]'],
    ['Options +MultiViews', 'Options'],
    ['<If "true">\nHeader set A b\n</If>', '<If'],
  ])('%j is ignored, and the deploy says so', (text, directive) => {
    expect(readHtaccess(text).notes).toEqual([{ directive, effect: 'ignored' }]);
  });

  it('Options that muster has anyway, and settings for compression, are no matter for the deploy', () => {
    const text = 'Options -Indexes -MultiViews +FollowSymLinks\nAddOutputFilterByType DEFLATE text/html';

    expect(readHtaccess(text)).toEqual({ lines: [], notes: [] });
  });

  it('a rule that is ignored changes no other rule', () => {
    const text =
      'RewriteCond %{HTTP_HOST} a\nRewriteRule ^a http://x/ [P,C]\nRewriteRule ^b /b\nRewriteRule ^c /c';

    expect(linesOf(text)).toEqual([
      'RewriteRule "(?!)" - "[C]"',
      'RewriteRule "^b" /b',
      'RewriteRule "^c" /c',
    ]);
  });

  it.each([
    'php_flag engine off',
    'SetHandler none',
    'RemoveHandler .php .phtml',
    'AddHandler cgi-script .php .pl',
  ])('%s closes the PHP files of the folder', (text) => {
    expect(linesOf(text)).toEqual(['<FilesMatch "(?i)\\.(php\\d?|phtml|phar)$">', denied, '</FilesMatch>']);
  });
});

describe('the .htaccess file of', () => {
  it.each(frameworkFiles)('$name is read', ({ text, lines, ignored = [] }) => {
    const { notes } = readHtaccess(text);

    expect(notes.map(({ directive }) => directive)).toEqual(ignored);
    expect(linesOf(text)).toEqual(expect.arrayContaining([...lines]));
  });
});

it('no .htaccess file can leave its section or add another directive', () => {
  const sections = ['Files', 'FilesMatch', 'Limit', 'LimitExcept', 'RequireAll', 'RequireAny'];
  const allowed = [
    ...Object.keys(apacheDirectives),
    'Require',
    ...sections.flatMap((one) => [`<${one}`, `</${one}`]),
  ];
  const word = fc.string({
    unit: fc.constantFrom(...`"'\\\\<>#$\{}[]~=!/- a1.,\t\0\r\u2028`.split('')),
    maxLength: 8,
  });
  const form = fc.constantFrom(
    'W',
    'Require W',
    'Deny from W',
    'AddType php W',
    'RewriteCond a W\nRewriteRule W - [F]',
    '<Files W>\nRequire all denied\n</Files>',
    '<FilesMatch "W">\nW\n</FilesMatch>',
    '<IfModule W>\nW\n</IfModule>',
    '<RequireAll>\nRequire W\n</RequireAll>',
    'W\n</Directory>',
  );
  const text = fc.tuple(form, word).map(([line, inside]) => line.replaceAll('W', () => inside));
  fc.assert(
    fc.property(fc.array(text, { maxLength: 3 }), (texts) => {
      const open: string[] = [];
      for (const { name: first } of readAsApache(readHtaccess(texts.join('\n')).lines.join('\n'))) {
        const name = first.replace(/>$/, '');
        expect(allowed).toContain(name);
        if (name.startsWith('</')) expect(name).toBe(`</${open.pop() ?? ''}`);
        else if (name.startsWith('<')) open.push(name.slice(1));
      }
      expect(open).toEqual([]);
    }),
    { numRuns: 3_000 },
  );
});

it('closes a folder whose sections are nested thousands of times', () => {
  const { notes } = readHtaccess('<a>\n'.repeat(7_000) + '</a>\n'.repeat(7_000));
  expect(notes).toMatchObject([{ effect: 'closed' }]);
});
