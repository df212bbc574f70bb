import { ensurePackages } from '../model/ensure.ts';
import type { Step } from '../model/step.ts';
import type { RoleInput } from '../role.ts';
import { ensureFirewall } from './firewall.ts';
import { ensureHosts, ensureHostsCopy } from './hosts.ts';
import { ensureForwarding } from './log-forwarding.ts';
import { ensureMember } from './member.ts';
import { mailPackages, packagesOf, rotationPackages } from './observed.ts';
import { ensureStraysOff } from './packaged.ts';
import type { NodeSettings } from './settings.ts';
import { ensureUnattended } from './unattended.ts';

/**
 * The names come before etcd: etcd does not start while its own name cannot be resolved. Services that may use etcd's
 * port are stopped before etcd too. The firewall comes late, so that a kernel without nftables does not keep anything
 * else from running.
 */
export function serviceSteps({ view, observed }: RoleInput<NodeSettings>): readonly Step[] {
  return [
    ...ensurePackages(observed, packagesOf(view), 'every node'),
    ...ensureHosts(view, observed),
    ...ensureHostsCopy(view, observed),
    ...ensureStraysOff(view, observed),
    ...ensureMember(view, observed),
    ...ensureFirewall(view, observed),
  ];
}

/** No service of the node waits for the rotation of logs, or for the files of other programs. */
export function plan(input: RoleInput<NodeSettings>): readonly Step[] {
  const { view, observed } = input;
  return [
    ...serviceSteps(input),
    ...ensurePackages(observed, rotationPackages(view), 'the rotation of logs'),
    ...ensurePackages(observed, mailPackages(view), 'mails to the operator'),
    ...ensureUnattended(view, observed),
    ...ensureForwarding(view, observed),
  ];
}
