import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { listen } from '../../roles/model/listen.ts';
import type { Context, Output } from '../cli/context.ts';
import { Logins } from './logins.ts';
import { createDashboard, type DashboardParts } from './server.ts';

export interface ServeParts extends Pick<DashboardParts, 'files' | 'run'> {
  readonly readOnly: boolean;
}

/**
 * `muster dashboard`: serves the page on loopback until the operator interrupts the program. On a node whose root is no
 * operator, the page can only be read.
 */
export async function serveDashboard(
  { connect, out }: Pick<Context, 'connect' | 'out'>,
  { files, run, readOnly }: ServeParts,
): Promise<void> {
  const client = await connect();
  const [{ nodes }, operators] = await Promise.all([client.status(), client.operators()]);
  const self = nodes.find((node) => node.self);
  const address = self?.address ?? 'THIS-MACHINE';
  const viewer = readOnly || !operators.nodes.some(({ id, operator }) => id === self?.id && operator);
  const logins = new Logins();
  const onLogin = (): void => out.write(`A browser has logged in. For another one: ${link()}\n`);
  const server = createDashboard({ files, logins, client, run, viewer, onLogin });
  const port = await open(server);
  const link = (): string => `http://127.0.0.1:${String(port)}/#${logins.token}`;
  showLink(out, { link: link(), address, port });
  await once(server, 'close');
}

/** Listens on the usual port, or on a free one if another program uses it. */
async function open(server: ReturnType<typeof createDashboard>): Promise<number> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  server.once('listening', resolve);
  server.once('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EADDRINUSE') return reject(error);
    server.listen(0, '127.0.0.1');
  });
  server.listen(listen.dashboard, '127.0.0.1');
  await promise;
  return (server.address() as AddressInfo).port;
}

interface Place {
  readonly link: string;
  readonly address: string;
  readonly port: number;
}

function showLink(out: Output, { link, address, port }: Place): void {
  const tunnel = `${String(port)}:127.0.0.1:${String(port)}`;
  out.write(
    [
      `1. On your laptop, in another terminal:  ssh -N -L ${tunnel} root@${address}`,
      `2. In its browser:                       ${link}`,
      '',
      'The link works once. Keep this command running while you use the page; Ctrl-C ends it.',
      '',
    ].join('\n'),
  );
}
