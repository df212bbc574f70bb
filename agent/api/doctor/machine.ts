import type { Finding } from '../../../coordinator/protocol/cluster.ts';
import type { Hardware } from '../../../roles/model/hardware.ts';
import type { Examination } from './examination.ts';
import { fine, fullDiskMiB, lowDiskMiB } from './finding.ts';

/** The memory that a single node needs for both roles, the store and the agent, besides the system. */
const lowMemoryMiB = 700;
/**
 * Certificates are renewed when 30 days are left. If fewer than this are left, the renewal has failed for two weeks.
 */
const lateRenewalDays = 14;

/** The checks for every node, whatever its roles. */
export function machine(seen: Examination): Finding[] {
  return [
    store(seen.store),
    disk(seen.hardware),
    memory(seen.hardware),
    clock(seen.clockSynchronised),
    certificate(seen.certificateDaysLeft),
    drift(seen.driftsLastHour),
    ...seen.dns.map(name),
    start(seen.hardware),
  ];
}

function store({ writable, sentence }: Examination['store']): Finding {
  if (writable) return fine('store', sentence);
  return {
    id: 'store',
    level: 'failure',
    evidence: sentence,
    next: 'start the machines that are off; if none is: journalctl -u muster-etcd -n 50; muster docs operations, section "The store is damaged or full"',
  };
}

function disk({ disk: { freeMiB, sizeMiB } }: Hardware): Finding {
  const evidence = `${String(freeMiB)} MiB of ${String(sizeMiB)} MiB are free under /var/lib/muster`;
  const next = 'du -xsh /var/log /var/cache /var/lib/* | sort -h';
  if (freeMiB < fullDiskMiB) return { id: 'disk', level: 'failure', evidence, next };
  if (freeMiB < lowDiskMiB) return { id: 'disk', level: 'warning', evidence, next };
  return fine('disk', evidence);
}

function memory({ memoryMiB, limited }: Hardware): Finding {
  const evidence = `${String(memoryMiB)} MiB of memory${limited ? ' (a cgroup limit)' : ''}`;
  if (memoryMiB >= lowMemoryMiB) return fine('memory', evidence);
  const next = `give the machine at least ${String(lowMemoryMiB)} MiB`;
  return { id: 'memory', level: 'warning', evidence: `only ${evidence}`, next };
}

function clock(synchronised: boolean | undefined): Finding {
  if (synchronised === true) return fine('clock', 'the clock is synchronised');
  if (synchronised === undefined) return fine('clock', 'it is not known whether the clock is synchronised');
  const evidence = 'the clock is not synchronised';
  return { id: 'clock', level: 'warning', evidence, next: 'timedatectl set-ntp true' };
}

function certificate(daysLeft: number): Finding {
  const days = Math.floor(daysLeft);
  const evidence =
    days < 0
      ? `the certificate of this node expired ${String(-days)} days ago`
      : `the certificate of this node expires in ${String(days)} days`;
  const next = 'muster events; systemctl restart muster';
  if (days < 0) return { id: 'certificate', level: 'failure', evidence, next };
  if (days < lateRenewalDays) return { id: 'certificate', level: 'warning', evidence, next };
  return fine('certificate', evidence);
}

function drift(count: number): Finding {
  if (count === 0) return fine('drift', 'only muster changed its files in the last hour');
  const evidence = `something other than muster changed its files in the last hour (changes undone: ${String(count)})`;
  return { id: 'drift', level: 'warning', evidence, next: 'muster events; use muster settings edit instead' };
}

function name({ name, error }: Examination['dns'][number]): Finding {
  if (error === undefined) return fine(`dns-${name}`, `${name} resolves`);
  const evidence = `${name} does not resolve: ${error}`;
  return { id: `dns-${name}`, level: 'warning', evidence, next: 'cat /etc/resolv.conf' };
}

function start({ init }: Hardware): Finding {
  if (init === 'systemd') return fine('start', 'muster starts when the machine starts');
  const evidence = 'without systemd, muster does not start when the machine starts';
  return { id: 'start', level: 'warning', evidence, next: 'muster agent --detach' };
}
