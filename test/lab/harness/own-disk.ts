import type { LabMachine } from './machine.ts';

/** Keeps the databases of a machine on its own disk, which a test may fill or freeze. Call it before the installation. */
export const useOwnDisk = (machine: LabMachine): Promise<void> =>
  moveToDisk(machine, '/var/lib/mysql', '/srv/mysql');

/** The same for the folder of muster, with the decisions, the store of a voter and the applications. */
export const useOwnDiskForDecisions = (machine: LabMachine): Promise<void> =>
  moveToDisk(machine, '/var/lib/muster', '/srv/state');

async function moveToDisk(machine: LabMachine, folder: string, place: string): Promise<void> {
  const fstab = `${place} ${folder} none bind 0 0`;
  await machine.exec([
    'sh',
    '-c',
    `mkdir -p ${place} ${folder} && cp -a ${folder}/. ${place}/ && chown --reference=${folder} ${place} && echo '${fstab}' >>/etc/fstab && mount ${folder}`,
  ]);
}

/**
 * Fills the own disk of a machine, except for 4 MB. Deleting `/srv/full` ends this. The file grows in steps, because XFS may
 * refuse the free space that it reports: on Linux 7.3, it keeps about 35 MB of an 8 GiB disk back as the disk fills up.
 */
export async function fillDisk(machine: LabMachine): Promise<void> {
  const fill = `size=0
    while step=$((($(df --output=avail -B1 /srv | tail -1) - 4000000) / 3)); [ "$step" -gt 65536 ]; do
      fallocate -o "$size" -l "$step" /srv/full
      size=$((size + step))
    done`;
  await machine.exec(['sh', '-ec', fill]);
}

/**
 * Lets a replica store what it receives without waiting for the disk. It waits five times for each write, so the disks of the
 * lab allow only 50 to 200 writes a second. No outcome changes, because a machine without a kernel of its own keeps its page
 * cache after a power loss. Call it before the installation.
 */
export async function receiveWithoutSync(machine: LabMachine): Promise<void> {
  const input = '[mariadbd]\nsync_relay_log = 0\n';
  await machine.exec(['tee', '/etc/mysql/mariadb.conf.d/99-lab.cnf'], { input });
}
