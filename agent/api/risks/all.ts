import { eligible, present } from '../../../coordinator/decide/choose-nodes.ts';
import type { LostNodes } from '../../../coordinator/decide/lost-nodes.ts';
import type { Risk, StatusReport } from '../../../coordinator/protocol/cluster.ts';
import { failedHooks } from '../../../roles/model/address-hook.ts';
import { pageFaults } from '../../../roles/model/page-faults.ts';
import { paths } from '../../../roles/model/paths.ts';
import { copiesMissing, copyingRisk } from '../../../roles/model/session-key.ts';
import { slotCount } from '../../../roles/model/slots.ts';
import { carriersOf, nameOf, type View } from '../../../roles/model/view.ts';
import { vipsOf } from '../../../roles/model/vip.ts';
import { blockedNodes, portsInWords, whereToOpen } from '../../../roles/node/called-ports.ts';
import { describeFaults } from '../../../roles/node/describe-faults.ts';
import { applicationRisks, cronRisks, errorRisk, sessionStoreRisks } from './applications.ts';
import { authorityRisks } from './authority.ts';
import { backupRisks } from './backups.ts';
import { certificateRisks } from './certificate.ts';
import { databaseRisks } from './database.ts';
import { diskRisks } from './disks.ts';
import { endpointRisks } from './endpoint.ts';
import { fileLimitRisks } from './file-limits.ts';
import { mailRisks } from './mail.ts';
import { storageRisks } from './storage.ts';
import { releaseRisks, updateRisks } from './updates.ts';
import { storeRisk, voterRisks } from './voters.ts';

/** Returns problems that do no harm now but can do so later, worst first. */
export function risksOf(
  view: View,
  decisions: StatusReport['decisions'],
  now: Date,
  lost: LostNodes,
): Risk[] {
  return [
    ...releaseRisks(view),
    ...storeRisk(view, decisions),
    // While decisions are impossible, `storeRisk` says what to do.
    ...(decisions.writable ? togetherRisk(view, lost) : []),
    ...pageRisks(view),
    ...hookRisks(view),
    ...diskRisks(view),
    ...portRisks(view),
    ...endpointRisks(view),
    ...certificateRisks(view, now),
    ...authorityRisks(view, now),
    ...errorRisk(view),
    ...applicationRisks(view),
    ...cronRisks(view),
    ...sessionStoreRisks(view),
    ...mailRisks(view),
    ...updateRisks(view),
    ...oneNodeRisk(view),
    ...voterRisks(view),
    ...startRisk(view),
    ...storageRisks(view),
    ...fileLimitRisks(view),
    ...addressRisk(view),
    ...slotRisk(view),
    ...sessionRisk(view),
    ...databaseRisks(view, decisions.writable),
    ...backupRisks(view),
  ];
}

/** Many nodes that failed at the same time keep their roles: coordinator/decide/lost-nodes.ts. */
function togetherRisk(view: View, { together }: LostNodes): Risk[] {
  const [first, ...others] = together.map((id) => nameOf(view, id));
  if (first === undefined) return [];
  const names = [first, ...others].join(' and ');
  const sentence = `${names} failed at about the same time: their roles do not move to other nodes, except a role that no other node has.`;
  const next = `start ${names}; only if this is impossible for good: muster node rm ${first}`;
  return [{ code: 'failed-together', sentence, next }];
}

/** What other nodes found when they requested the test page. */
function pageRisks(view: View): Risk[] {
  return describeFaults(pageFaults(view)).map(({ code, problem, cause, next }) => {
    return { code, sentence: `${problem}: ${cause}.`, next };
  });
}

function hookRisks(view: View): Risk[] {
  return failedHooks(view).map(({ node: { record }, address, said }) => {
    const sentence = `${record.name} holds ${address}, but ${paths.vipHook} fails there: ${said}`;
    return {
      code: 'vip-hook',
      sentence,
      next: `on ${record.name}: ${paths.vipHook} ${address} ${record.name}`,
    };
  });
}

function portRisks(view: View): Risk[] {
  return blockedNodes(view).map(({ node: { record }, ports, by }) => {
    const names = by.map((other) => other.record.name).join(', ');
    // If only one node cannot connect, the cause may be at either end.
    const [orSource, atSource] =
      by.length === 1 ? [` or on ${names}`, `; on ${names}: nft list ruleset`] : ['', ''];
    const sentence = `${record.name} accepts no connections on ${portsInWords(ports)} from ${names}, although its services are ready: the usual cause is a firewall on ${record.name}${orSource}.`;
    return { code: 'ports-blocked', sentence, next: `${whereToOpen(record.name)}${atSource}` };
  });
}

function oneNodeRisk(view: View): Risk[] {
  if (eligible(view).length > 1) return [];
  const sentence =
    'Only one node serves this cluster: if it fails, all sites are down, and data without a backup can be lost.';
  const dead = view.nodes.find(({ verdict, record }) => verdict === 'dead' && record.witness !== true);
  const next = dead === undefined ? 'muster token create, to add a machine' : `start ${dead.record.name}`;
  return [{ code: 'one-node', sentence, next }];
}

function startRisk(view: View): Risk[] {
  const without = present(view).filter((node) => node.facts?.hardware.init === 'none');
  if (without.length === 0) return [];
  const names = without.map((node) => node.record.name).join(', ');
  const sentence = `There is no systemd on ${names}: muster does not start when the machine starts, and sets no firewall rules there.`;
  return [{ code: 'no-systemd', sentence, next: 'muster agent --detach, after each start of the machine' }];
}

/** Reported only if there is another node that a shared address could move to. */
function addressRisk(view: View): Risk[] {
  if (vipsOf(view).length > 0 || eligible(view).length < 2) return [];
  const sentence =
    'There is no shared address: a site that uses the address of one node is down when this node is down.';
  return [{ code: 'no-vip', sentence, next: 'muster settings set cluster.vip=ADDRESS' }];
}

/** The number of server slots in a balancer is fixed, so that a new server needs no reload. */
function slotRisk(view: View): Risk[] {
  const beyond = carriersOf(view, 'web').filter(({ record }) => record.ordinal > slotCount);
  if (beyond.length === 0) return [];
  const names = beyond.map(({ record }) => record.name).join(', ');
  const sentence = `A balancer supports ${slotCount} web servers, so no requests go to ${names}.`;
  return [
    {
      code: 'no-slot',
      sentence,
      next: 'muster role forbid NODE web, to use a node for other roles',
    },
  ];
}

/** Each session has two copies, on different caches. */
function sessionRisk(view: View): Risk[] {
  const pool = carriersOf(view, 'cache').filter(({ verdict }) => verdict !== 'left' && verdict !== 'dead');
  const [only, ...more] = pool;
  // A cluster with one node already has the risk `one-node`.
  if (eligible(view).length < 2 || only === undefined) return [];
  if (more.length === 0) {
    const sentence = `All sessions are stored on ${only.record.name}: if it fails, all visitors must log in again.`;
    return [{ code: 'sessions-once', sentence, next: 'muster role set NODE cache' }];
  }
  if (!view.nodes.some(({ facts }) => facts?.details?.web?.[copiesMissing.name] === copiesMissing.value))
    return [];
  const sentence = 'Some sessions are on only one cache now: if it fails, their visitors must log in again.';
  return [{ code: copyingRisk, sentence, next: 'wait a moment: muster is storing their second copies' }];
}
