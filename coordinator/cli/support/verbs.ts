import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { messageOf } from '../../../roles/model/errors.ts';
import { RoleName } from '../../../roles/model/node.ts';
import type { Client } from '../client.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { table } from '../render/table.ts';
import { redact } from './redact.ts';

/** The most events that the API returns. */
const mostLines = 1_000;

/** One file of the bundle. */
interface Part {
  readonly file: string;
  readonly about: string;
  readonly read: () => Promise<unknown>;
}

/** The logs of web servers and balancers are left out: they have the addresses and the requests of visitors. */
const loggedRoles = RoleName.exclude(['web', 'balancer', 'cache']).options;

function partsOf(client: Client): readonly Part[] {
  const nodes = async (): Promise<unknown> =>
    Promise.all((await client.status()).nodes.map(({ id }) => client.node(id)));
  // A diff may show a file with secrets.
  const plan = async (): Promise<unknown> =>
    (await client.plan()).steps.map(({ role, what, why }) => ({ role, what, why }));
  return [
    { file: 'status.txt', about: 'the state of the cluster', read: () => client.status() },
    { file: 'nodes.txt', about: 'hardware, addresses and versions of all nodes', read: nodes },
    { file: 'settings.txt', about: 'the settings', read: () => client.settings() },
    {
      file: 'databases.txt',
      about: 'the state of the database servers',
      read: () => client.databaseServers(),
    },
    {
      file: 'applications.txt',
      about: 'names, domains and releases; no files and no values of variables',
      read: () => client.applications.list(),
    },
    { file: 'doctor.txt', about: 'the checks of this node', read: () => client.doctor() },
    { file: 'plan.txt', about: 'the next steps of this node', read: plan },
    { file: 'events.txt', about: 'the last events of this node', read: () => client.events(mostLines) },
    ...loggedRoles.map((role) => ({
      file: `${role}.log`,
      about: `the last lines of the role ${role} on all nodes`,
      read: () => textOf(client.logs({ role, lines: mostLines, follow: '0' })),
    })),
  ];
}

/** `muster support-bundle`. It is needed when something is broken, so a part that fails contains its error. */
export async function supportBundle(context: Context): Promise<number> {
  const parts = partsOf(await context.connect());
  const path = resolve(
    `muster-support-${context.now().toISOString().slice(0, 19).replaceAll(':', '')}.tar.gz`,
  );
  const folder = await mkdtemp(join(tmpdir(), 'muster-'));
  try {
    for (const { file, read } of parts) {
      const found = await read().catch((error: unknown) => `not available: ${messageOf(error)}`);
      await writeFile(
        join(folder, file),
        `${redact(typeof found === 'string' ? found : JSON.stringify(found, null, 2))}\n`,
      );
    }
    const { stdout } = await execa('tar', ['-cz', '-C', folder, ...parts.map(({ file }) => file)], {
      encoding: 'buffer',
      stripFinalNewline: false,
    });
    await writeFile(path, stdout, { mode: 0o600, flag: 'wx' });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
  const contents = table(
    [{ title: 'FILE' }, { title: 'CONTAINS' }],
    parts.map(({ file, about }) => [file, about]),
  );
  context.out.write(
    [path, '', ...contents, '', `Read it before you send it: tar -xzOf ${path} | less`, ''].join('\n'),
  );
  return exitCodes.ok.code;
}

async function textOf(lines: AsyncIterable<string>): Promise<string> {
  let text = '';
  for await (const line of lines) text += `${line}\n`;
  return text;
}
