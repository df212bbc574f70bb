import { firewallTable, firstPacket } from '../model/adverts.ts';
import { listen } from '../model/listen.ts';
import { lines } from '../model/text.ts';
import { carriesOrEnds, type View } from '../model/view.ts';

/**
 * Allows only root to connect to GlusterFS. GlusterFS trusts every client that says it is root. So PHP could
 * otherwise write files that belong to root. GlusterFS itself can only refuse unprivileged ports, and its own clients
 * use these (10.3). `server.allow-insecure off` cuts off an existing mount for good. With `rpc-auth-allow-insecure
 * off` no client gets the description of the volume. Empty if there is no storage node.
 *
 * Only first packets are matched: a balancer's connection may come from one of these ports, and a web server has to
 * answer it.
 */
export function glusterRules({ nodes }: View): string {
  const servers = nodes.filter((node) => node.verdict !== 'left' && carriesOrEnds(node, 'storage'));
  if (servers.length === 0) return '';
  const addresses = [...new Set(servers.map(({ record }) => record.address))].sort().join(', ');
  const ports = [listen.volumes, ...listen.bricks].join(', ');
  return lines(
    `table inet ${firewallTable.table} {`,
    '  chain output {',
    '    type filter hook output priority filter; policy accept;',
    `    ${firstPacket} tcp dport { ${ports} } ip daddr { ${addresses} } meta skuid != 0 reject with tcp reset`,
    '  }',
    '}',
  );
}
