import { firewallTable, firstPacket } from '../model/adverts.ts';
import { userIdOf } from '../model/application-user.ts';
import { withHttpWorkers, workerPortsOf } from '../model/http-workers.ts';
import { lines } from '../model/text.ts';
import type { View } from '../model/view.ts';

/** root, for the agent, and www-data, for the HAProxy in front of the workers. Debian gives www-data this id everywhere. */
const proxyUsers = '0, 33';

/**
 * Only the application itself and the proxy in front of it can connect to the ports of its HTTP workers. Most programs
 * listen on all addresses, so other machines are refused too. Empty without HTTP workers.
 */
export function workerRules(view: View): string {
  const rules = withHttpWorkers(view).flatMap((application) => {
    const ports = workerPortsOf(view.applicationUsers, application);
    const user = userIdOf(view.applicationUsers, application.name);
    return ports === undefined || user === undefined
      ? []
      : [
          {
            ports: `${String(ports.first)}-${String(ports.last)}`,
            users: `{ ${proxyUsers}, ${String(user)} }`,
          },
        ];
  });
  if (rules.length === 0) return '';
  return lines(
    `table inet ${firewallTable.table} {`,
    '  chain from_others {',
    '    type filter hook input priority filter; policy accept;',
    ...rules.map(
      ({ ports }) => `    iifname != "lo" ${firstPacket} tcp dport ${ports} reject with tcp reset`,
    ),
    '  }',
    '  chain to_workers {',
    '    type filter hook output priority filter; policy accept;',
    ...rules.map(
      ({ ports, users }) =>
        `    ${firstPacket} oifname "lo" tcp dport ${ports} meta skuid != ${users} reject with tcp reset`,
    ),
    '  }',
    '}',
  );
}
