import { expect, test } from 'vitest';
import { readManifest } from '../../../agent/apps/read-manifest.ts';
import { examplesFrom } from '../../lab/harness/manual.ts';

test('docs/wordpress.md has the examples that its test needs, and a valid manifest', async () => {
  const { commands, files } = await examplesFrom('wordpress');

  expect(commands.map((text) => text.trim().split('\n').at(-1))).toEqual([
    'cp -rL debian/usr/share/wordpress blog',
    'muster app deploy blog ./blog',
    'muster app deploy blog ./blog',
    'muster app deploy blog ./blog',
  ]);
  expect([...files.keys()]).toEqual([
    'blog/muster.app.yml',
    'blog/wp-config.php',
    'blog/wp-content/db.php',
    'blog/wp-content/object-cache.php',
    'blog/wp-content/mu-plugins/caches.php',
  ]);
  expect(readManifest(files.get('blog/muster.app.yml')).writable).toEqual(['wp-content/uploads']);
});

test.each([
  {
    topic: 'applications',
    ends: [
      'ssh root@10.0.0.11',
      'muster app deploy shop ./shop',
      'muster cert request --domain shop.example',
    ],
    paths: [],
  },
  {
    topic: 'mediawiki',
    ends: [
      'muster db credentials wiki',
      'muster app deploy wiki ./wiki',
      'muster app run wiki -- php maintenance/update.php --quick',
    ],
    paths: ['wiki/ClusterSettings.php'],
  },
  {
    topic: 'dokuwiki',
    ends: [
      'muster app create wiki --domain wiki.example',
      'muster app deploy wiki ./wiki',
      'muster app deploy wiki ./wiki',
    ],
    paths: ['wiki/muster.app.yml'],
  },
  {
    topic: 'laravel',
    ends: ['ln -sfn ../storage/app/public notes/public/storage', 'muster app deploy notes ./notes'],
    paths: ['notes/muster.app.yml'],
  },
  {
    topic: 'symfony',
    ends: ['APP_ENV=prod php notes/bin/console cache:warmup', 'muster app deploy notes ./notes'],
    paths: ['notes/config/packages/prod/cluster.yaml', 'notes/muster.app.yml'],
  },
])('docs/$topic.md has the examples that its test needs', async ({ topic, ends, paths }) => {
  const { commands, files } = await examplesFrom(topic);

  expect(commands.slice(0, ends.length).map((text) => text.trim().split('\n').at(-1))).toEqual(ends);
  expect([...files.keys()]).toEqual(paths);
  for (const [path, text] of files) if (path.endsWith('.yml')) expect(() => readManifest(text)).not.toThrow();
});
