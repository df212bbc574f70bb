import { createHash } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { madePair } from '../../../support/made-certificates.ts';
import { GATEWAY } from '../../core/address.ts';
import { waitForRisk } from '../../harness/cluster.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { MailRelay, type ReceivedMail } from '../../harness/mail-relay.ts';
import { muster } from '../../harness/operator.ts';

const deployMs = 150_000;
/** The relay is asked again after one minute, and then after two. */
const arriveMs = 240_000;
const attachmentBytes = 5 * 1024 * 1024;
const password = "pass 'word' $HOME \\n";

const pages = {
  'index.php': `<?php
    echo mail('someone@example.org', 'A new password', 'Here it is.') ? "sent\\n" : "not sent\\n";`,
  'large.php': `<?php
    $file = random_bytes(${String(attachmentBytes)});
    $subject = mb_encode_mimeheader('Grüße aus Köln', 'UTF-8');
    $headers = "From: Shop <info@shop.example>\\r\\nBcc: hidden@example.org\\r\\n"
        . "MIME-Version: 1.0\\r\\nContent-Type: application/octet-stream\\r\\nContent-Transfer-Encoding: base64";
    $sent = mail('a@example.org, "B, C" <b@example.org>', $subject, chunk_split(base64_encode($file)), $headers,
        '-fbounces@shop.example -X/tmp/log -C/etc/passwd');
    echo $sent ? hash('sha256', $file) : 'not sent';`,
  'to.php': "<?php echo mail($_GET['to'] ?? $argv[1], 'Hello', 'x') ? 'sent' : 'not sent';",
};

describe('mails of applications', () => {
  const relay = new MailRelay();
  let lab: Lab;
  let b1: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 1 });
    await clusterOf(lab, 1);
    b1 = lab.machine('b1');
    await relay.start();
  });

  afterAll(async () => {
    await relay.stop();
    await lab.close();
  });

  /** Returns what the deploy prints. */
  const deploy = async (name: string, manifest = ''): Promise<string> => {
    const files = { ...pages, 'muster.app.yml': `php: { extensions: [mbstring] }\n${manifest}` };
    for (const [path, text] of Object.entries(files)) await b1.writeFile(`/root/${name}/${path}`, text);
    const argv = ['muster', 'app', 'deploy', name, `/root/${name}`];
    return (await b1.exec(argv, { timeoutMs: deployMs })).stderr;
  };
  const ask = async (name: string, path = '/'): Promise<string> => {
    const url = `http://${b1.address}:8081${path}`;
    return (await b1.exec(['curl', '-s', '-H', `Host: ${name}.example`, url])).stdout.trim();
  };
  const arrived = (at: MailRelay, to: string): Promise<ReceivedMail> =>
    eventually(`a mail to ${to} arrives`, async () => at.mails.find((mail) => mail.to.includes(to)), {
      deadlineMs: arriveMs,
    });
  const waitForLog = (name: string, words: string): Promise<true> =>
    eventually(
      `the log says ${words}`,
      async () => ((await muster(b1, 'app', 'logs', name)).stdout.includes(words) ? true : undefined),
      { deadlineMs: arriveMs },
    );
  const useRelay = async (url: string): Promise<void> => {
    await muster(b1, 'settings', 'set', '--yes', `mail.relay=${url}`);
    await eventually(
      'web nodes can send mail',
      async () => ((await ask('shop')) === 'sent' ? true : undefined),
      { deadlineMs: arriveMs },
    );
  };

  test('without a relay, mail() fails, and the deploy, the log and the status say why', async () => {
    for (const name of ['shop', 'thief'])
      await muster(b1, 'app', 'create', name, '--domain', `${name}.example`);
    expect(await deploy('shop')).toContain('muster settings set mail.relay=');
    expect(await ask('shop')).toBe('not sent');
    await waitForRisk(b1, 'mail-no-relay', { deadlineMs: arriveMs });
    await waitForLog('shop', 'there is no mail relay');
  });

  test('a mail server of the operator is used while there is no relay', async () => {
    await b1.writeFile('/usr/sbin/sendmail', '#!/bin/sh\necho "$@" >/tmp/own\ncat >>/tmp/own\n');
    await b1.exec(['chmod', '755', '/usr/sbin/sendmail']);
    expect(await ask('shop')).toBe('sent');
    await b1.exec(['rm', '/usr/sbin/sendmail']);
  });

  test('mail() sends through the relay, from pages and from commands', async () => {
    await useRelay(`smtp://${GATEWAY}:${String(relay.port)}`);
    expect(await arrived(relay, 'someone@example.org')).toMatchObject({
      from: 'shop@shop.example',
      text: expect.stringMatching(/^Subject: A new password$[^]*^Here it is\.$/m),
    });
    expect(await deploy('thief', 'release: php to.php release@example.org\n')).not.toContain('mail.relay');
    expect(await arrived(relay, 'release@example.org')).toMatchObject({ from: 'thief@thief.example' });
    await muster(b1, 'app', 'run', 'shop', '--', 'php', 'to.php', 'run@example.org');
    expect(await arrived(relay, 'run@example.org')).toMatchObject({ from: 'shop@shop.example' });
  });

  test('a mail with an attachment and other letters arrives unchanged', async () => {
    const sum = await ask('shop', '/large.php');
    const { from, to, text } = await arrived(relay, 'hidden@example.org');
    const [head = '', body = ''] = text.split(/\n\n(.*)/s);

    expect({ from, to }).toEqual({
      from: 'bounces@shop.example',
      to: ['a@example.org', 'b@example.org', 'hidden@example.org'],
    });
    expect(head).toContain('Subject: =?UTF-8?');
    expect(head).not.toContain('hidden');
    expect(createHash('sha256').update(Buffer.from(body, 'base64')).digest('hex')).toBe(sum);
  });

  test('mails wait while the relay is away', async () => {
    await relay.stop();
    expect(await ask('shop', '/to.php?to=late@example.org')).toBe('sent');
    await waitForRisk(b1, 'mail-waiting', { deadlineMs: arriveMs });
    await relay.start();
    await arrived(relay, 'late@example.org');
  });

  test('the log has the reason why the relay refuses a mail', async () => {
    relay.refusal = '550 5.7.1 unknown sender';
    expect(await ask('shop')).toBe('sent');
    await waitForLog('shop', '550 5.7.1 unknown sender');
    relay.refusal = undefined;
  });

  test('the mails of an application do not wait for those of another', async () => {
    relay.ignored = 'thief@thief.example';
    expect(await ask('thief')).toBe('sent');
    await eventually('the relay has the mail of thief', async () => relay.waiting.size > 0, {
      deadlineMs: arriveMs,
    });
    expect(await ask('shop', '/to.php?to=soon@example.org')).toBe('sent');
    await arrived(relay, 'soon@example.org');
    expect(relay.waiting.size).toBe(1);
    for (const socket of relay.waiting) socket.destroy();
  });

  test('an application learns that its mail is too large', async () => {
    const code = "echo mail('a@example.org', 'x', str_repeat('x', 51 << 20)) ? 'sent' : 'not sent';";
    const { stdout, stderr } = await muster(b1, 'app', 'run', 'shop', '--', 'php', '-r', code);
    expect(stdout).toContain('not sent');
    expect(stdout + stderr).toContain('larger than 50 MiB');
  });

  test('a relay gets its password over TLS, and no application can read it', async () => {
    await relay.stop();
    const pair = await madePair({ domains: ['relay.example'], now: new Date() });
    const secure = new MailRelay({ ...pair, user: 'me@relay.example', password });
    await secure.start();
    await b1.writeFile('/usr/local/share/ca-certificates/relay.crt', pair.authority);
    await b1.exec(['update-ca-certificates']);
    await b1.exec(['sh', '-c', `echo ${GATEWAY} relay.example >>/etc/hosts`]);
    await muster(b1, 'alert', 'credentials', `MAIL_PASSWORD=${password}`);
    await useRelay(`smtp://me%40relay.example@relay.example:${String(secure.port)}`);
    await arrived(secure, 'someone@example.org');

    const places = '/etc /run /var/lib/muster /var/log /tmp /proc/[0-9]*/environ /proc/[0-9]*/cmdline';
    // The brackets keep the search from finding itself.
    const search = `grep -rlas "pass [']word" ${places}`;
    for (const name of ['shop', 'thief']) {
      const argv = ['muster', 'app', 'run', name, '--', 'sh', '-c', search];
      const { stdout } = await b1.exec(argv, { reject: false });
      expect(stdout).toBe('');
      const other = name === 'shop' ? 'thief' : 'shop';
      const mails = `ls /var/lib/muster/mail/$(id -g app-${other})/new`;
      const list = ['muster', 'app', 'run', name, '--', 'sh', '-c', mails];
      expect((await b1.exec(list, { reject: false })).stderr).toContain('Permission denied');
    }
    await secure.stop();
  });
});
