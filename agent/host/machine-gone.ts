import { once } from 'node:events';
import { connect } from 'node:net';
import { listen } from '../../roles/model/listen.ts';

/** Linux sends the first packet of a connection at least three times within this time. */
const connectMs = 3_500;

/** Whether no kernel answers at the address of a node. A machine that refuses the connection still runs. Never rejects. */
export async function isMachineGone(address: string): Promise<boolean> {
  const socket = connect({ host: address, port: listen.api, signal: AbortSignal.timeout(connectMs) });
  const isGone = await once(socket, 'connect').then(
    () => false,
    ({ code }: NodeJS.ErrnoException) => code === 'ABORT_ERR' || code === 'EHOSTUNREACH',
  );
  socket.destroy();
  return isGone;
}
