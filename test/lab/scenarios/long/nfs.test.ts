import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type StatusCheck, waitForStatus } from '../../harness/agreement.ts';
import { install, waitForRisk, waitUntilHealthy } from '../../harness/cluster.ts';
import { installEmulated, joinEmulated } from '../../harness/emulated.ts';
import { readyServers } from '../../harness/haproxy.ts';
import { eventually, type Lab, type LabMachine, openLab, startLoad } from '../../harness/index.ts';
import { muster } from '../../harness/operator.ts';
import { deployPagesEmulated, sampleHost } from '../../harness/sample.ts';

const shared = '/var/lib/muster/shared';
const emulated = { init: 'kernel', memBytes: 3 * 2 ** 30, cpus: 2 } as const;

/** Two emulated machines run on two cores. */
const settleMs = 300_000;

/** The time limit for a test with several of these steps. */
const storyMs = 1_800_000;

/**
 * These pages do not use the common files. Only an emulated machine's own slowness and a machine without power delay
 * them.
 */
const heldMs = 20_000;

/** A request that uses several files waits for each of them. */
const refusedMs = 120_000;

/** The pause between two uploads. */
const pauseMs = 1_000;

/** Both machines are alive, and all their roles are ready. */
const bothReady: StatusCheck = (nodes) =>
  nodes.length === 2 &&
  nodes.every(({ verdict, roles }) => verdict === 'alive' && roles.every(({ state }) => state === 'ready'));

/** The answer of a machine's own web server about an upload, and its status. 0 if there was no answer. */
async function ask(
  machine: LabMachine,
  name: string,
  ...words: string[]
): Promise<readonly [string, number]> {
  const url = `http://${machine.address}:8081/uploads?name=${name}`;
  const limits = ['--silent', '--max-time', String(refusedMs / 1000), '--write-out', '\n%{http_code}'];
  const argv = ['curl', ...limits, '--header', `Host: ${sampleHost}`, ...words, url];
  const { stdout } = await machine.exec(argv, { reject: false });
  const at = stdout.lastIndexOf('\n');
  return [stdout.slice(0, at), Number(stdout.slice(at + 1))];
}

const download = async (machine: LabMachine, name: string): Promise<string> => (await ask(machine, name))[0];

/** Uploads a file with its own name as content. */
const upload = (machine: LabMachine, name: string): Promise<readonly [string, number]> =>
  ask(machine, name, '--data-binary', name);

/** Waits for a file, because a web server without requests may not have the application yet. */
const found = (machine: LabMachine, name: string): Promise<true> =>
  eventually(
    `${machine.name} has ${name}`,
    async () => (await download(machine, name)) === name || undefined,
    { deadlineMs: settleMs, everyMs: 1_000 },
  );

interface Refusal {
  readonly status: number;
  readonly tookMs: number;
}

interface Uploads {
  /** The names of the acknowledged uploads. */
  readonly kept: readonly string[];
  readonly refused: readonly Refusal[];
  stop(): Promise<void>;
}

/** Uploads to a machine's own web server, one file after another. */
function startUploads(machine: LabMachine): Uploads {
  const kept: string[] = [];
  const refused: Refusal[] = [];
  const ended = new AbortController();
  const uploading = (async () => {
    for (let count = 1; !ended.signal.aborted; count += 1) {
      const begunMs = performance.now();
      const [, status] = await upload(machine, `u${count}`);
      if (status === 201) kept.push(`u${count}`);
      else refused.push({ status, tookMs: Math.round(performance.now() - begunMs) });
      await pause(pauseMs);
    }
  })();
  const stop = async (): Promise<void> => {
    ended.abort();
    await uploading;
  };
  return { kept, refused, stop };
}

/**
 * The web servers in the roster of a machine's balancer. It is read on the machine, because the host cannot open
 * sockets of emulated machines.
 */
async function sentTo(machine: LabMachine): Promise<string> {
  const ask = 'echo show servers state | socat - /run/haproxy/admin.sock';
  const { stdout } = await machine.exec(['sh', '-c', ask], { reject: false });
  return readyServers(stdout).join(' ');
}

/** Waits until a machine has mounted the common files from another node. */
const served = (machine: LabMachine): Promise<true> =>
  eventually(
    `${machine.name} has mounted the files over NFS`,
    async () => {
      const argv = ['findmnt', '--noheadings', '--output', 'FSTYPE', shared];
      const { stdout } = await machine.exec(argv, { reject: false });
      return stdout.trim().split('\n').at(-1) === 'nfs4' || undefined;
    },
    { deadlineMs: settleMs, everyMs: 1_000 },
  );

/** Prints how long a step took. */
const printTime = (what: string, sinceMs: number): void =>
  void process.stderr.write(`nfs: ${what}: ${((performance.now() - sinceMs) / 1000).toFixed(1)} s\n`);

describe('common files over NFS', () => {
  let lab: Lab;
  let b1: LabMachine;
  let b2: LabMachine;
  let b3: LabMachine;

  beforeAll(async () => {
    lab = await openLab({ machines: 3, shape: { b1: emulated, b2: emulated } });
    [b1, b2, b3] = [lab.machine('b1'), lab.machine('b2'), lab.machine('b3')];
  }, settleMs);

  afterAll(async () => lab.close());

  test('if the kernel has no NFS server, the files stay where they are and status says why', async () => {
    await install(b3);
    await waitUntilHealthy(b3, settleMs);
    await b3.exec(['sh', '-c', `echo here > ${shared}/before`]);
    await muster(b3, 'settings', 'set', '--yes', 'storage.driver=nfs');
    const risk = await waitForRisk(b3, 'no-nfs', { deadlineMs: settleMs });
    expect(risk.sentence).toContain('the kernel of b3');
    expect(await b3.readFile(`${shared}/before`)).toBe('here\n');
    await b3.kill();
  });

  test(
    'a second machine joins, and both have the uploads of each other',
    async () => {
      const begunMs = performance.now();
      await installEmulated(b1);
      printTime('the first machine is installed', begunMs);
      await deployPagesEmulated(b1);
      printTime('the application is deployed', begunMs);
      expect(await upload(b1, 'first')).toContain(201);
      await muster(b1, 'settings', 'set', '--yes', 'storage.driver=nfs', 'storage.nodes=1');
      await joinEmulated(b2, b1);
      printTime('the second machine has joined', begunMs);
      await served(b2);
      await waitForStatus([b1, b2], bothReady, settleMs);
      printTime('both are ready', begunMs);
      await found(b2, 'first');
      expect(await upload(b2, 'second')).toContain(201);
      expect(await download(b1, 'second')).toBe('second');
      const risk = await waitForRisk(b1, 'one-copy', { deadlineMs: settleMs });
      expect(risk.sentence).toContain('on b1');
    },
    storyMs,
  );

  test(
    'the machine that mounts the files loses power: it mounts them again',
    async () => {
      await b2.kill();
      const begunMs = performance.now();
      await b2.start();
      await served(b2);
      printTime('from power on until the files are mounted', begunMs);
      await waitForStatus([b1, b2], bothReady, settleMs);
      await found(b2, 'first');
    },
    storyMs,
  );

  test(
    'the machine that has the files loses power: pages are served, uploads fail with an error, and none is lost',
    async () => {
      const pages = startLoad({
        url: `http://${b2.address}/up`,
        host: sampleHost,
        requestsPerSecond: 0.5,
        keepAliveShare: 0,
        timeoutMs: heldMs,
      });
      const uploads = startUploads(b2);
      await eventually('some uploads are acknowledged', async () => uploads.kept.length > 2, {
        deadlineMs: settleMs,
      });
      // A machine reports that it is ready half a minute before it is in the roster here.
      await eventually(
        'b2 sends requests to both web servers',
        async () => (await sentTo(b2)) === `${b1.address} ${b2.address}`,
        {
          deadlineMs: settleMs,
          everyMs: 5_000,
        },
      );
      await b1.kill();
      const risk = await waitForRisk(b2, 'files-away', { deadlineMs: settleMs });
      expect(risk.sentence).toContain('on b1');
      await eventually('some uploads fail', async () => uploads.refused.length > 2, { deadlineMs: settleMs });
      const [before, begunMs] = [uploads.kept.length, performance.now()];
      await b1.start();
      await eventually('uploads are acknowledged again', async () => uploads.kept.length > before + 2, {
        deadlineMs: settleMs,
      });
      printTime('from power on until uploads are acknowledged', begunMs);
      await waitForStatus([b1, b2], bothReady, settleMs);
      const [read] = await Promise.all([pages.stop(), uploads.stop()]);
      process.stderr.write(`nfs: ${read.sent} pages, ${JSON.stringify(read.latencyMs)}\n`);
      const refusals = uploads.refused.map(({ status, tookMs }) => `${status} after ${tookMs} ms`);
      process.stderr.write(`nfs: ${uploads.kept.length} acknowledged, failed: ${refusals.join(', ')}\n`);
      expect(read.failures).toEqual([]);
      // Each failed upload got an error: from the application, or from the web server after a minute.
      expect(uploads.refused.filter(({ status }) => status < 500)).toEqual([]);
      const there = await b1.exec(['ls', '/srv/muster/files/apps/shop/uploads']);
      const names = new Set(there.stdout.split('\n'));
      expect(['first', 'second', ...uploads.kept].filter((name) => !names.has(name))).toEqual([]);
      const last = uploads.kept.at(-1) ?? '';
      expect(await download(b2, last)).toBe(last);
    },
    storyMs,
  );
});
