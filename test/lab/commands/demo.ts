import { rmSync } from 'node:fs';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

import { innerTarget } from '../../../roles/model/backup.ts';
import { withLock } from '../core/lock.ts';
import { allHealthy, waitForStatus } from '../harness/agreement.ts';
import { install } from '../harness/cluster.ts';
import { eventually } from '../harness/eventually.ts';
import { clusterOf, joinAll } from '../harness/join.ts';
import { type Lab, openLab } from '../harness/lab.ts';
import { type Ledger, startLedger } from '../harness/ledger.ts';
import type { LabMachine } from '../harness/machine.ts';
import { waitForCopies } from '../harness/missing.ts';
import { muster, waitForHolder } from '../harness/operator.ts';
import { primaryOn } from '../harness/primary.ts';
import { openProbe } from '../harness/probe.ts';
import { deploySample, sampleHost } from '../harness/sample.ts';
import { Session } from '../harness/sessions.ts';
import { vip } from '../harness/visitors.ts';
import { waitForVoters } from '../harness/voters.ts';
import { needPayload } from './cluster.ts';
import {
  ledgerLines,
  type Pauses,
  type Plug,
  pausesText,
  plugsOf,
  seconds,
  type Totals,
} from './demo-story.ts';
import { clear } from './down.ts';

const shop = { address: vip, host: sampleHost, entriesPerSecond: 10, uploadsPerSecond: 1 };
/** The first page of the shop needs a session and reads the database. Its visitors wait for it, as browsers do. */
const pageVisit = { everyMs: 100, timeoutMs: 10_000, headers: { host: sampleHost } };
/** The time limit for machines to boot, to start their services, and to copy what they have missed. */
const deadlineMs = 300_000;
const betweenVisitsMs = 100;

/** The exit code that shells use for SIGINT: 128 + 2. */
const interruptedCode = 130;

type Print = (sentence: string) => void;

/** One run of the demo. */
class Demo {
  readonly #print: Print;
  readonly #ledgers: Ledger[] = [];
  readonly #pauses: Pauses[] = [];
  readonly #session = new Session();

  constructor(print: Print) {
    this.#print = print;
  }

  /** `backup`: an empty folder of the host. */
  async play(seed: number, backup: string): Promise<Totals> {
    const password = await this.#serve(seed, backup);
    this.#print('All three machines are wiped. Only the backup is left.');
    await using lab = await openLab({ machines: 3 });
    await this.#restore(lab, backup, password);
    let lost = 0;
    for (const ledger of this.#ledgers) lost += (await ledger.lost()).length;
    const acknowledged = this.#ledgers.flatMap((one) =>
      one.acknowledged('entry').concat(one.acknowledged('upload')),
    ).length;
    const totals = { acknowledged, lost, lostSessions: this.#session.lost, pauses: this.#pauses };
    for (const line of ledgerLines(totals)) this.#print(line);
    return totals;
  }

  /** Runs the shop through all power losses. Returns the password of its backup. */
  async #serve(seed: number, backup: string): Promise<string> {
    this.#print(`Seed ${seed}. Starting three Debian machines: b1, b2 and b3.`);
    await using lab = await openLab({ machines: 3 });
    const b1 = lab.machine('b1');
    this.#print(`On b1: ./install.sh --vip ${vip}. On b2 and b3: the line that it prints.`);
    await clusterOf(lab, 3, { vip });
    this.#print('The cluster is ready. On b1: muster app deploy shop');
    await deploySample(b1);
    await untilWhole(lab);
    this.#print(
      `The shop is open. Visitors place ${shop.entriesPerSecond} orders a second, and upload files.`,
    );
    for (const plug of plugsOf(seed)) await this.#pull(lab, plug);
    this.#print('The shop closes. muster backup now; the backup is copied away from the cluster.');
    await this.#backUp(b1);
    const { stdout: key } = await muster(b1, 'backup', 'key', '--json');
    // An agent adds to the backups every 40 s. They must not change while they are copied.
    await Promise.all(lab.machines.map((machine) => machine.exec(['systemctl', 'stop', 'muster'])));
    // `get` fails if the times of a file change while it reads. In GlusterFS, they can differ between the copies.
    await b1.exec(['cp', '-r', innerTarget, '/srv/backup'], { timeoutMs: deadlineMs });
    await b1.get('/srv/backup', backup);
    return (JSON.parse(key) as { password: string }).password;
  }

  /**
   * A replica that has returned connects again when it becomes an acker. For this moment, another node makes the backups.
   * A command that starts then does not learn its result, and tells the operator to run it again.
   */
  async #backUp(machine: LabMachine): Promise<void> {
    const command = ['muster', 'backup', 'now'];
    const { exitCode, stderr } = await machine.exec(command, { reject: false, timeoutMs: deadlineMs });
    if (exitCode === 0) return;
    if (!stderr.includes('has taken over the backups')) throw new Error(stderr);
    this.#print('  Another node has taken over the backups meanwhile. Once more: muster backup now');
    await machine.exec(command, { timeoutMs: deadlineMs });
  }

  /** The pauses include the return of the machine. */
  async #pull(lab: Lab, plug: Plug): Promise<void> {
    const machine = await victimOf(lab, plug);
    const [ledger, probe, visits] = [
      startLedger(shop),
      openProbe(`http://${vip}/`, pageVisit),
      this.#keepVisiting(),
    ];
    this.#ledgers.push(ledger);
    await pause(plug.waitMs);
    this.#print(`${machine.name} loses power (${plug.victim}).`);
    await machine.kill();
    const others = lab.machines.filter((one) => one !== machine);
    const isReplaced = async (): Promise<boolean> => (await primaryOn(others[0] ?? machine)) !== machine.name;
    await eventually('another machine has the primary', isReplaced, { deadlineMs });
    const holder = await waitForHolder(others, deadlineMs);
    await pause(plug.waitMs);
    this.#print(
      `  ${holder.name} has the address, ${await primaryOn(holder)} the primary. ${machine.name} gets power again.`,
    );
    await machine.start();
    await untilWhole(lab);
    const [{ longestPauseMs: orders }, pages, sessions] = await Promise.all([
      ledger.stop(),
      probe.stop(),
      visits.stop(),
    ]);
    this.#pauses.push({ pages, orders, sessions });
    this.#print(
      `  ${machine.name} is back, without a command. Longest pause: ${pausesText({ pages, orders, sessions })}.`,
    );
  }

  /** `stop` returns the longest time of a visit, with all its tries. */
  #keepVisiting(): { stop(): Promise<number> } {
    const ended = new AbortController();
    const visiting = (async (): Promise<number> => {
      let longestMs = 0;
      while (!ended.signal.aborted) {
        const begunMs = performance.now();
        await this.#session.visit();
        longestMs = Math.max(longestMs, performance.now() - begunMs);
        await pause(betweenVisitsMs);
      }
      return longestMs;
    })();
    // `stop` returns this error. Until then it must not count as unhandled.
    visiting.catch(() => undefined);
    return {
      stop: () => {
        ended.abort();
        return visiting;
      },
    };
  }

  async #restore(lab: Lab, backup: string, password: string): Promise<void> {
    const [b1, begunMs] = [lab.machine('b1'), performance.now()];
    this.#print('On the new b1: ./install.sh, then muster restore. On b2 and b3: one line.');
    await b1.put(backup, '/srv/backup');
    await install(b1);
    await b1.exec(['env', `RESTIC_PASSWORD=${password}`, 'muster', 'restore', '/srv/backup', '--yes'], {
      timeoutMs: deadlineMs,
    });
    await joinAll(b1, lab.machines.slice(1));
    await untilWhole(lab);
    this.#print(`The shop is back on three machines after ${seconds(performance.now() - begunMs)}.`);
  }
}

async function victimOf(lab: Lab, { victim, any }: Plug): Promise<LabMachine> {
  if (victim === 'the holder of the address') return waitForHolder(lab.machines, deadlineMs);
  if (victim === 'the database primary') return lab.machine((await primaryOn(lab.machine('b1'))) ?? '');
  return lab.machine(victim === 'the first machine' ? 'b1' : `b${any + 1}`);
}

/** Waits until any one machine may fail. */
async function untilWhole(lab: Lab): Promise<void> {
  await waitForStatus(lab.machines, allHealthy(lab.machines.length), deadlineMs);
  await waitForVoters(lab.machines, deadlineMs);
  await waitForCopies(lab.machine('b1'), deadlineMs);
}

const interruption = (): Promise<'interrupted'> =>
  new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => resolve('interrupted'));
  });

/** Plays the demo once, and removes its machines. Each line starts with the time since the start. */
export async function playDemo(seed: number, write: Print): Promise<Totals> {
  needPayload();
  const begunMs = performance.now();
  const backup = await mkdtemp(join(tmpdir(), 'muster-demo-'));
  const remove = (): void => rmSync(backup, { recursive: true });
  process.once('exit', remove);
  const print: Print = (sentence) =>
    write(`${seconds(performance.now() - begunMs).padStart(8)}  ${sentence}`);
  const totals = await new Demo(print).play(seed, backup);
  process.off('exit', remove);
  remove();
  return totals;
}

/** Shows on three machines what muster does. Ctrl-C removes them at once. Fails if something is lost. */
export async function demo(seed: number, write: Print): Promise<void> {
  let interrupted = false;
  // After an interruption, running steps continue for a moment. They print nothing.
  const played = playDemo(seed, (line) => {
    if (!interrupted) write(line);
  });
  const ended = await Promise.race([played, interruption()]);
  if (ended !== 'interrupted') {
    if (ended.acknowledged === 0 || ended.lost + ended.lostSessions > 0) process.exitCode = 1;
    return;
  }
  write('Interrupted. Removing the lab.');
  interrupted = true;
  await withLock(clear);
  process.exit(interruptedCode);
}
