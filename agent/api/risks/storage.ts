import { eligible } from '../../../coordinator/decide/choose-nodes.ts';
import type { Risk } from '../../../coordinator/protocol/cluster.ts';
import { externalId, externalOf, moveRisks, nextOf } from '../../../roles/model/external-storage.ts';
import type { NodeId } from '../../../roles/model/node.ts';
import { paths } from '../../../roles/model/paths.ts';
import { copies, healingRisk, holdersOf, type StorageView } from '../../../roles/model/storage.ts';
import { isReachable, type NodeView, nameOf, type View } from '../../../roles/model/view.ts';
import { howToProvide, missingOn, whyNoVolume } from '../../../roles/model/volume-needs.ts';
import { withoutNfs } from '../../../roles/storage/nfs.ts';
import { storageSettingsOf } from '../../../roles/storage/settings.ts';
import { bricksSoFar, rowOf } from '../../../roles/storage/volume.ts';

/** Returns the risks for the common files, worst first. */
export function storageRisks(view: View): Risk[] {
  const { storage } = view;
  if (storage === undefined) return [];
  const members = view.nodes.filter(({ verdict }) => verdict !== 'left' && verdict !== 'dead');
  const bricks = storage.bricks.map((id) => nodeOf(view, id));
  return [
    ...notAnswering(view, members),
    ...openMove(view, members),
    ...missingCopies(view, storage),
    ...noNfs(view, storage),
    ...noFuse(members, storage),
    ...(eligible(view).length > 1 ? [...notShared(view, storage), ...oneCopy(view, storage)] : []),
    ...incomplete(storage, bricks),
    ...notXfs(bricks),
  ];
}

function notAnswering(view: View, members: readonly NodeView[]): Risk[] {
  const names = namesOf(members.filter(({ facts }) => facts?.details?.web?.['shared'] === 'silent'));
  if (names === '') return [];
  const sentence = `The common files do not answer on ${names}: pages work, but uploads fail there.`;
  return [{ code: 'storage-silent', sentence, next: whereToLook(view) }];
}

/** `muster storage move` waits until no web node is late. */
function openMove(view: View, members: readonly NodeView[]): Risk[] {
  const [copied, external] = [nextOf(view), externalOf(view)];
  const place = copied ?? (external?.moving === true ? external : undefined);
  if (place === undefined) return [];
  const { source, type, options } = place;
  const open = {
    code: copied === undefined ? moveRisks.switching : moveRisks.copying,
    sentence: `The move of the common files to ${source} is not complete.`,
    next: `if the command has ended, run it again on the same node: muster storage move ${source} --type ${type} --options ${options}`,
  };
  const [detail, wanted] = copied === undefined ? ['external', externalId(place)] : ['tried', copied.run];
  const web = members.filter(({ roles }) => roles.includes('web'));
  const names = namesOf(web.filter(({ facts }) => facts?.details?.web?.[detail] !== wanted));
  if (names === '') return [open];
  const sentence = `${source} is not mounted on ${names}: uploads there still go to the former place.`;
  return [{ code: moveRisks.late, sentence, next: `on ${names}: muster events` }, open];
}

function whereToLook(view: View): string {
  const { driver, keeper = '' } = view.storage ?? {};
  const holders = view.storage === undefined ? [] : holdersOf(view.storage);
  const down = holders.filter((id) => isDown(nodeOf(view, id))).map((id) => nameOf(view, id));
  if (2 * down.length > holders.length) return `switch ${down.join(' or ')} on`;
  if (driver === 'nfs') return `systemctl status nfs-server, on ${nameOf(view, keeper)}`;
  if (driver === 'gluster') return 'systemctl status muster-shared glusterd, on these nodes';
  return `findmnt ${paths.shared}, on these nodes`;
}

/**
 * With three copies, the files stay available if one of them is missing. They are not available if two are missing,
 * or the only one.
 */
function missingCopies(view: View, storage: StorageView): Risk[] {
  const holders = holdersOf(storage);
  const gone = holders.filter((id) => isDown(nodeOf(view, id)));
  if (gone.length === 0) return [];
  const names = gone.map((id) => nameOf(view, id)).join(', ');
  if (holders.length < copies) {
    const sentence = `The only copy of the common files is on ${names}, which is down: pages work, but uploaded files are not available.`;
    const lost =
      storage.driver === 'gluster' ? `; only if the disk is lost: muster node rm ${names} --lose-files` : '';
    return [
      {
        code: 'files-away',
        sentence,
        next: `switch ${names} on, or start another machine with its disk${lost}`,
      },
    ];
  }
  if (bricksSoFar(view, storage) !== undefined) return [downDuringGrowth(view, holders, gone)];
  const rows = Map.groupBy(gone, (id) => Math.floor(holders.indexOf(id) / copies));
  if ([...rows.values()].some(({ length }) => length > 1)) {
    const sentence = `Most copies of the common files are down (${names}): pages work, but uploaded files are not available.`;
    return [{ code: 'files-away', sentence, next: `switch ${names} on` }];
  }
  if (gone.every((id) => (nodeOf(view, id)?.verdict ?? 'left') === 'left')) {
    const sentence =
      'A copy of the common files was on a node that has been removed: the files stay available while the other two copies are up.';
    const next =
      'wait until another node has taken over the copy; if none can, join a machine: muster token create';
    return [{ code: 'copies-away', sentence, next }];
  }
  const sentence = `The copies of the common files on ${names} are down: the files stay available while two of three copies are up.`;
  return [
    {
      code: 'copies-away',
      sentence,
      next: 'switch the node on, or join another machine, which takes over its copies',
    },
  ];
}

/** Until the third copy is added, the files need the first node, and only this one. */
function downDuringGrowth(view: View, [first = '']: readonly NodeId[], gone: readonly NodeId[]): Risk {
  const name = nameOf(view, first);
  if (gone.includes(first)) {
    const sentence = `${name} went down before the common files had three copies: pages work, but uploaded files are not available.`;
    return {
      code: 'files-away',
      sentence,
      next: `switch ${name} on, or start another machine with its disk`,
    };
  }
  const names = gone.map((id) => nameOf(view, id)).join(', ');
  const sentence = `New copies of the common files wait for ${names}: the files stay available while ${name} is up.`;
  return { code: 'copies-away', sentence, next: `switch ${names} on, or join another machine` };
}

function isDown(node: NodeView | undefined): boolean {
  return node === undefined || !isReachable(node);
}

/** The setting asks for NFS but a kernel does not support it, or a new web server cannot use it. */
function noNfs(view: View, { driver, keeper }: StorageView): Risk[] {
  const wished = storageSettingsOf(view).driver === 'nfs';
  if (keeper === undefined || (driver !== 'nfs' && !(driver === 'local' && wished))) return [];
  const names = namesOf(withoutNfs(view, keeper));
  if (names === '') return [];
  const sentence =
    driver === 'nfs'
      ? `The common files use NFS, but the kernel of ${names} does not support it: no requests go there.`
      : `storage.driver is nfs, but the kernel of ${names} does not support it: the common files do not move.`;
  return [{ code: 'no-nfs', sentence, next: 'muster settings set storage.driver=auto' }];
}

/** A web node that cannot mount the volume gets no requests while others serve. */
function noFuse(members: readonly NodeView[], { driver }: StorageView): Risk[] {
  const without = members.filter(({ roles }) => driver === 'gluster' && roles.includes('web'));
  const names = namesOf(without.filter((node) => missingOn(node).includes('fuse')));
  if (names === '') return [];
  const sentence = `There is no /dev/fuse on ${names}, so the common files cannot be mounted there: no requests go there.`;
  return [{ code: 'no-fuse', sentence, next: howToProvide.fuse }];
}

function notShared(view: View, { driver, keeper }: StorageView): Risk[] {
  if (driver !== 'local') return [];
  const holder = keeper === undefined ? undefined : nodeOf(view, keeper);
  const why = holder === undefined ? undefined : whyNoVolume(holder);
  const sentence = 'Each web node has its own files: an upload to one node is missing on the others.';
  return [{ code: 'files-not-shared', sentence, next: why ?? 'muster settings set storage.driver=auto' }];
}

function oneCopy(view: View, storage: StorageView): Risk[] {
  const [only, ...more] = holdersOf(storage);
  if (storage.driver === 'local' || only === undefined || more.length > 0) return [];
  if (isDown(nodeOf(view, only))) return [];
  const name = nameOf(view, only);
  const sentence = `There is only one copy of the common files, on ${name}: uploaded files are not available while it is down, and lost if its disk fails.`;
  const join = 'join machines until three nodes have storage; muster then keeps three copies of every file';
  const next = storage.driver === 'nfs' ? `muster settings set storage.driver=auto; ${join}` : join;
  return [{ code: 'one-copy', sentence, next }];
}

/** Each node says how many files the other copies miss. A file that misses on several of them is counted once. */
function incomplete(storage: StorageView, holders: readonly (NodeView | undefined)[]): Risk[] {
  const next = 'wait, and stop no storage node meanwhile';
  const behind = holders.filter((node) => node?.facts?.details?.storage?.['backlog'] === 'some');
  if (behind.length === 0) {
    const sentence = whyUnconfirmed(storage, holders);
    return sentence === undefined ? [] : [{ code: healingRisk, sentence, next }];
  }
  const files = Math.max(1, ...behind.map((node) => Number(node?.facts?.details?.storage?.['missing'] ?? 1)));
  const sentence = `Some copies of the common files lack changes from ${namesOf(behind)}; GlusterFS is copying them (files left: about ${String(files)}).`;
  return [{ code: healingRisk, sentence, next }];
}

/**
 * The decision names new copies before they exist. Until then, no node reports that they lack files. After an
 * interrupted change, GlusterFS can be silent on all nodes.
 */
function whyUnconfirmed(
  { bricks }: StorageView,
  holders: readonly (NodeView | undefined)[],
): string | undefined {
  const up = holders.filter((node) => !isDown(node));
  if (holders.length < copies || up.length === 0) return undefined;
  const reports = up
    .map((node) => node?.facts?.details?.storage)
    .filter((said) => said?.['glusterd'] === 'runs');
  if (reports.length === 0 || reports.some((said) => said?.['backlog'] === 'unknown'))
    return 'It is not known whether the copies of the common files are complete.';
  return reports.some((said) => said?.['row'] !== rowOf(bricks))
    ? 'New copies of the common files are being set up.'
    : undefined;
}

/** GlusterFS is made for XFS. Other file systems store fewer attributes with a file and are slower. */
function notXfs(holders: readonly (NodeView | undefined)[]): Risk[] {
  const others = holders.filter((node) => {
    const kind = node?.facts?.details?.storage?.['disk'];
    return kind !== undefined && kind !== 'xfs';
  });
  if (others.length === 0) return [];
  const sentence = `The common files on ${namesOf(others)} are not on XFS, but GlusterFS is made for XFS.`;
  return [
    {
      code: 'storage-not-xfs',
      sentence,
      next: 'mount a separate disk with XFS at /srv before a node gets storage',
    },
  ];
}

function nodeOf(view: View, id: NodeId): NodeView | undefined {
  return view.nodes.find(({ record }) => record.id === id);
}

function namesOf(nodes: readonly (NodeView | undefined)[]): string {
  return nodes.flatMap((node) => (node === undefined ? [] : [node.record.name])).join(', ');
}
