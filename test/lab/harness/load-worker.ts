import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { type Outcome, reportOf } from './load-report.ts';
import { closeConnections, requestAsBrowser } from './load-request.ts';
import { dueBy, type LoadSettings, requestKindOf } from './load-settings.ts';

/** Short enough to send a thousand requests a second one or two at a time. */
const TICK_MS = 1;

const settings = workerData as LoadSettings;
const startedAt = Date.now();
const begun = performance.now();
const elapsedMs = (): number => performance.now() - begun;
const outcomes: Outcome[] = [];
/** The empty list means that no objects are transferred. */
const post = (message: object): void => parentPort?.postMessage(message, []);
const openRequests = new Set<Promise<void>>();
let sent = 0;
const stop = new AbortController();

const sendRequest = (): void => {
  const one = requestAsBrowser(settings, requestKindOf(sent, settings), elapsedMs()).then((outcome) => {
    outcomes.push(outcome);
    openRequests.delete(one);
    if (outcome.failure !== undefined) post({ failure: outcome });
  });
  sent += 1;
  openRequests.add(one);
};

parentPort?.once('message', () => {
  stop.abort();
});
// Only the clock decides how many requests are due, so a slow server gets the same load as a fast one.
while (!stop.signal.aborted) {
  if (sent < dueBy(elapsedMs(), settings.requestsPerSecond)) {
    sendRequest();
    // A sender that is behind its schedule must still serve its connections. Otherwise the server closes them.
    await nextTurn();
  } else {
    await pause(TICK_MS);
  }
}
await Promise.all(openRequests);
post({ report: reportOf(outcomes, elapsedMs(), startedAt) });
// Open connections or the port would keep this thread running.
closeConnections();
parentPort?.close();
