import { advertSources, firewallTable, firstPacket, handoverTable } from '../model/adverts.ts';
import { fingerprint } from '../model/fingerprint.ts';
import { callersOf } from '../model/firewall-callers.ts';
import { lines, ownedBy } from '../model/text.ts';
import type { Adverts } from './adverts.ts';
import type { OpenPort } from './open-ports.ts';
import { firewall, rulesPath } from './service.ts';

/** muster's main table. No table of another program is read, changed or flushed. */
const tableName = firewallTable.table;

const unitFile = `/etc/systemd/system/${firewall.unit}`;
export const firewallPaths = [rulesPath, unitFile] as const;

/**
 * The longest interval, in hundredths of a second, that an advert may announce. A balancer that hears a higher priority
 * waits for three of them; VRRP allows 41 s. Balancers announce 20.
 */
const longestAdvertInterval = 100;

/** The text that the kernel's listing contains while these rules are in force. */
export function markOf(ports: readonly OpenPort[], adverts?: Adverts): string {
  return `muster ${fingerprint(adverts === undefined ? ports : [ports, adverts])}`;
}

/** Linux gives outgoing connections ports from this number on (net.ipv4.ip_local_port_range). */
const firstOutgoingPort = 32_768;

/**
 * The rules in nft's syntax. One transaction deletes the former table and adds the new one. A stranger gets the same
 * answer as if nothing listened on the port. The kernel does not track connections: a balancer has too many.
 */
export function rulesText(ports: readonly OpenPort[], adverts?: Adverts): string {
  return lines(
    ownedBy('node'),
    `table inet ${tableName}`,
    `delete table inet ${tableName}`,
    `table inet ${tableName} {`,
    ...ports.map(({ port, from }) => setOf(callersOf(port), from)),
    ...(adverts === undefined ? [] : setOf(advertSources, adverts.from)),
    '  chain input {',
    '    type filter hook input priority filter; policy accept;',
    `    iifname "lo" accept comment "${markOf(ports, adverts)}"`,
    ...ports.map(({ port }) => `    tcp dport ${port} ip saddr @${callersOf(port)} accept`),
    ...refusals(ports.map(({ port }) => port)),
    ...(adverts === undefined ? [] : advertRules(adverts)),
    '  }',
    '}',
  );
}

/**
 * Every packet is refused, not only the first of a connection. Otherwise a removed node could still use its open
 * connections. Answers to outgoing connections of this machine come to high ports, so there only first packets are
 * refused.
 */
function refusals(ports: readonly number[]): string[] {
  const rule = (match: string, some: readonly number[]): string[] =>
    some.length === 0 ? [] : [`    ${match}tcp dport { ${some.join(', ')} } reject with tcp reset`];
  return [
    ...rule(
      '',
      ports.filter((port) => port < firstOutgoingPort),
    ),
    ...rule(
      `${firstPacket} `,
      ports.filter((port) => port >= firstOutgoingPort),
    ),
  ];
}

function setOf(name: string, from: readonly string[]): string[] {
  return [`  set ${name} {`, '    type ipv4_addr', `    elements = { ${from.join(', ')} }`, '  }', ''];
}

/**
 * VRRP is IP protocol 112. The second byte of an advert is the router's id. The fifth and sixth bytes are the
 * interval. Multicast adverts and other routers belong to other programs. The rules use `ip protocol`, not `meta
 * l4proto`: with the latter before a set at an offset, nft 1.0.6 aborts whenever it lists the table.
 */
function advertRules({ routers }: Adverts): string[] {
  const ours = `@th,8,8 { ${routers.join(', ')} }`;
  const unicast = 'ip protocol 112 ip daddr != 224.0.0.0/4';
  return [
    `    ${unicast} ip ttl 255 ip saddr @${advertSources} ${ours} @th,32,16 <= ${longestAdvertInterval} accept`,
    `    ${unicast} ${ours} drop`,
  ];
}

/**
 * The unit that sets the table before the network starts. It runs after services that flush all tables at the start.
 */
export function firewallUnit(): string {
  const load = `/usr/sbin/nft -f ${rulesPath}`;
  return lines(
    ownedBy('node'),
    '[Unit]',
    'Description=muster: firewall for the ports of its services',
    'Documentation=man:nft(8)',
    'DefaultDependencies=no',
    'Wants=network-pre.target',
    'Before=network-pre.target shutdown.target',
    'After=local-fs.target nftables.service',
    'Conflicts=shutdown.target',
    '',
    '[Service]',
    'Type=oneshot',
    'RemainAfterExit=yes',
    `ExecStart=${load}`,
    `ExecReload=${load}`,
    `ExecStop=-/usr/sbin/nft delete table inet ${tableName}`,
    `ExecStop=-/usr/sbin/nft delete table inet ${handoverTable}`,
    '',
    '[Install]',
    'WantedBy=sysinit.target',
  );
}
