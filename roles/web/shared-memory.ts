import { awaitTrafficEnd } from '../model/applied.ts';
import { serviceFingerprint } from '../model/ensure.ts';
import type { Details } from '../model/facts.ts';
import { mountSeen } from '../model/mount.ts';
import type { Observed, Question } from '../model/observed.ts';
import { largeClient, serverToRemount } from '../model/remount.ts';
import type { Step } from '../model/step.ts';
import { selfOf, type View } from '../model/view.ts';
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

/**
 * Tells the other nodes that the client has to start again. This stays so until the new client has mounted the files. Only
 * then does this node get requests again.
 */
export function clientDetail(view: View, observed: Observed): Details {
  const wasLarge = selfOf(view).facts?.details?.web?.[largeClient.name] === largeClient.value;
  // This node could take the turn from the other one, which would get requests while its client starts again.
  if (!wasLarge && serverToRemount(view) !== undefined) return {};
  const isMounted = mountSeen(observed.answers['shared']).state === 'answers';
  return isLarge(view, observed) || (wasLarge && !isMounted) ? { [largeClient.name]: largeClient.value } : {};
}

/** Requests that are in progress when the last balancer stops sending new ones end in this time. */
const finishS = 10;

/** Starts the client again when it is the turn of this node, and its requests have ended. */
export function remountShared(view: View, observed: Observed): Step[] {
  if (!isLarge(view, observed) || serverToRemount(view) !== view.self) return [];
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
      why: 'its client uses too much memory',
      tells: 'healed',
    },
  ];
}
