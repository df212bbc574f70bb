import { backupMark } from '../../roles/model/backup.ts';
import { durabilityMark, routinesMark, timeZoneMark } from '../../roles/model/database.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { storageMoveMark } from '../../roles/model/external-storage.ts';
import { hasMark } from '../../roles/model/facts.ts';
import { rateMark, trustedMark } from '../../roles/model/trusted-proxies.ts';
import type { View } from '../../roles/model/view.ts';

/**
 * Settings that older versions of muster do not know, each with the mark of a node that knows it. They are absent until
 * the operator sets them.
 */
const laterSettings = [
  { path: ['backup'], mark: backupMark },
  { path: ['balancer', 'requestsPerMinute'], mark: rateMark },
  { path: ['balancer', 'trusted'], mark: trustedMark },
  { path: ['db', 'durability'], mark: durabilityMark },
  { path: ['db', 'routines'], mark: routinesMark },
  { path: ['db', 'timeZone'], mark: timeZoneMark },
  { path: ['storage', 'next'], mark: storageMoveMark },
  { path: ['storage', 'external', 'moving'], mark: storageMoveMark },
] as const;

/**
 * Throws `not-allowed` if the settings get a new key while a node has a version of muster that does not know it. That
 * node would ignore all settings.
 */
export function requireSettingsKnown(
  { nodes, settings }: Pick<View, 'nodes' | 'settings'>,
  wanted: View['settings'],
): void {
  for (const { path, mark } of laterSettings) {
    if (!has(wanted, path) || has(settings, path)) continue;
    const older = nodes.filter(
      ({ verdict, facts }) => verdict !== 'left' && facts !== undefined && !hasMark(facts, mark),
    );
    if (older.length === 0) continue;
    const names = older.map(({ record }) => record.name).join(', ');
    throw new MusterError('not-allowed', {
      what: 'the settings were not changed',
      why: `these nodes have an older version of muster, which does not know ${path.join('.')}: ${names}`,
      next: 'muster upgrade; then run the same command again',
    });
  }
}

function has(value: unknown, [key, ...rest]: readonly string[]): boolean {
  if (key === undefined) return value !== undefined;
  return typeof value === 'object' && value !== null && has(Reflect.get(value, key), rest);
}
