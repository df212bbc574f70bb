import { firewallTable, firstPacket } from '../model/adverts.ts';
import { userIdOf } from '../model/application-user.ts';
import { lines } from '../model/text.ts';
import type { View } from '../model/view.ts';

/** SMTP, also with TLS, and the port that providers offer where 25 is closed. */
const mailPorts = [25, 465, 587, 2525];

/**
 * Lets no preview send mails: it has the addresses of all customers. Empty without previews. Sending programs such as msmtp
 * run as the user of the application too.
 */
export function previewRules({ previews = {}, applicationUsers }: View): string {
  const users = Object.keys(previews).flatMap((name) => userIdOf(applicationUsers, name) ?? []);
  if (users.length === 0) return '';
  return lines(
    `table inet ${firewallTable.table} {`,
    '  chain previews {',
    '    type filter hook output priority filter; policy accept;',
    `    ${firstPacket} tcp dport { ${mailPorts.join(', ')} } meta skuid { ${users.sort((a, b) => a - b).join(', ')} } reject with tcp reset`,
    '  }',
    '}',
  );
}
