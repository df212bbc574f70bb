import { awaitTrafficEnd } from '../model/applied.ts';
import { serviceFingerprint } from '../model/ensure.ts';
import type { Details } from '../model/facts.ts';
import { mountSeen } from '../model/mount.ts';
import type { Observed, Question } from '../model/observed.ts';
import { dueClient, serverToRemount } from '../model/remount.ts';
import type { Step } from '../model/step.ts';
import { selfOf, type View } from '../model/view.ts';
import { lostBricks, unmarkLostBricks } from './shared-bricks.ts';
import { sharedClient, sharedFiles } from './shared-client.ts';

/**
 * The memory of all GlusterFS processes of this machine, with their units, which tell the client from the others. It grows
 * slowly. A new mount changes the file, and then the memory is measured again.
 */
export const clientQuestion: Question = {
  kind: 'program',
  argv: ['ps', '--no-headers', '-C', 'glusterfs', '-o', 'rss=,unit='],
  timeoutMs: 5_000,
  kept: { file: '/proc/self/mountinfo', forMs: 60_000 },
};

/** A client that knows as many files as it may keep in memory (65,536) needs less. */
const leastLimitMiB = 512;
/** The part of the machine's memory that the client may use if this is more. */
const limitShare = 0.1;

/** The memory of the client in MiB. Undefined if it does not run, or if the machine has no systemd. */
function clientMiB({ answers }: Observed): number | undefined {
  const answer = answers['client'];
  if (answer?.ok !== true) return undefined;
  const sizes = answer.text.split('\n').flatMap((line) => {
    const [kib = '', unit = ''] = line.trim().split(/\s+/);
    return unit === sharedClient.unit ? [Number(kib) / 1_024] : [];
  });
  return sizes.length === 0 ? undefined : Math.max(...sizes);
}

/**
 * The client loses some memory with each change of the volume and with some kinds of load, until the machine has none left
 * (github.com/gluster/glusterfs/issues/1929 and 3553).
 */
function isLarge(view: View, observed: Observed): boolean {
  const wholeMiB = selfOf(view).facts?.hardware.memoryMiB ?? 0;
  return (clientMiB(observed) ?? 0) > Math.max(leastLimitMiB, wholeMiB * limitShare);
}

/** Why the client has to start again. Undefined if it can stay. */
function reasonToRemount(view: View, observed: Observed): string | undefined {
  const lost = lostBricks(view, observed);
  if (lost.length > 0) return `its client does not connect to the copy on ${lost.join(', ')}`;
  return isLarge(view, observed) ? 'its client uses too much memory' : undefined;
}

/**
 * Tells the other nodes that the client has to start again. This stays so until the new client has mounted the files. Only
 * then does this node get requests again.
 */
export function clientDetail(view: View, observed: Observed): Details {
  const wasDue = selfOf(view).facts?.details?.web?.[dueClient.name] === dueClient.value;
  // This node could take the turn from the other one, which would get requests while its client starts again.
  if (!wasDue && serverToRemount(view) !== undefined) return {};
  const isMounted = mountSeen(observed.answers['shared']).state === 'answers';
  const isDue = reasonToRemount(view, observed) !== undefined || (wasDue && !isMounted);
  return isDue ? { [dueClient.name]: dueClient.value } : {};
}

/** Requests that are in progress when the last balancer stops sending new ones end in this time. */
const finishS = 10;

/** Starts the client again when it is the turn of this node, and its requests have ended. */
export function remountShared(view: View, observed: Observed): Step[] {
  const why = reasonToRemount(view, observed);
  if (why === undefined || serverToRemount(view) !== view.self) return [];
  return [
    ...awaitTrafficEnd(view, view.self, 'mount of the common files'),
    {
      kind: 'command',
      id: 'requests-finished',
      argv: ['sleep', String(finishS)],
      does: `wait ${String(finishS)} s for requests in progress`,
      why: 'the common files are mounted again after that',
      timeoutMs: 2 * finishS * 1_000,
    },
    {
      kind: 'service',
      id: 'shared-remounted',
      action: 'restart',
      service: sharedClient,
      fingerprint: serviceFingerprint(sharedClient, sharedFiles(view)),
      why,
      tells: 'healed',
    },
    ...(lostBricks(view, observed).length > 0 ? [unmarkLostBricks('the client is new')] : []),
  ];
}
