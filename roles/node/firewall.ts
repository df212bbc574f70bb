import { ensureFiles, ensureService, serviceFingerprint } from '../model/ensure.ts';
import type { Observed } from '../model/observed.ts';
import type { FileSpec, Step } from '../model/step.ts';
import type { View } from '../model/view.ts';
import { advertsOf } from './adverts.ts';
import { glusterRules } from './gluster-rules.ts';
import { firewallPaths, firewallUnit, markOf, rulesText } from './nft.ts';
import { openPortsOf } from './open-ports.ts';
import { previewRules } from './preview-rules.ts';
import { privatePortRules } from './private-ports.ts';
import { firewall } from './service.ts';
import { hasSystemd } from './standing.ts';
import { takenPortRules } from './taken-ports.ts';
import { workerRules } from './worker-rules.ts';

/**
 * Keeps muster's table in the kernel as the roster requires. Without systemd the host manages its firewall itself.
 */
export function ensureFirewall(view: View, observed: Observed): Step[] {
  if (!hasSystemd(view)) return [];
  const files = filesOf(view, observed);
  const steps = [...ensureFiles(observed, files), ...ensureService(observed, firewall, files)];
  if (steps.length > 0 || !flushed(view, observed)) return steps;
  const why = 'its table was changed or deleted by something other than muster';
  const wanted = serviceFingerprint(firewall, files);
  return [
    {
      kind: 'service',
      id: 'firewall-restored',
      action: 'reload',
      service: firewall,
      fingerprint: wanted,
      tells: 'drift',
      why,
    },
  ];
}

/** The revision of the rules in force, for `facts.applied`. Empty while the revision is not certain. */
export function firewallInForce(view: View, observed: Observed): string {
  const sure =
    hasSystemd(view) &&
    observed.loaded[firewall.unit] === serviceFingerprint(firewall, filesOf(view, observed)) &&
    !flushed(view, observed);
  return sure ? (markOf(openPortsOf(view), advertsOf(view, observed)).split(' ')[1] ?? '') : '';
}

/** Whether the kernel has answered, and has other rules. */
function flushed(view: View, observed: Observed): boolean {
  const answer = observed.answers['firewall'];
  // If nft is slow because the machine is busy, nothing is known.
  if (answer?.ok !== true) return false;
  return answer.status !== 0 || !answer.text.includes(markOf(openPortsOf(view), advertsOf(view, observed)));
}

function filesOf(view: View, observed: Observed): FileSpec[] {
  const [rules, unit] = firewallPaths;
  const common = { mode: 0o644, owner: 'root:root', unit: firewall.unit };
  return [
    {
      ...common,
      path: rules,
      content: [
        rulesText(openPortsOf(view), advertsOf(view, observed)),
        glusterRules(view),
        workerRules(view),
        takenPortRules(view, observed),
        privatePortRules(view),
        previewRules(view),
      ].join(''),
      check: ['/usr/sbin/nft', '-c', '-f', '{}'],
    },
    { ...common, path: unit, content: firewallUnit() },
  ];
}
