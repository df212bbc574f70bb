import { expect, test } from 'vitest';
import { copyPosition, loggedQuestion } from '../../../../roles/db/copy-position.ts';

test.each([
  {
    when: 'a session with a former server_id wrote last',
    noted: '0-1-107\n',
    logged: '0-2-199\n',
    at: '0-2-199',
  },
  { when: 'the first primary has such a write', noted: '\n', logged: '0-2-9\n', at: '0-2-9' },
  { when: 'a new replica has an empty log', noted: '0-1-107\n', logged: '\n', at: '0-1-107' },
  { when: 'a replica did not log the last transaction', noted: '0-1-110', logged: '0-1-109', at: '0-1-110' },
  { when: 'nothing was written yet', noted: '', logged: '', at: '' },
])('the position of a copy is "$at" when $when', ({ noted, logged, at }) => {
  expect(copyPosition(noted, logged)).toBe(at);
});

test('a copy is refused if its server did not find the place in its log', () => {
  expect(() => copyPosition('0-1-107', 'NULL\n')).toThrow('a GTID position is like');
});

test('the server is asked for the place that mariadb-backup has noted', () => {
  const info =
    "name = \nbinlog_pos = filename 'binlog.000003', position '3546', GTID of the last change '0-1-107'\n";
  expect(loggedQuestion(info)).toBe("SELECT BINLOG_GTID_POS('binlog.000003', 3546)");
  expect(() => loggedQuestion("binlog_pos = filename 'a\\'); DROP', position '1'")).toThrow('did not note');
});
