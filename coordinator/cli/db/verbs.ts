import { MusterError } from '../../../roles/model/errors.ts';
import { type Consent, isConfirmed } from '../consent.ts';
import type { Context, SqlPlace } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { type AsData, answer, renderSentence } from '../render/answer.ts';
import { awaitApplied } from './await-applied.ts';
import { awaitDatabase } from './await-database.ts';
import { renderConnection, renderCredentials, renderDatabases, renderServers, sizeOf } from './render.ts';
import { renderQueries } from './render-queries.ts';

/** `muster db create NAME`: returns when the primary has created the database. */
export async function dbCreate(context: Context, name: string, options: AsData): Promise<number> {
  const client = await context.connect();
  const { schemaVersion } = await client.createDatabase(name);
  await awaitDatabase(
    context,
    client,
    (databases) => databases.some((one) => one.name === name && one.state === 'ready'),
    {
      what: `the database ${name} is not created yet`,
      next: 'muster db ls; muster creates it as soon as the primary accepts writes',
    },
  );
  answer(context, { schemaVersion, sentence: `the database ${name} was created` }, options, (report) =>
    renderConnection(name, report.sentence),
  );
  return exitCodes.ok.code;
}

export interface CredentialsOptions extends AsData {
  readonly rotate?: boolean;
}

/** `muster db credentials NAME`: the data that a client needs. `--rotate` sets a new password first. */
export async function dbCredentials(
  context: Context,
  name: string,
  options: CredentialsOptions,
): Promise<number> {
  const client = await context.connect();
  if (options.rotate === true) context.err.write(renderSentence(await client.rotatePassword(name)));
  answer(context, await client.credentials(name), options, renderCredentials);
  return exitCodes.ok.code;
}

/** `muster db drop NAME`: shows what is deleted, and asks for the name, because a yes is typed too easily. */
export async function dbDrop(context: Context, name: string, options: AsData & Consent): Promise<number> {
  const client = await context.connect();
  const { schemaVersion, databases } = await client.databases();
  const found = databases.find((one) => one.name === name);
  if (found === undefined) throw unknown(name);
  context.err.write(
    `This deletes the database ${name} with all its data (${sizeOf(found.bytes)}), on every node.\n`,
  );
  if (!(await isConfirmed(context, options, { type: name }))) return exitCodes.failure.code;
  if (found.state !== 'being dropped') await client.dropDatabase(name);
  await awaitDatabase(context, client, (all) => all.every((one) => one.name !== name), {
    what: `the database ${name} is not deleted yet`,
    next: 'muster db ls; muster deletes it as soon as the primary accepts writes',
  });
  answer(context, { schemaVersion, sentence: `the database ${name} was deleted` }, options, renderSentence);
  return exitCodes.ok.code;
}

function unknown(name: string): MusterError {
  return new MusterError('not-found', {
    what: `there is no database ${name}`,
    why: 'it was never created, or it was deleted',
    next: 'muster db ls',
  });
}

/** `muster db ls`: one line per database. */
export async function dbLs(context: Context, options: AsData): Promise<number> {
  const client = await context.connect();
  answer(context, await client.databases(), options, (report, paint) =>
    renderDatabases(report, context.now(), paint),
  );
  return exitCodes.ok.code;
}

export interface PromoteOptions extends AsData {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

/** `muster db promote NODE`: shows what would be lost, asks for consent, and then moves the primary. */
export async function dbPromote(context: Context, node: string, options: PromoteOptions): Promise<number> {
  const { yes = false, dryRun = false, json = false } = options;
  const client = await context.connect();
  const wish = { node, lost: true };
  const effect = await client.movePrimary(wish, true);
  if (dryRun) {
    answer(context, effect, { json }, renderSentence);
    return exitCodes.ok.code;
  }
  context.err.write(renderSentence(effect));
  if (!(await isConfirmed(context, { yes }, { type: node }))) return exitCodes.failure.code;
  await awaitApplied(context, client, node);
  if (context.signal.aborted) return exitCodes.interrupted.code;
  answer(context, await client.movePrimary(wish, false), { json }, renderSentence);
  return exitCodes.ok.code;
}

/**
 * `muster db shell [NAME]`: opens the SQL client at this machine's endpoint for writes. Without a name it connects to
 * this machine's own server, where root needs no password.
 */
export async function dbShell(context: Context, name: string | undefined): Promise<number> {
  const place = name === undefined ? undefined : await placeOf(context, name);
  return (await context.operator.sql(place)) ? exitCodes.ok.code : exitCodes.failure.code;
}

/** This machine's endpoint for writes. */
export async function placeOf(context: Context, name: string): Promise<SqlPlace> {
  const client = await context.connect();
  const { user, password, host, port } = await client.credentials(name);
  return { database: name, user, password, host, port };
}

/** `muster db status`: one line per server. */
export async function dbStatus(context: Context, options: AsData): Promise<number> {
  const client = await context.connect();
  answer(context, await client.databaseServers(), options, (report, paint) =>
    renderServers(report, context.now(), paint),
  );
  return exitCodes.ok.code;
}

/** `muster db report`: the slow queries of all servers. */
export async function dbReport(context: Context, options: AsData): Promise<number> {
  const client = await context.connect();
  answer(context, await client.slowQueries(), options, renderQueries);
  return exitCodes.ok.code;
}
