import { listen } from '../model/listen.ts';
import { type Observed, outputOf, type Question } from '../model/observed.ts';
import { paths } from '../model/paths.ts';
import type { CommandStep } from '../model/step.ts';
import type { NodeView, View } from '../model/view.ts';
import { sharedClient } from './shared-client.ts';

// After an interruption of the network, the client of the volume may never connect to one of the bricks again (seen with
// GlusterFS 11). Its mount still works. But each write then misses that copy until the next repair, the copies are never
// complete, and the loss of another storage node stops the uploads of this web server.

/** The time of this file says since when the client lacks a connection. */
const markName = 'shared-brick-lost';
const markPath = `${paths.run}/${markName}`;

/** A healthy client tries again every 3 s. This time covers at least two lists of the connections. */
const patienceMinutes = 2;
const keptMs = 60_000;
const timeoutMs = 5_000;

/** `find` prints `old` or `new` if the mark exists. */
const ageWords = ['(', '-mmin', `+${patienceMinutes}`, '-printf', 'old', '-o', '-printf', 'new', ')'];
const toBricks = listen.bricks.map((port) => `dport = :${port}`).join(' or ');

/** The connections of this machine to bricks, each with its unit, and the age of the mark. */
export const brickQuestions: Readonly<Record<string, Question>> = {
  bricks: {
    kind: 'program',
    argv: ['ss', '--no-header', '--tcp', '--numeric', '--cgroup', 'state', 'established', toBricks],
    timeoutMs,
    kept: { file: '/proc/self/mountinfo', forMs: keptMs },
  },
  'brick-lost': {
    kind: 'program',
    argv: ['find', paths.run, '-maxdepth', '1', '-name', markName, ...ageWords],
    timeoutMs,
    kept: { file: markPath, forMs: keptMs },
  },
};

/** Reads lines such as `0 0 10.0.0.2:49150 10.0.0.1:49154 cgroup:/system.slice/muster-shared.service`. */
function connectedAddresses(observed: Observed): readonly string[] {
  return (outputOf(observed, 'bricks') ?? '').split('\n').flatMap((line) => {
    const [, , , peer = '', unit = ''] = line.trim().split(/\s+/);
    return unit.endsWith(`/${sharedClient.unit}`) ? [peer.replace(/:\d+$/, '')] : [];
  });
}

function servesBrick({ verdict, facts }: NodeView): boolean {
  const isStarted = facts?.details?.storage?.['volume'] === 'started';
  const holds = facts?.details?.storage?.['part'] === 'held';
  return verdict === 'alive' && holds && isStarted && facts.health.storage?.state !== 'failing';
}

/**
 * The names of the nodes whose brick works, but has no connection from the client. Empty if the client has no connection at
 * all: `reconnectShared` repairs that, and a machine without systemd shows no units.
 */
function unconnected(view: View, observed: Observed): readonly string[] {
  const addresses = connectedAddresses(observed);
  if (addresses.length === 0) return [];
  return view.nodes
    .filter((node) => servesBrick(node) && !addresses.includes(node.record.address))
    .map(({ record }) => record.name);
}

/** The names of the nodes whose brick the client has given up. Only a new client connects to them. */
export function lostBricks(view: View, observed: Observed): readonly string[] {
  return outputOf(observed, 'brick-lost') === 'old' ? unconnected(view, observed) : [];
}

/** Records since when the client lacks a connection, and deletes that record when it has all. */
export function markLostBricks(view: View, observed: Observed): CommandStep[] {
  const names = unconnected(view, observed);
  const isMarked = (outputOf(observed, 'brick-lost') ?? '') !== '';
  if (names.length === 0) return isMarked ? [unmarkLostBricks('no connection is missing now')] : [];
  if (isMarked) return [];
  const why = `the mount of the common files has no connection to ${names.join(', ')} yet`;
  const argv = ['touch', markPath] as const;
  return [{ kind: 'command', id: 'shared-brick-marked', argv, does: `create ${markPath}`, why, timeoutMs }];
}

/** Deletes the record, so that the next missing connection gets its full time. */
export function unmarkLostBricks(why: string): CommandStep {
  const argv = ['rm', '--force', markPath] as const;
  return { kind: 'command', id: 'shared-brick-unmarked', argv, does: `delete ${markPath}`, why, timeoutMs };
}
