import { type DoctorReport, type Risk, schemaVersion } from '../../../coordinator/protocol/cluster.ts';
import { databaseDisk, filesDisk } from './data-disk.ts';
import type { Examination } from './examination.ts';
import { machine } from './machine.ts';
import { cluster } from './risks.ts';
import { reachedDatabases, reachedFiles, service } from './services.ts';
import { primaryKeys, tableEngines } from './tables.ts';

/** Returns the findings of `muster doctor`: first those about this machine, then the risks of the cluster. */
export function doctorReport(seen: Examination, risks: readonly Risk[]): DoctorReport {
  return {
    schemaVersion,
    findings: [
      ...seen.services.map(service),
      ...reachedDatabases(seen.web),
      ...reachedFiles(seen.web),
      ...databaseDisk(seen.database),
      ...primaryKeys(seen.keylessTables),
      ...tableEngines(seen.myisamTables),
      ...filesDisk(seen.files),
      ...machine(seen),
      ...cluster(risks),
    ],
  };
}
