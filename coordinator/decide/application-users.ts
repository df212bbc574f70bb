import { applicationUsersMark, userIdOf, userIds, userOf } from '../../roles/model/application-user.ts';
import type { Snapshot } from '../../roles/model/ports.ts';
import { allHaveMark, type View } from '../../roles/model/view.ts';
import { decode, encode } from '../store/codec.ts';
import { ifUnchanged } from '../store/compare-and-swap.ts';
import type { Change } from './change.ts';

/**
 * Gives these applications their user ids. `names`: by default, all applications. Nothing is decided while an older node
 * would still run them as `www-data`. An application that finds no free id continues to run as `www-data`.
 */
export function assignUsers(view: View, snapshot: Snapshot, names?: readonly string[]): readonly Change[] {
  const { applications, applicationUsers: before = {} } = decode(snapshot);
  const wanted = names ?? applications.map(({ name }) => name);
  const missing = wanted.filter((name) => userIdOf(before, name) === undefined);
  const isKnown = allHaveMark(view, applicationUsersMark);
  const first = Math.max(userIds.first - 1, ...Object.values(before)) + 1;
  const added = missing
    .slice(0, userIds.last + 1 - first)
    .map((name, index) => [name, first + index] as const);
  if (!isKnown || added.length === 0) return [];
  const put = encode({ applicationUsers: { ...before, ...Object.fromEntries(added) } });
  const sentences = added.map(([name, id]) => `${name} runs as its own user ${userOf(name)} (${String(id)})`);
  return [{ id: 'app.user-decided', transaction: ifUnchanged(snapshot, { put }), sentences }];
}
