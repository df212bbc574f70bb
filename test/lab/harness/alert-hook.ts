import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { AlertMessage } from '../../../agent/alerts/message.ts';
import { GATEWAY } from '../core/address.ts';
import { eventually } from './eventually.ts';
import type { LabMachine } from './machine.ts';
import { muster } from './operator.ts';

/** A problem that a node has sent. `atMs`: when it arrived, as `performance.now()`. */
interface ReceivedAlert {
  readonly sentence: string;
  readonly next: string;
  readonly atMs: number;
}

/** A webhook on the host, which gets the alerts of a cluster. */
export interface AlertHook extends AsyncDisposable {
  /** Oldest first. */
  readonly alerts: readonly ReceivedAlert[];
  /** Waits for the first alert with this sentence, and prints it. */
  until(sentence: RegExp, deadlineMs: number): Promise<ReceivedAlert>;
}

/** Starts the webhook, and tells the cluster of this node its URL. */
export async function openAlertHook(node: LabMachine): Promise<AlertHook> {
  const alerts: ReceivedAlert[] = [];
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      const atMs = performance.now();
      for (const { sentence, next } of (body as AlertMessage).begun) alerts.push({ sentence, next, atMs });
      return response.end();
    });
  }).listen(0, GATEWAY);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await muster(node, 'alert', 'credentials', `WEBHOOK_URL=http://${GATEWAY}:${String(port)}/`);

  const find = async (wanted: RegExp): Promise<ReceivedAlert> => {
    const found = alerts.find(({ sentence }) => wanted.test(sentence));
    if (found === undefined)
      throw new Error(
        alerts
          .map(({ sentence }) => sentence)
          .toReversed()
          .join(' | '),
      );
    return found;
  };
  return {
    alerts,
    until: async (wanted, deadlineMs) => {
      const found = await eventually(`an alert says ${String(wanted)}`, () => find(wanted), { deadlineMs });
      process.stderr.write(`      ${found.sentence}\n        next: ${found.next}\n`);
      return found;
    },
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}
