import { expect, it } from 'vitest';
import { privateFileWarnings } from '../../../../agent/apps/private-files.ts';

it.each([
  { paths: ['index.php', 'dump.sql', 'config.php.bak'], folder: '.', named: 'dump.sql, config.php.bak,' },
  { paths: ['logs/app.log'], folder: '.', named: 'logs/app.log,' },
  { paths: ['a.sql', 'b.sql', 'c.sql', 'd.sql', 'e~'], folder: '.', named: 'c.sql and 2 more' },
  { paths: ['public/old.sql.gz', 'dump.sql'], folder: 'public', named: 'download public/old.sql.gz,' },
])('a deploy names $named', ({ paths, folder, named }) => {
  expect(privateFileWarnings(paths, folder)).toEqual([expect.stringContaining(named)]);
});

it.each([
  { paths: ['public/index.php', 'dump.sql'], folder: 'public' },
  { paths: ['sql/tables.sql', 'sql/.htaccess'], folder: '.' },
  { paths: ['vendor/library/schema.sql'], folder: '.' },
])('a deploy does not warn of $paths', ({ paths, folder }) => {
  expect(privateFileWarnings(paths, folder)).toEqual([]);
});
