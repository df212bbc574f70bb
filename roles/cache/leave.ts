import { awaitTrafficEnd, cacheMark } from '../model/applied.ts';
import { ensureOff } from '../model/ensure.ts';
import type { Step } from '../model/step.ts';
import type { RoleInput } from '../role.ts';
import { poolOf } from './files.ts';
import { nginx } from './service.ts';
import { startedStores } from './session-stores.ts';
import type { CacheSettings } from './settings.ts';

/** Ends the services after every balancer has stopped using this node. */
export function leave({ view, settings, observed }: RoleInput<CacheSettings>): Step[] {
  const services = [nginx, poolOf(view, settings), ...startedStores(observed)];
  const off = ensureOff(observed, services, 'this node no longer has the role cache');
  return off.length === 0 ? [] : [...awaitTrafficEnd(view, cacheMark(view.self), 'cache'), ...off];
}
