import { expect, test } from 'vitest';
import { mostTokenMinutes, mostTokenUses } from '../../../../../coordinator/cli/arguments.ts';
import {
  ChangeReport,
  schemaVersion,
  TokenReport,
  TokensReport,
} from '../../../../../coordinator/protocol/cluster.ts';
import { TokenOptions } from '../../../../../roles/model/token.ts';
import { fakeClient } from '../../../../support/fake-client.ts';
import { muster } from '../../../../support/fake-context.ts';

test('create prints the commands to stdout, and the limits to stderr', async () => {
  const { code, stdout, stderr } = await muster('token create');

  expect([code, stdout]).toEqual([0, 'curl … | sh\n\nwithout curl:\nwget … | sh\n']);
  expect(stderr).toBe(
    'Valid until 2026-01-01T13:00:00.000Z, for 10 machines. To revoke it: muster token revoke taaaaaaaaaaaa\n',
  );
});

test.each([
  ['token create', 'token for 10 within 60 min'],
  ['token create --uses 1 --minutes 10080', 'token for 1 within 10080 min'],
  ['token create --uses 1000 --minutes 1 --json', 'token for 1000 within 1 min'],
  ['token revoke taaaaaaaaaaaa', 'taaaaaaaaaaaa revoked'],
])('%s', async (line, order) => {
  const client = fakeClient();

  expect((await muster(line, { client })).code).toBe(0);
  expect(client.orders).toEqual([order]);
});

test('the CLI has the same limits for uses and minutes as the API', () => {
  const most = { uses: mostTokenUses, lifetimeMinutes: mostTokenMinutes };

  expect(TokenOptions.safeParse(most).success).toBe(true);
  expect(TokenOptions.safeParse({ ...most, uses: mostTokenUses + 1 }).success).toBe(false);
  expect(TokenOptions.safeParse({ ...most, lifetimeMinutes: mostTokenMinutes + 1 }).success).toBe(false);
});

test('ls prints the state of each token', async () => {
  const { stdout } = await muster('token ls');

  expect(stdout).toBe(
    [
      'TOKEN          STATE    EXPIRES    USES LEFT  NODES',
      'taaaaaaaaaaaa  good     in 54 min          9  naaaaaaaaaaaa',
      'tbbbbbbbbbbbb  revoked  in 54 min         10  -',
      '',
    ].join('\n'),
  );
});

test('without tokens, ls says how to create one', async () => {
  const client = fakeClient({ tokens: async () => ({ schemaVersion, tokens: [] }) });

  expect((await muster('token ls', { client })).stdout).toContain('muster token create');
});

test('revoke prints the answer', async () => {
  expect((await muster('token revoke taaaaaaaaaaaa')).stdout).toBe('taaaaaaaaaaaa is revoked\n');
});

test.each([
  ['token create --json', TokenReport],
  ['token ls --json', TokensReport],
  ['token revoke taaaaaaaaaaaa --json', ChangeReport],
])('%s prints only JSON', async (line, schema) => {
  const { stdout, stderr } = await muster(line, { colour: true, terminal: true });

  expect(schema.safeParse(JSON.parse(stdout)).error).toBeUndefined();
  expect(stderr).toBe('');
});
