import { randomUUID } from 'node:crypto';
import * as z from 'zod';
import { MusterError } from '../../../roles/model/errors.ts';
import {
  type ExternalMount,
  externalId,
  externalOf,
  moveRisks,
  type NextMount,
  nextOf,
} from '../../../roles/model/external-storage.ts';
import type { StatusReport } from '../../protocol/cluster.ts';
import type { SettingsChange, SettingsReport } from '../../protocol/settings.ts';
import { inForce } from '../app/closure/verbs.ts';
import type { Client } from '../client.ts';
import { type Consent, isConfirmed } from '../consent.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { FileCopy } from './file-copy.ts';

export interface MoveOptions extends Consent {
  readonly type: string;
  readonly options: string;
}

/** The longest pause of an application that the API allows. */
const pauseSeconds = 120;

/** The pause must be enough for two passes over the files and for the switch. */
const longestPassSeconds = 30;

/** Each pass has only the changes since the one before. If the third one is too slow, the number of files is the cause. */
const mostPasses = 3;

const [everyMs, mountSeconds] = [250, 45];

/** With these risks, this node may not see all files. */
const blockingRisks = new Set(['storage-silent', 'files-away', 'files-not-shared']);

/**
 * `muster storage move SOURCE`. Copies the files while the applications run, and again while their visitors wait. Then the
 * settings switch all web nodes. A last pass brings what workers and slow pages wrote in between.
 */
export async function storageMove(
  context: Context,
  copy: FileCopy,
  source: string,
  { type, options, yes }: MoveOptions,
): Promise<number> {
  const client = await context.connect();
  const next = { type, source, options, run: randomUUID() };
  const settings = await client.settings();
  const present = externalOf(settings);
  if (present?.moving === true) {
    if (externalId(present) !== externalId(next)) throw otherMove(present);
    await new Move(context, client, copy, { ...present, run: next.run }).finish();
  } else {
    const begun = withStorage(settings, { next });
    await client.checkSettings(begun);
    const status = await client.status();
    requireFiles(status);
    if (!(await isConfirmed(context, { yes }, `Move the common files to ${source}?`)))
      return exitCodes.failure.code;
    // This fails if another run has switched meanwhile. One that has not switched ends before its next pass.
    await client.changeSettings(begun);
    await context.operator.undoing(() => new Move(context, client, copy, next).run(status.cluster.id));
  }
  context.out.write(`All web nodes use ${source}. The former files were not deleted.\n`);
  return exitCodes.ok.code;
}

/** One run of the command. */
class Move {
  readonly #context: Context;
  readonly #client: Client;
  readonly #copy: FileCopy;
  readonly #external: ExternalMount;
  readonly #run: string;

  constructor(context: Context, client: Client, copy: FileCopy, { type, source, options, run }: NextMount) {
    [this.#context, this.#client, this.#copy, this.#run] = [context, client, copy, run];
    this.#external = { type, source, options };
  }

  /** Whatever happens, visitors continue afterwards. Before the switch, a failure leaves only the copied files behind. */
  async run(cluster: string): Promise<void> {
    let paused: readonly string[] = [];
    try {
      await this.#copy.open(this.#external, cluster);
      await this.#untilMounted(moveRisks.copying);
      const seconds = await this.#copyUntilFast();
      const { applications } = await this.#client.applications.list();
      const running = applications
        .filter(({ closure }) => closure?.state !== 'stopped')
        .map(({ name }) => name);
      if (seconds > longestPassSeconds && running.length > 0) throw tooSlow(seconds, running);
      paused = running;
      await this.#switch(running);
    } finally {
      const client = await this.#context.connect({ uninterrupted: true });
      // A pause that cannot be ended now ends by itself.
      await Promise.allSettled(
        paused.map((name) => client.applications.changeClosure(name, { action: 'resume' })),
      );
      const settings = await client.settings();
      if (nextOf(settings)?.run === this.#run) {
        await client.changeSettings(withStorage(settings, {}));
        await this.#copy.close();
      }
    }
  }

  /** Waits until all web nodes have switched, and copies what they wrote until then. The former servers end after that. */
  async finish(): Promise<void> {
    if (!(await this.#copy.hasFormer())) throw formerGone();
    await this.#untilMounted(moveRisks.switching);
    await this.#copy.catchUp();
    await this.#client.changeSettings(
      withStorage(await this.#client.settings(), { external: this.#external }),
    );
    await this.#copy.close();
  }

  async #switch(running: readonly string[]): Promise<void> {
    this.#context.err.write('Visitors wait now, while the web nodes switch.\n');
    const pause = { action: 'pause', seconds: pauseSeconds } as const;
    await Promise.all(running.map((name) => inForce(this.#context, this.#client, name, pause)));
    await this.#ownSettings();
    await this.#copy.mirror();
    const switched = { driver: 'external', external: { ...this.#external, moving: true } };
    await this.#client.changeSettings(withStorage(await this.#ownSettings(), switched));
    await this.finish();
  }

  /** Returns the seconds of the last pass. */
  async #copyUntilFast(): Promise<number> {
    const { err, now } = this.#context;
    let seconds = Number.POSITIVE_INFINITY;
    for (let pass = 1; pass <= mostPasses && (pass <= 2 || seconds > longestPassSeconds); pass += 1) {
      err.write(
        pass === 1 ? 'Copying the files.\n' : `Copying the changes of the last ${String(seconds)} s.\n`,
      );
      await this.#ownSettings();
      const begunMs = now().getTime();
      await this.#copy.mirror();
      seconds = Math.ceil((now().getTime() - begunMs) / 1_000);
    }
    return seconds;
  }

  /** Throws `not-allowed` if another run has taken over. A pass would then delete the files that are uploaded after its switch. */
  async #ownSettings(): Promise<SettingsReport> {
    const settings = await this.#client.settings();
    if (nextOf(settings)?.run === this.#run) return settings;
    throw refused('another muster storage move was started', 'muster status');
  }

  /** Waits until this part of the move has begun, and no web node is late. Throws `peer-unreachable`. */
  async #untilMounted(part: string): Promise<void> {
    let [why, where] = ['this node has not received the new settings', 'muster status'];
    for (let waitedMs = 0; waitedMs < mountSeconds * 1_000; waitedMs += everyMs) {
      const { risks } = await this.#client.status();
      const late = risks.find(({ code }) => code === moveRisks.late);
      if (late === undefined && risks.some(({ code }) => code === part)) return;
      if (late !== undefined) [why, where] = [late.sentence, late.next];
      await this.#context.operator.pause(everyMs);
    }
    const next = `${where}; when the cause is corrected, run the same command again`;
    throw new MusterError('peer-unreachable', {
      what: `not all web nodes can use ${this.#external.source}`,
      why,
      next,
    });
  }
}

/** The settings with these keys of `storage`. `next` stays only if it is one of them. */
function withStorage({ revision, settings }: SettingsReport, keys: object): SettingsChange {
  const { next: _next, ...storage } = z.looseObject({}).parse(settings['storage'] ?? {});
  return { revision, settings: { ...settings, storage: { ...storage, ...keys } } };
}

function requireFiles({ nodes, risks }: StatusReport): void {
  const web = nodes.filter(
    ({ roles, verdict }) =>
      verdict !== 'left' && verdict !== 'dead' && roles.some(({ role }) => role === 'web'),
  );
  if (!web.some(({ self }) => self))
    throw refused('only web nodes have them', `the same command on ${web[0]?.name ?? 'a web node'}`);
  const away = web.find(({ verdict }) => verdict !== 'alive');
  if (away !== undefined) throw refused(`the agent of ${away.name} does not answer`, 'muster status');
  const risk = risks.find(({ code }) => blockingRisks.has(code));
  if (risk !== undefined) throw refused(risk.sentence, risk.next);
}

function refused(why: string, next: string): MusterError {
  return new MusterError('not-allowed', { what: 'the common files were not moved', why, next });
}

function otherMove({ source, type }: ExternalMount): MusterError {
  return refused(`a move to ${source} is not complete`, `muster storage move ${source} --type ${type}`);
}

function tooSlow(seconds: number, running: readonly string[]): MusterError {
  const stops = running.map((name) => `muster app stop ${name}`).join('; ');
  const why = `one pass over them takes ${String(seconds)} s, and visitors cannot wait for so long`;
  return refused(why, `${stops}; then run the same command again, which keeps what was copied`);
}

function formerGone(): MusterError {
  return new MusterError('not-allowed', {
    what: 'the move cannot be completed on this node',
    why: 'it was begun on another node, or this machine has restarted since',
    next: 'the same command on that node; or muster docs operations, section "Your own file system"',
  });
}
