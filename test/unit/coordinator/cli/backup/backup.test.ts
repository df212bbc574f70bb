import { describe, expect, it, test } from 'vitest';
import { momentOf } from '../../../../../coordinator/cli/backup/moment.ts';
import type { BackupRequest } from '../../../../../coordinator/protocol/backups.ts';
import { backupAnswers } from '../../../../support/fake-backups.ts';
import { fakeClient } from '../../../../support/fake-client.ts';
import { muster, type Outcome } from '../../../../support/fake-context.ts';

const now = new Date('2026-01-01T12:00:00.000Z');

async function play(
  line: string,
  answer?: string,
): Promise<Outcome & { readonly requests: readonly BackupRequest[] }> {
  const requests: BackupRequest[] = [];
  const client = { ...fakeClient(), ...backupAnswers(requests) };
  const operator = {
    pause: async () => undefined,
    canAnswer: answer !== undefined,
    answer: async () => answer ?? '',
  };
  return { ...(await muster(line, { client, operator, now: () => now })), requests };
}

describe('a moment', () => {
  it.each([
    ['10 minutes ago', '2026-01-01T11:50:00.000Z'],
    ['1 day ago', '2025-12-31T12:00:00.000Z'],
    ['2026-01-01T10:00:00Z', '2026-01-01T10:00:00.000Z'],
  ])('%s is %s', (text, at) => {
    expect(momentOf(text, now).toISOString()).toBe(at);
  });

  it.each(['10 minutes', 'yesterday', '5', '2026-01-02T00:00:00Z', '2026-13-01', ''])(
    '%s is refused',
    (text) => {
      expect(() => momentOf(text, now)).toThrow(expect.objectContaining({ code: 'request-invalid' }));
    },
  );
});

test('muster backup ls shows where the backups are, and each one', async () => {
  const { code, stdout: out } = await play('backup ls');
  expect(code).toBe(0);
  expect(out).toContain('inside the cluster');
  expect(out).toContain('2026-01-01 02:00:00');
  expect(out).toContain('30 s ago');
});

test.each<{ line: string; answer?: string; code: number; requests: readonly BackupRequest[] }>([
  { line: 'backup now', code: 0, requests: [{ does: 'copy' }] },
  { line: 'backup verify', code: 0, requests: [{ does: 'verify' }] },
  {
    line: 'db restore shop --to 2026-01-01T10:00:00Z',
    code: 0,
    requests: [{ does: 'restore', database: 'shop', to: '2026-01-01T10:00:00.000Z' }],
  },
  { line: 'db restore shop --replace --yes', code: 0, requests: [{ does: 'replace', database: 'shop' }] },
  {
    line: 'db restore shop --replace',
    answer: 'shop',
    code: 0,
    requests: [{ does: 'replace', database: 'shop' }],
  },
  { line: 'db restore shop --replace', answer: 'yes', code: 1, requests: [] },
  { line: 'db restore shop --replace', code: 2, requests: [] },
  { line: 'db restore shop', code: 2, requests: [] },
  { line: 'db restore shop --to 2026-01-01T10:00:00Z --replace', code: 2, requests: [] },
])('muster $line, answered with $answer, ends with $code', async ({ line, answer, code, requests }) => {
  expect(await play(line, answer)).toMatchObject({ code, requests });
});

test('muster backup now does not take an earlier task of another node for its own', async () => {
  const answers = backupAnswers();
  const client = {
    ...fakeClient(),
    ...answers,
    backups: async () => ({ ...(await answers.backups()), node: 'b2' }),
  };
  const { code, stderr } = await muster('backup now', { client, operator: { pause: async () => undefined } });
  expect(code).toBe(1);
  expect(stderr).toContain('b2 has taken over the backups from b3');
});

test('muster backup now waits for a node that has lost the backups only for a moment', async () => {
  const answers = backupAnswers();
  const nodes = ['b2', 'b2', 'b3'];
  const client = {
    ...fakeClient(),
    ...answers,
    backups: async () => ({ ...(await answers.backups()), node: nodes.shift() ?? '' }),
  };
  const { code } = await muster('backup now', { client, operator: { pause: async () => undefined } });
  expect({ code, nodes }).toEqual({ code: 0, nodes: [] });
});
