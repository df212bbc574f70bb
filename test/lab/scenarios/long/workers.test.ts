import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ApplicationReport } from '../../../../coordinator/protocol/apps.ts';
import { chatProgram, openSocket } from '../../harness/chat.ts';
import { expectSuccess } from '../../harness/expect-success.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { muster } from '../../harness/operator.ts';
import { takePort } from '../../harness/port-thief.ts';
import { startReaders } from '../../harness/readers.ts';

const settleMs = 120_000;
const deployMs = 300_000;
const host = 'chat.example';

/** How long the former program finishes its requests. By default a minute. */
const drainSeconds = 15;

const manifest = `packages: [nodejs]
workers:
  - { name: web, command: node server.js, path: / }
`;

describe('an application for Node.js', () => {
  let lab: Lab;
  let b1: LabMachine;
  let nodes: readonly LabMachine[];
  let url = '';

  beforeAll(async () => {
    lab = await openLab({ machines: 2 });
    nodes = await clusterOf(lab, 2, { limitTo: 'pages' });
    b1 = lab.machine('b1');
    url = `http://${b1.address}`;
    await muster(b1, 'settings', 'set', '--yes', `web.requestTimeoutSeconds=${String(drainSeconds)}`);
    await muster(b1, 'app', 'create', 'chat', '--domain', host);
    expectSuccess(await deploy(chatProgram('one')));
  });

  afterAll(async () => lab.close());

  const deploy = async (program: string): Promise<{ exitCode: number; stderr: string }> => {
    await b1.writeFile('/root/chat/muster.app.yml', manifest);
    await b1.writeFile('/root/chat/server.js', program);
    return b1.exec(['muster', 'app', 'deploy', 'chat', '/root/chat'], { reject: false, timeoutMs: deployMs });
  };

  const current = async (): Promise<string | undefined> => {
    const { stdout } = await muster(b1, 'app', 'show', 'chat', '--json');
    return ApplicationReport.parse(JSON.parse(stdout)).application.current;
  };

  const post = (path: string): Promise<string> =>
    new Promise((resolve, reject) => {
      const asked = request(`${url}${path}`, { method: 'POST', headers: { host } }, (response) => {
        void text(response).then((body) => resolve(`${String(response.statusCode)} ${body}`), reject);
      });
      asked.on('error', reject);
      asked.end('x');
    });

  /** Sends requests that take two seconds and must not be repeated, one after the other. */
  const startPosts = (): (() => Promise<readonly string[]>) => {
    const stop = new AbortController();
    const answers: string[] = [];
    const posting = (async () => {
      while (!stop.signal.aborted) answers.push(await post('/slow').catch(String));
    })();
    return async () => {
      stop.abort();
      await posting;
      return answers;
    };
  };

  const workersOn = async (node: LabMachine): Promise<string[]> => {
    const list = ['systemctl', 'list-units', '--plain', '--no-legend', 'muster-app-chat.*'];
    return (await node.exec(list)).stdout.split('\n').filter((line) => line !== '');
  };

  test('learns who asks', async () => {
    const [word, client, scheme, asked] = (await post('/')).split('|');
    expect([word, scheme, asked]).toEqual(['200 one', 'http', host]);
    expect(client).toMatch(/^10\.\d+\.\d+\.1$/);
  });

  test('gets three releases and a rollback without a dropped request', async () => {
    const former = await openSocket(`${url}/socket`, host);
    expect(await former.say('hello')).toBe('one hello');
    const readers = startReaders(`${url}/`, host);
    const stopPosts = startPosts();

    for (const word of ['two', 'three', 'four']) {
      expectSuccess(await deploy(chatProgram(word)));
      expect(await post('/')).toContain(`200 ${word}|`);
    }
    await b1.exec(['muster', 'app', 'rollback', 'chat'], { timeoutMs: deployMs });
    expect(await post('/')).toContain('200 three|');

    const answers = await stopPosts();
    const { failed, pages } = await readers.stop();
    process.stderr.write(`      ${String(pages)} pages, ${String(answers.length)} slow requests\n`);
    expect(failed).toEqual([]);
    expect(answers.filter((answer) => !answer.startsWith('200 '))).toEqual([]);
    expect(await former.closed).toBe(1001);
    await eventually(
      'only the current program runs',
      async () => {
        const running = await Promise.all(nodes.map(workersOn));
        return running.every((units) => units.length === 1) ? true : undefined;
      },
      { deadlineMs: settleMs },
    );
  });

  test('whose program ends at once is not served, and the operator sees why', async () => {
    const before = await current();
    const { exitCode, stderr } = await deploy("require('./missing.js');");
    expect({ exitCode, stderr }).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('missing.js'),
    });
    expect(await current()).toBe(before);
    expect(await post('/')).toContain('200 three|');
  });

  test('shows the output of its program in its logs', async () => {
    expect((await muster(b1, 'app', 'logs', 'chat', '-n', '200')).stdout).toContain('three listens');
  });

  test('cannot be reached past the balancers', async () => {
    await muster(b1, 'app', 'create', 'thief', '--domain', 'thief.example');
    const [unit = ''] = await workersOn(b1);
    const { stdout } = await b1.exec(['systemctl', 'cat', unit.split(' ')[0] ?? '']);
    const port = /PORT=(\d+)/.exec(stdout)?.[1] ?? '';
    const ask = async (user: string): Promise<number> => {
      const curl = ['curl', '--silent', '--max-time', '5', `http://127.0.0.1:${port}/`];
      return (await b1.exec(['runuser', '-u', user, '--', ...curl], { reject: false })).exitCode;
    };
    await eventually(
      'the other application has a user',
      async () => ((await b1.exec(['id', 'app-thief'], { reject: false })).exitCode === 0 ? true : undefined),
      { deadlineMs: settleMs },
    );
    const refused = 7;
    expect([await ask('app-chat'), await ask('app-thief')]).toEqual([0, refused]);
    const other = nodes.find((node) => node !== b1) ?? b1;
    const fromOther = await other.exec(['curl', '-s', `http://${b1.address}:${port}/`], { reject: false });
    expect(fromOther.exitCode).toBe(refused);
  });

  test('gets its requests although another application has taken the port of its proxy', async () => {
    const service = 'muster-worker-proxy';
    const thief = await takePort(b1, 'app-thief', { service, address: '0.0.0.0:8084' });
    for (let count = 0; count < 5; count += 1) expect(await post('/')).toContain('200 three|');
    expect(await thief.end()).toBe('');
    expect((await muster(b1, 'events')).stdout).toContain('listened on port 8084');
  });
});
