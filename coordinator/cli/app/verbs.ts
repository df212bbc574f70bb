import { change } from '../change.ts';
import type { Client } from '../client.ts';
import { type Consent, isConfirmed } from '../consent.ts';
import type { Context, DeployContext } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { type AsData, answer, renderSentence } from '../render/answer.ts';
import { harmless, oneLine } from '../render/text.ts';
import { valuesOf } from '../variables.ts';
import { followRelease } from './follow-release.ts';
import type { Packed } from './pack.ts';
import { megabytes, renderApplication, renderApplications, renderArchive, renderReleases } from './render.ts';

export interface AppDeployOptions extends AsData {
  readonly dryRun: boolean;
  /** How long one node serves the release before the others do. */
  readonly canary?: number;
  /** The share of the visitors, in percent, who get it in this time. */
  readonly visitors?: number;
  /** The most nodes that get it at a time, after the first one. */
  readonly batch?: number;
  /** The seconds in which a node must switch. */
  readonly deadline?: number;
}

/** Packs a folder, or takes an archive, for an upload to an application. Removes what was packed afterwards. */
export async function withArchive(
  context: DeployContext,
  name: string,
  path: string,
  use: (client: Client, archive: Packed) => Promise<number>,
): Promise<number> {
  const client = await context.connect();
  // Fails before the packing if there is no such application.
  await client.applications.show(name);
  const archive = await context.operator.pack(path);
  try {
    if (archive.fresh) context.err.write(`packed ${oneLine(path)}: ${megabytes(archive.bytes)}\n`);
    return await use(client, archive);
  } finally {
    await archive.done();
  }
}

/**
 * `muster app deploy NAME PATH`: packs and uploads the application, and waits until every web node serves it. With
 * `dryRun`, this machine only checks it.
 */
export async function appDeploy(
  context: DeployContext,
  name: string,
  path: string,
  { dryRun, canary, visitors, batch, deadline, ...options }: AppDeployOptions,
): Promise<number> {
  return withArchive(context, name, path, async (client, archive) => {
    const report = await client.applications.upload(name, archive);
    context.err.write(renderArchive(report));
    if (dryRun) {
      answer(context, report, options, () => `${name} was checked, but not deployed.\n`);
      return exitCodes.ok.code;
    }
    const { facts, from } = report;
    const begun = await client.applications.release(name, {
      facts,
      from,
      ...(canary === undefined ? {} : { canarySeconds: canary }),
      ...(visitors === undefined ? {} : { visitors }),
      ...(batch === undefined ? {} : { batch }),
      ...(deadline === undefined ? {} : { deadlineSeconds: deadline }),
    });
    return followRelease(context, client, name, begun, options);
  });
}

/** `muster app env ls NAME`: shows values only with `--values`. */
export async function appEnvLs(
  context: Context,
  name: string,
  { values, ...options }: AsData & { readonly values?: boolean },
): Promise<number> {
  const client = await context.connect();
  if (values === true) {
    answer(context, await client.applications.variables(name), options, (report) =>
      Object.entries(report.values)
        .map(([key, value]) => `${key}=${oneLine(value)}\n`)
        .join(''),
    );
    return exitCodes.ok.code;
  }
  const { schemaVersion, application } = await client.applications.show(name);
  answer(context, { schemaVersion, variables: application.variables }, options, ({ variables }) =>
    variables.length === 0 ? `${name} has no environment variables.\n` : `${variables.join('\n')}\n`,
  );
  return exitCodes.ok.code;
}

/** `muster app env set NAME VARIABLE…` */
export async function appEnvSet(
  context: Context,
  name: string,
  variables: readonly string[],
  options: AsData,
): Promise<number> {
  const set = await valuesOf(context, variables, `muster app env set ${name}`);
  return change(context, options, (client) => client.applications.setVariables(name, { set, unset: [] }));
}

export interface AppLogsOptions {
  readonly follow?: boolean;
  readonly lines: number;
}

/** `muster app logs NAME`: the logs on this node. */
export async function appLogs(
  context: Context,
  name: string,
  { follow = false, lines }: AppLogsOptions,
): Promise<number> {
  const client = await context.connect();
  context.err.write(`These are the logs of this node. For all nodes: muster logs ${name}\n`);
  for await (const line of client.applications.logs(name, lines, follow)) {
    context.out.write(`${harmless(line)}\n`);
  }
  return exitCodes.ok.code;
}

/** `muster app ls`: one line per application. */
export async function appLs(context: Context, options: AsData): Promise<number> {
  const client = await context.connect();
  answer(context, await client.applications.list(), options, renderApplications);
  return exitCodes.ok.code;
}

/** `muster app releases NAME`: newest first. */
export async function appReleases(context: DeployContext, name: string, options: AsData): Promise<number> {
  const client = await context.connect();
  const { schemaVersion, application } = await client.applications.show(name);
  const report = { schemaVersion, releases: application.releases };
  answer(context, report, options, ({ releases }, paint) => renderReleases(releases, context.now(), paint));
  return exitCodes.ok.code;
}

export interface AppRemovalOptions extends AsData, Consent {}

/** `muster app rm NAME`: shows the effect first and asks for the name of the application. */
export async function appRm(context: Context, name: string, options: AppRemovalOptions): Promise<number> {
  const client = await context.connect();
  const { application } = await client.applications.show(name);
  if (application.preview !== undefined) {
    // It has only copies.
    answer(context, await client.applications.remove(name), options, renderSentence);
    return exitCodes.ok.code;
  }
  const hosts = application.domains.join(', ');
  context.err.write(
    `This deletes ${name} and its releases (${String(application.releases.length)}). ${hosts} will stop working. The uploads and the database are kept.\n`,
  );
  if (!(await isConfirmed(context, options, { type: name }))) return exitCodes.failure.code;
  answer(context, await client.applications.remove(name), options, renderSentence);
  return exitCodes.ok.code;
}

/** `muster app rollback NAME [RELEASE]` */
export async function appRollback(
  context: DeployContext,
  name: string,
  release: string | undefined,
  options: AsData,
): Promise<number> {
  const client = await context.connect();
  const begun = await client.applications.rollback(name, release === undefined ? {} : { release });
  return followRelease(context, client, name, begun, options);
}

/** `muster app show NAME` */
export async function appShow(context: Context, name: string, options: AsData): Promise<number> {
  const client = await context.connect();
  answer(context, await client.applications.show(name), options, ({ application }, paint) =>
    renderApplication(application, context.now(), paint),
  );
  return exitCodes.ok.code;
}
