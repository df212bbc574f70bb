import { firewallTable } from '../model/adverts.ts';
import { listen } from '../model/listen.ts';
import type { Observed, Wants } from '../model/observed.ts';
import { selfOf, type View } from '../model/view.ts';
import { type Vip, vipsOf } from '../model/vip.ts';
import { healthHost, healthPath } from '../model/well-known.ts';
import { canaryQuestions } from './canaries.ts';
import { certificateFolder, folderQuestion } from './certificates.ts';
import { closureQuestions } from './closures.ts';
import { givesUpAddress } from './handover.ts';
import { previewQuestions } from './previews.ts';
import { purgeQuestions } from './purges.ts';
import { configPath, haproxy, keepalived, keepalivedPath, runtimeSocket } from './service.ts';
import { sessionQuestions } from './sessions.ts';
import { drainTrack } from './vrrp.ts';
import { addressWatch } from './watch-address.ts';

/** What the agent observes on this machine for the balancer. */
export function wants(files: readonly string[], view: View): Wants {
  const vips = vipsOf(view);
  const shared = vips.length > 0;
  return {
    packages: shared ? ['haproxy', 'keepalived'] : ['haproxy'],
    files,
    services: shared ? [haproxy, addressWatch(view), keepalived] : [haproxy],
    questions: {
      ...(shared ? sharedQuestions(vips) : {}),
      ...(shared ? { own: { kind: 'address', address: selfOf(view).record.address } as const } : {}),
      ...(shared ? { firewall: firewallTable } : {}),
      ...(shared && givesUpAddress(view) ? { requests: openRequests } : {}),
      [folderQuestion]: { kind: 'directory', path: certificateFolder },
      ...purgeQuestions,
      ...sessionQuestions,
      ...closureQuestions,
      ...previewQuestions,
      ...canaryQuestions,
      slots: { kind: 'runtime', socket: runtimeSocket, command: 'show servers state' },
      site: {
        kind: 'http',
        url: `http://127.0.0.1:${listen.http}${healthPath}`,
        headers: { host: healthHost },
        timeoutMs: siteTimeoutMs,
        // The request may go to a server that has just died. The roster must not wait for that.
        unhurried: true,
      },
    },
    texts: [configPath, ipv6Path, ...(shared ? [keepalivedPath, drainTrack] : [])],
  };
}

/** The answer has a line for each request, so it is asked for only during a handover. */
const openRequests = { kind: 'runtime', socket: runtimeSocket, command: 'show sess' } as const;

/** Questions about the progress of a handover, and whether the address is on this machine. */
function sharedQuestions(vips: readonly Vip[]): Wants['questions'] {
  const held = vips.map(({ address }) => [questionOf(address), { kind: 'address', address }] as const);
  return {
    info: { kind: 'runtime', socket: runtimeSocket, command: 'show info' },
    shed: { kind: 'runtime', socket: runtimeSocket, command: 'get var proc.shed' },
    ...Object.fromEntries(held),
  };
}

/** The key of the question whether a shared address is on this machine. */
export function questionOf(address: string): string {
  return `vip ${address}`;
}

/** The kernel's list of IPv6 addresses. The file does not exist if IPv6 is switched off at the boot. */
const ipv6Path = '/proc/net/if_inet6';

export function hasIpv6({ texts }: Observed): boolean {
  return texts[ipv6Path] !== undefined;
}

/** Long enough for HAProxy's three attempts at a web server that is restarting. */
const siteTimeoutMs = 5_000;
