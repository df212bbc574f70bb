import * as z from 'zod';
import { MusterError } from '../../../roles/model/errors.ts';
import {
  type ExternalMount,
  externalId,
  externalOf,
  moveRisks,
} from '../../../roles/model/external-storage.ts';
import type { SettingsChange, SettingsReport, StatusReport } from '../../protocol/cluster.ts';
import { inForce } from '../app/closure/verbs.ts';
import type { Client } from '../client.ts';
import { type Consent, requireAnswer } from '../consent.ts';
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

const [everyMs, switchSeconds] = [250, 45];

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
  const external = { type, source, options };
  const settings = await client.settings();
  await client.checkSettings(withExternal(settings, { ...external, moving: true }));
  const present = externalOf(settings);
  if (present?.moving === true) {
    if (externalId(present) !== externalId(external)) throw otherMove(present);
    await finish(context, client, copy, present);
  } else {
    requireFiles(await client.status());
    requireAnswer(context, { yes });
    if (!yes && !(await context.operator.confirm(`Move the common files to ${source}?`))) {
      context.err.write('Nothing was changed.\n');
      return exitCodes.failure.code;
    }
    await move(context, client, copy, external);
  }
  await client.changeSettings(withExternal(await client.settings(), external));
  await copy.close();
  context.out.write(`All web nodes use ${source}. The former files were not deleted.\n`);
  return exitCodes.ok.code;
}

async function move(
  context: Context,
  client: Client,
  copy: FileCopy,
  external: ExternalMount,
): Promise<void> {
  await copy.open(external);
  const seconds = await copyUntilFast(context, copy);
  const { applications } = await client.applications.list();
  const running = applications.filter(({ closure }) => closure?.state !== 'stopped').map(({ name }) => name);
  if (seconds > longestPassSeconds && running.length > 0) throw tooSlow(seconds, running);
  context.err.write('Visitors wait now, while the web nodes switch.\n');
  try {
    await Promise.all(
      running.map((name) => inForce(context, client, name, { action: 'pause', seconds: pauseSeconds })),
    );
    await copy.mirror();
    await client.changeSettings(withExternal(await client.settings(), { ...external, moving: true }));
    await finish(context, client, copy, external);
  } finally {
    for (const name of running) await client.applications.changeClosure(name, { action: 'resume' });
  }
}

/** Returns the seconds of the last pass. */
async function copyUntilFast({ err, now }: Context, copy: FileCopy): Promise<number> {
  let seconds = Number.POSITIVE_INFINITY;
  for (let pass = 1; pass <= mostPasses && (pass <= 2 || seconds > longestPassSeconds); pass += 1) {
    err.write(
      pass === 1 ? 'Copying the files.\n' : `Copying the changes of the last ${String(seconds)} s.\n`,
    );
    const begunMs = now().getTime();
    await copy.mirror();
    seconds = Math.ceil((now().getTime() - begunMs) / 1_000);
  }
  return seconds;
}

/** Waits until all web nodes have switched, and copies what they wrote until then. Throws `peer-unreachable`. */
async function finish(
  context: Context,
  client: Client,
  copy: FileCopy,
  { source }: ExternalMount,
): Promise<void> {
  if (!(await copy.hasFormer())) throw formerGone();
  let why = 'this node has not received the new settings';
  for (let waitedMs = 0; waitedMs < switchSeconds * 1_000; waitedMs += everyMs) {
    context.signal.throwIfAborted();
    const { risks } = await client.status();
    const late = risks.find(({ code }) => code === moveRisks.late);
    if (late === undefined && risks.some(({ code }) => code === moveRisks.open)) return copy.catchUp();
    why = late?.sentence ?? why;
    await context.operator.pause(everyMs);
  }
  const next = 'muster status; when the cause is corrected, run the same command again';
  throw new MusterError('peer-unreachable', { what: `not all web nodes use ${source} yet`, why, next });
}

function withExternal({ revision, settings }: SettingsReport, external: ExternalMount): SettingsChange {
  const storage = z.looseObject({}).parse(settings['storage'] ?? {});
  return { revision, settings: { ...settings, storage: { ...storage, driver: 'external', external } } };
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
