import type { Details, Health } from '../model/facts.ts';
import type { Observed } from '../model/observed.ts';
import { servicesHealth } from '../model/service-health.ts';
import { filesPath, interimCopies, type StorageView } from '../model/storage.ts';
import { agentAnswers, type NodeView, type View } from '../model/view.ts';
import type { RoleInput } from '../role.ts';
import { markFile } from './files.ts';
import { nfsServes, servesNfs } from './nfs.ts';
import {
  aboutMissing,
  backlogSeen,
  brickSeen,
  contentSeen,
  diskSeen,
  hasFiles,
  hasUnfinishedChange,
  knowsLostVolume,
  managesVolume,
  onGluster,
  ownVolume,
  savedBricks,
  servicesOf,
  writtenPath,
} from './observed.ts';
import { glusterd } from './service.ts';
import type { StorageSettings } from './settings.ts';
import { hasNfsOption } from './two-versions.ts';
import { otherCopies, rowOf, type Volume, versionIn } from './volume.ts';

/** Ready when the files that this node keeps are available, and every copy is complete as far as the node knows. */
export function health(input: RoleInput<StorageSettings>): Health {
  const { view, observed } = input;
  const decision = view.storage;
  if (decision === undefined) return starting('waiting for the decision where the files are stored');
  if (decision.driver === 'external') return ready('the common files are stored outside the cluster');
  if (contentSeen(observed) === 'absent') return starting(`${filesPath} does not exist yet`);
  const trouble = servicesHealth(observed, servicesOf(view));
  if (trouble !== undefined) return trouble;
  if (onGluster(view)) return volumeHealth(input, decision);
  if (servesNfs(view)) return ready('serves the common files over NFS');
  return ready(decision.driver === 'nfs' ? 'another node stores the files' : `the files are in ${filesPath}`);
}

function volumeHealth({ view, observed }: RoleInput<StorageSettings>, { bricks }: StorageView): Health {
  const volume = ownVolume(observed);
  const holds = volume !== 'absent' && volume !== 'unknown' && volume.bricks.includes(view.self);
  if (volume === 'unknown') return { state: 'failing', reason: 'GlusterFS does not report its volume' };
  if (!holds) return withoutBrick(volume, bricks.includes(view.self));
  if (!volume.started) return starting('the volume is being started');
  if (hasUnfinishedChange(observed)) return starting('a change of the volume is not finished yet');
  return brickHealth(view, observed, volume);
}

function brickHealth(view: View, observed: Observed, volume: Volume): Health {
  const [brick, backlog] = [brickSeen(observed), backlogSeen(observed)];
  if (brick === 'absent') return { state: 'failing', reason: 'the brick on this node does not run' };
  if (brick === 'unknown' || backlog === 'unknown')
    return starting('the check of the brick did not end in time');
  if (backlog === 'some') {
    const left = `files left: about ${aboutMissing(observed)}`;
    return starting(`other copies lack changes (${left}); GlusterFS copies them while their nodes are up`);
  }
  const failing = failingCopy(view, volume);
  if (failing !== undefined) return starting(`the copy of the files on ${failing.record.name} is failing`);
  if (volume.bricks.length === interimCopies) {
    const isFirst = volume.bricks[0] === view.self;
    return isFirst ? starting('the third copy is not added yet') : ready('gets the second copy of the files');
  }
  return ready(
    volume.bricks.length === 1 ? 'stores the only copy of the files' : 'its copy of the files is complete',
  );
}

/**
 * A brick that starts again cannot know what it has missed. Only the other copies know this, and a role that is ready checks
 * only every 15 s. So they are not ready while it fails, and become ready only by a check after its return.
 */
function failingCopy(view: View, { bricks }: Volume): NodeView | undefined {
  return otherCopies(view, bricks).find(
    (node) => agentAnswers(node) && node.facts?.health.storage?.state === 'failing',
  );
}

/** The second copy can take hours. The node with the first one reports this, so that a joining node need not wait. */
function withoutBrick(volume: Volume | 'absent', isChosen: boolean): Health {
  if (!isChosen) return ready('stores no files now, and is available for a copy');
  return volume !== 'absent' && volume.bricks.length === interimCopies
    ? ready('gets a copy of the files when the second one is complete')
    : starting('the volume does not include this node yet');
}

function starting(reason: string): Health {
  return { state: 'starting', reason };
}

function ready(reason: string): Health {
  return { state: 'ready', reason };
}

/**
 * The keeper of a new volume restarts glusterd once (`dropNfsOption`), and systemd ends its brick too. With only one brick,
 * all uploads would fail meanwhile. So the web servers keep the former place of the files until the keeper has done this.
 */
function mayBeMounted({ view, observed }: RoleInput<StorageSettings>, { started, bricks }: Volume): boolean {
  return started && (bricks.length > 1 || (managesVolume(view) && !hasNfsOption(observed)));
}

function mayBeOccupied({ view, observed }: RoleInput<StorageSettings>): boolean {
  const content = contentSeen(observed);
  if (content === 'unknown') return true;
  return view.storage?.bricks.includes(view.self) === true ? hasFiles(observed) : content === 'some';
}

/** What the leader and the other nodes need to know about the storage on this node. */
export function details(input: RoleInput<StorageSettings>): Details {
  const { view, observed } = input;
  const disk = diskSeen(observed);
  const common = disk === undefined ? {} : { disk };
  if (nfsServes(view, observed)) return { ...common, nfs: 'serves' };
  if (!onGluster(view)) return common;
  const volume = ownVolume(observed);
  const runs = servicesHealth(observed, [glusterd]) === undefined;
  if (!runs || volume === 'unknown' || knowsLostVolume(view, observed)) return common;
  // The leader must not build on a change that a restart takes back.
  const bricks = savedBricks(observed);
  return {
    ...common,
    glusterd: 'runs',
    // The decision that this node follows. A node that is to get a brick must no longer move files aside.
    epoch: String(view.storage?.epoch ?? 0),
    // `free` once no file from an earlier use is in the way.
    part: bricks.includes(view.self) ? 'held' : mayBeOccupied(input) ? 'occupied' : 'free',
    ...(bricks.length === 0
      ? {}
      : {
          row: rowOf(bricks),
          version: String(versionIn(observed.texts[writtenPath])),
          backlog: backlogSeen(observed),
          ...(backlogSeen(observed) === 'some' ? { missing: aboutMissing(observed) } : {}),
        }),
    ...(hasUnfinishedChange(observed) ? { change: 'unfinished' } : {}),
    ...(volume !== 'absent' && mayBeMounted(input, volume) ? { volume: 'started' } : {}),
    ...(observed.files[markFile.path] === undefined ? {} : { adopted: 'yes' }),
  };
}
