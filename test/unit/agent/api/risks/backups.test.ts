import { expect, it } from 'vitest';
import { backupRisks } from '../../../../../agent/api/risks/backups.ts';
import { backupMark } from '../../../../../roles/model/backup.ts';
import type { Details } from '../../../../../roles/model/facts.ts';
import { recordOf, viewOf } from '../../../../support/sketches.ts';

const outside = { backup: { target: '/mnt/nas' } };

it.each<{ what: string; words: Details; settings: Record<string, unknown>; codes: readonly string[] }>([
  { what: 'backups elsewhere', words: { backup: 'works' }, settings: outside, codes: [] },
  { what: 'backups in the cluster', words: { backup: 'works' }, settings: {}, codes: ['backup-inside'] },
  {
    what: 'backups on a node',
    words: {},
    settings: { backup: { target: 'sftp:root@b1:/b' } },
    codes: ['backup-inside'],
  },
  { what: 'no backup yet', words: {}, settings: outside, codes: [] },
  { what: 'a full target', words: { backup: 'no space' }, settings: outside, codes: ['backup-failed'] },
  {
    what: 'a damaged backup',
    words: { backup: 'works', check: 'a table is damaged' },
    settings: outside,
    codes: ['backup-unchecked'],
  },
])('$what: $codes', ({ words, settings, codes }) => {
  const node = { [backupMark.name]: backupMark.value };
  const view = viewOf({
    ordinal: 1,
    roles: ['db', 'web'],
    details: { node, db: { serves: 'primary', ...words } },
  });
  const database = { primary: recordOf(1).id, since: '2026-01-01T00:00:00.000Z', epoch: 1 };
  expect(backupRisks({ ...view, settings, database }).map(({ code }) => code)).toEqual(codes);
});

it('no voter with a database', () => {
  const view = viewOf({ ordinal: 1, roles: ['web'] }, { ordinal: 2, roles: ['db', 'web'] });
  const database = { primary: recordOf(2).id, since: '2026-01-01T00:00:00.000Z', epoch: 1 };
  expect(backupRisks({ ...view, settings: outside, database }).map(({ next }) => next)).toEqual([
    'muster role set b1 db',
  ]);
});
