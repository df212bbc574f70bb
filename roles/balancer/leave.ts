import { ensureFiles, ensureOff } from '../model/ensure.ts';
import type { Step } from '../model/step.ts';
import { selfOf } from '../model/view.ts';
import { vipsOf } from '../model/vip.ts';
import type { RoleInput } from '../role.ts';
import { staleFiles } from './certificates.ts';
import { drainValue, endingSteps, givesUpAddress, shedSteps } from './handover.ts';
import { rosterSteps } from './rosters.ts';
import { haproxy, keepalived } from './service.ts';
import type { BalancerSettings } from './settings.ts';
import { drainFile, peerSteps } from './shared-address.ts';
import { addressWatch } from './watch-address.ts';

/**
 * A node that loses the role leaves in the same way as a drained balancer. First its clients leave, then it gives up
 * the address. HAProxy stops last, and finishes the requests in progress. The node stays in service while no other
 * balancer can take the address. It stops at once if no address is shared, or if this node was removed.
 */
export function leave(input: RoleInput<BalancerSettings>): Step[] {
  const { view, observed } = input;
  const why = 'this node no longer has the role balancer';
  // Keys are deleted first: this function is not called any more once HAProxy has ended.
  const keys = staleFiles(observed, [], why);
  const off = [...keys, ...ensureOff(observed, [haproxy, addressWatch(view), keepalived], why)];
  const shares = observed.loaded[keepalived.unit] !== undefined && vipsOf(view).length > 0;
  if (!shares || selfOf(view).verdict === 'left') return off;
  const serving = [...rosterSteps(view, observed), ...shedSteps(view, observed)];
  if (!givesUpAddress(view)) return [...serving, ...peerSteps(view, observed)];
  if (drainValue(view, observed) === '0') return serving;
  return [...endingSteps(view, observed), ...ensureFiles(observed, [drainFile(view, observed)]), ...off];
}
