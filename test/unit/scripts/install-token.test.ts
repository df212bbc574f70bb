import { existsSync, rmSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { MusterError } from '../../../roles/model/errors.ts';
import { sha256 } from '../../../roles/model/fingerprint.ts';
import { decodeToken, encodeToken, type Token } from '../../../roles/model/token.ts';
import { InstallStage } from '../../support/install-stage.ts';

const token: Token = {
  id: 'tabcdefghijkl',
  secret: Buffer.from('0123456789abcdef').toString('base64url'),
  clusterId: 'cabcdefghijkl',
  addresses: ['10.0.0.1', '10.0.0.2'],
  pin: `sha256//${'A'.repeat(43)}=`,
  expiresAt: '2026-01-02T03:04:05.000Z',
};
const good = encodeToken(token);

/** A token with this content. */
function encoded(content: unknown): string {
  const body = `muster1.${Buffer.from(JSON.stringify(content)).toString('base64url')}`;
  return `${body}.${sha256(body).slice(0, 8)}`;
}

function refusalOf(text: string): MusterError {
  try {
    decodeToken(text);
  } catch (error) {
    if (error instanceof MusterError) return error;
  }
  throw new Error(`${text} is a good token`);
}

describe('install.sh --token', () => {
  let stage: InstallStage;

  beforeEach(() => {
    stage = new InstallStage();
    stage.redirectPaths();
    stage.stub('curl', 'echo "curl: (7) no route" >&2; exit 7');
    stage.stub('apt-get', `echo "'file:/mirror/InRelease' name 0"`);
  });

  afterEach(() => rmSync(stage.folder, { recursive: true }));

  it.each([
    { how: 'empty', text: '' },
    { how: 'another text', text: 'sesame' },
    { how: 'without its beginning', text: good.slice(3) },
    { how: 'of another version', text: good.replace('muster1', 'muster2') },
    { how: 'cut short in its payload', text: good.slice(0, 50) },
    { how: 'cut short in its checksum', text: good.slice(0, -3) },
    { how: 'with a character changed', text: good.replace(/.\./, '~.').replace('~', 'x') },
    {
      how: 'with its payload changed',
      text: `${good.slice(0, 40)}${good[40] === 'A' ? 'B' : 'A'}${good.slice(41)}`,
    },
    { how: 'with a space', text: `${good.slice(0, 40)} ${good.slice(40)}` },
    { how: 'with a line break', text: `${good.slice(0, 40)}\n${good.slice(40)}` },
    { how: 'with text after its end', text: `${good}.${good}` },
  ])('reports a token that is $how in the same way as muster', async ({ text }) => {
    const { code, all } = await stage.run(['--token', text]);
    const said = refusalOf(text);
    expect(code).toBe(2);
    expect(all).toContain(`${said.message}: ${said.why}`);
    expect(all).toContain(`Next: ${said.next}`);
  });

  it.each([
    { name: 'id', content: { ...token, id: 'x' } },
    { name: 'secret', content: { ...token, secret: 'short' } },
    { name: 'clusterId', content: { ...token, clusterId: 'c$(id)' } },
    { name: 'addresses', content: { ...token, addresses: [] } },
    { name: 'addresses', content: { ...token, addresses: ['10.0.0.256'] } },
    { name: 'pin', content: { ...token, pin: 'sha256//x' } },
    { name: 'pin', content: { ...token, pin: `${token.pin}\nheader = "x"` } },
    { name: 'expiresAt', content: { ...token, expiresAt: '2026-13-02T03:04:05Z' } },
    { name: 'id', content: 'no object' },
  ])('refuses a token with an invalid $name', async ({ name, content }) => {
    const { code, all } = await stage.run(['--token', encoded(content)]);
    expect(code).toBe(2);
    expect(all).toContain(refusalOf(encoded(content)).message);
    expect(all).toContain(`the field ${name} is missing or invalid`);
  });

  it.each([
    { words: ['--cluster', 'other'], said: '--cluster cannot be used with --token' },
    { words: ['--vip', '10.0.0.9'], said: '--vip cannot be used with --token' },
  ])('cannot be used with $words', async ({ words, said }) => {
    const { code, all } = await stage.run(['--token', good, ...words]);
    expect(code).toBe(2);
    expect(all).toContain(said);
  });

  it.each([
    { how: 'with spaces around it', word: ` ${good}\n` },
    { how: 'from a file', word: '@token' },
  ])('accepts a token $how', async ({ word }) => {
    stage.write('token', `${good}\n`);
    expect((await stage.run(['--token', word])).all).toContain('the token expired at');
  });

  it('reports an expired token with both times', async () => {
    stage.stub(
      'date',
      'case "$*" in "+%s") echo 1767323045 ;; *T%H:*) echo NOW ;; *) exec /usr/bin/date "$@" ;; esac',
    );
    const { code, all } = await stage.run(['--token', good]);
    expect(code).toBe(1);
    expect(all).toContain(`the token expired at ${token.expiresAt}; the clock of this machine says NOW`);
    expect(all).toContain('timedatectl');
  });

  it('reports another cluster of this machine together with all other problems', async () => {
    stage.write('etc/muster/node.json', JSON.stringify({ clusterId: 'cbbbbbbbbbbbb' }));
    const { code, all } = await stage.run([
      '--token',
      encodeToken({ ...token, expiresAt: '2099-01-01T00:00:00Z' }),
    ]);
    expect(code).toBe(1);
    expect(all).toContain('node of the cluster cbbbbbbbbbbbb, the token is for the cluster cabcdefghijkl');
    expect(all).toContain('muster uninstall');
    expect(all).toContain('on port 7701 of 10.0.0.1 (curl: (7) no route), 10.0.0.2 (');
    expect(all).toContain('Nothing was changed.');
    expect(existsSync(stage.path('var/log'))).toBe(false);
  });

  it('is required if the script comes from a pipe', async () => {
    const { code, all } = await stage.paste('sh -s -- <install.sh');
    expect(code).toBe(1);
    expect(all).toContain('install.sh needs a token');
  });

  it('shows its help also in a pipe', async () => {
    expect((await stage.paste('sh -s -- --help <install.sh')).all).toContain('--token TOKEN');
  });
});
