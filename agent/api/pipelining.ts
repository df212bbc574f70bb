import type { RequestListener } from 'node:http';
import type { Socket } from 'node:net';

/** Clients of muster and browsers wait for each answer. Their next request can arrive just before it counts as sent. */
const mostWaitingRequests = 4;

const waiting = new WeakMap<Socket, number>();

function count(socket: Socket, change: 1 | -1): number {
  const now = (waiting.get(socket) ?? 0) + change;
  waiting.set(socket, now);
  return now;
}

/** With this answer to a request, Node.js's parser leaves the rest of its input alone (`parserOnIncoming` in _http_server.js). */
const stopParsing = 2;

/**
 * After `destroy`, Node.js still parses all that it has read: about 2,500 small requests. Sixteen such connections filled the heap.
 * It has no documented way to prevent this. The payload has a fixed version of Node.js, and a test checks the effect.
 */
function closeAtOnce(socket: Socket & { parser?: { onIncoming: () => number } | null }): void {
  if (socket.parser) socket.parser.onIncoming = () => stopParsing;
  socket.destroy();
}

/**
 * Answers the requests of a connection one after another, and closes a connection on which too many wait. Node.js
 * passes on all requests that it has read at once, and keeps each answer until the client reads it. A few hundred of
 * them on one connection fill the heap of the agent.
 */
export function oneRequestAtATime(answer: RequestListener): RequestListener {
  return (request, response) => {
    const { socket } = request;
    // Node.js gives a response its socket when all earlier ones are sent.
    if (response.socket !== null) answer(request, response);
    else if (count(socket, 1) > mostWaitingRequests) closeAtOnce(socket);
    else {
      response.once('socket', () => {
        count(socket, -1);
        // Node.js first has to finish the change of the socket.
        queueMicrotask(() => answer(request, response));
      });
    }
  };
}
