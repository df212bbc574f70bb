import { listen } from '../model/listen.ts';
import { lines } from '../model/text.ts';
import { selfOf, type View } from '../model/view.ts';

/** The table of a drill. It is in no file, so a restart of the machine ends a drill too. */
export const drillTable = 'netdev muster_drill';

/** The connection of the node that runs the drill. It stays open, so that this node can end the drill early. */
export interface DrillControl {
  readonly address: string;
  readonly port: number;
}

/**
 * The rules that cut this node off, in nft's syntax. The kernel ends this by itself: the elements of the set expire.
 *
 * The rules sit on the interfaces. The usual hooks do not see the ARP packets of keepalived, which would take the shared
 * address from the other nodes.
 */
export function drillRules(view: View, { address, port }: DrillControl, seconds: number): string {
  const { record, facts } = selfOf(view);
  // An address with a label, as in `eth0:1`, belongs to `eth0`.
  const devices = new Set(facts?.hardware.interfaces.map(({ name }) => name.replace(/:.*/, '')));
  const [api, control] = [String(listen.api), String(port)];
  const chain = (hook: string, device: string, index: number, allowed: readonly string[]): string[] => [
    `  chain ${hook}${String(index)} {`,
    `    type filter hook ${hook} device ${JSON.stringify(device)} priority filter; policy accept;`,
    ...allowed.map((match) => `    ${match} accept`),
    '    meta protocol @cut drop',
    '  }',
  ];
  return lines(
    `table ${drillTable}`,
    `delete table ${drillTable}`,
    `table ${drillTable} {`,
    '  set cut {',
    '    type ether_type',
    `    timeout ${String(seconds)}s`,
    '    elements = { ip, ip6, arp }',
    '  }',
    [...devices].flatMap((device, index) =>
      chain('ingress', device, index, [
        `ip saddr ${address} tcp sport ${control} tcp dport ${api}`,
        `arp daddr ip ${record.address}`,
      ]).concat(
        chain('egress', device, index, [
          `ip daddr ${address} tcp dport ${control} tcp sport ${api}`,
          `arp saddr ip ${record.address}`,
        ]),
      ),
    ),
    '}',
  );
}
