import type { Details } from '../../../roles/model/facts.ts';
import type { Hardware } from '../../../roles/model/hardware.ts';
import type { ServiceSpec, ServiceState } from '../../../roles/model/service.ts';
import type { RiskyTables } from './tables.ts';

/** Everything that `muster doctor` checks, already read from the machine. */
export interface Examination extends RiskyTables {
  readonly hardware: Hardware;
  readonly services: readonly {
    readonly service: Pick<ServiceSpec, 'label' | 'startedBy'>;
    readonly state: ServiceState;
    /** The last lines of its log, if it does not run. */
    readonly log?: readonly string[];
  }[];
  /**
   * The details that the web role reports in the facts of this node. Undefined if the node does not have the role.
   */
  readonly web?: Details;
  /** Undefined if this node runs no database. */
  readonly database?: DatabaseDisk;
  /** Undefined if this node stores no common files. */
  readonly files?: FilesDisk;
  /** Undefined if the machine cannot tell. */
  readonly clockSynchronised: boolean | undefined;
  /** Days until the node's own certificate expires. Negative if it has expired. */
  readonly certificateDaysLeft: number;
  readonly store: { readonly writable: boolean; readonly sentence: string };
  /** How many times within the last hour a file of muster was changed by something other than muster. */
  readonly driftsLastHour: number;
  /** The host names that the machine must be able to resolve, each with the error if that failed. */
  readonly dns: readonly { readonly name: string; readonly error?: string }[];
}

/** The file system that holds the data. */
export interface DataDisk {
  /** The directory of the data. */
  readonly path: string;
  /** Undefined if the kernel does not report it. */
  readonly mount?: Mount;
  readonly freeMiB: number;
  readonly sizeMiB: number;
}

interface Mount {
  readonly point: string;
  /** The type of the file system, for example `xfs`. */
  readonly type: string;
  /** The block device as `major:minor`. */
  readonly device: string;
  readonly options: readonly string[];
}

export interface DatabaseDisk extends DataDisk {
  readonly mirror: Mirror;
  readonly swap: Swap;
  /**
   * How many milliseconds each of some small writes took to reach the disk, or why writing failed. Undefined if the
   * directory does not exist.
   */
  readonly syncs: { readonly timesMs: readonly number[] } | { readonly error: string } | undefined;
}

export interface FilesDisk extends DataDisk {
  /** Whether GlusterFS stores the files, now or later. */
  readonly gluster: boolean;
}

/**
 * Whether the data survive the loss of one disk. `unknown`: a hardware controller or the host of a virtual machine
 * may mirror the disk, which cannot be seen from here.
 */
export type Mirror =
  | { readonly state: 'unknown' }
  | {
      readonly state: 'complete' | 'degraded' | 'none';
      /** The kernel's name of the array, for example `md0`. */
      readonly array: string;
      readonly level: string;
    };

export interface Swap {
  /** vm.swappiness, 0 to 200. Undefined if the kernel does not report it. */
  readonly swappiness?: number;
  readonly devices: readonly string[];
}
