import { firewallTable } from '../model/adverts.ts';
import { hostsCopyPath } from '../model/hosts-copy.ts';
import { mailSettingsOf } from '../model/mail.ts';
import type { Question, Wants } from '../model/observed.ts';
import { selfOf, type View } from '../model/view.ts';
import { forwardingWants } from './log-forwarding.ts';
import { memberWants } from './member.ts';
import { firewallPaths } from './nft.ts';
import { strayServices } from './packaged.ts';
import { etcd, firewall, rulesPath } from './service.ts';
import { etcdNodesOf, hasSystemd, runsEtcd } from './standing.ts';
import { outgoingPortsPath } from './taken-ports.ts';
import { hostsPath } from './templates.ts';
import { unattendedWants } from './unattended.ts';

/** The packages of the etcd member and of the firewall. */
export const packages = ['etcd-server', 'nftables'];

/** The packages that this node needs. */
export function packagesOf(view: View): readonly string[] {
  const member = etcdNodesOf(view).some(({ record }) => record.id === view.self);
  return [...(member ? ['etcd-server'] : []), ...(hasSystemd(view) ? ['nftables'] : [])];
}

/**
 * Rotates the logs of all services. The packages of the services only recommend it, and a minimal system does not have
 * it. Without systemd the agent rotates the logs itself.
 */
export function rotationPackages(view: View): readonly string[] {
  return hasSystemd(view) ? ['logrotate'] : [];
}

/** curl sends the mails of muster. */
export function mailPackages(view: View): readonly string[] {
  return mailSettingsOf(view).relay === null ? [] : ['curl'];
}

/** Whether the machine has the address at which the other nodes reach it. */
function ownAddress(view: View): Question {
  return { kind: 'address', address: selfOf(view).record.address };
}

/** What the agent observes on this machine for this role. */
export function wants(view: View): Wants {
  const systemd = hasSystemd(view);
  const { files, questions } = memberWants(view);
  return {
    packages: [
      ...packagesOf(view),
      ...rotationPackages(view),
      ...mailPackages(view),
      ...unattendedWants.packages,
      ...forwardingWants.packages,
    ],
    files: [
      hostsPath,
      ...files,
      ...(systemd ? [hostsCopyPath, ...firewallPaths, ...forwardingWants.files] : []),
      ...unattendedWants.files,
    ],
    texts: [hostsPath, ...(systemd ? [rulesPath, outgoingPortsPath] : [])],
    services: [
      ...(runsEtcd(view) ? [etcd(view)] : []),
      ...(systemd ? [firewall, ...forwardingWants.services] : []),
      ...strayServices(view),
    ],
    questions: {
      ...questions,
      own: ownAddress(view),
      ...(systemd ? { firewall: firewallTable, ...forwardingWants.questions } : {}),
    },
  };
}
