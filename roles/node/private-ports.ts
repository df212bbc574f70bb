import { firewallTable, firstPacket } from '../model/adverts.ts';
import { userIds } from '../model/application-user.ts';
import { lines } from '../model/text.ts';
import type { View } from '../model/view.ts';
import { firstFreePort, ownPortsText, rangeText, usersOf } from './taken-ports.ts';

/**
 * An application may open a TCP port for itself, as a headless browser or a renderer does. Such programs trust every local
 * client. The kernel knows the user of the first packet of a connection, and the user of the answer, but never both at once.
 * So the first packet leaves its ports in a set of its user, and the answer of an application passes only if they are in
 * its own set, or in that of the users that are not applications.
 */

/** Each application has its own set, so that it cannot fill that of another. An entry is deleted by its answer. */
const mostOpenCalls = 4_096;

/** The answer of the same machine comes at once. Calls to a closed port have none, and their entries end after this time. */
const callSeconds = 1;

/** Applications cannot listen on the ports of root, and `takenPortRules` guards those of muster. */
const otherRules = `0-${String(firstFreePort - 1)}, ${ownPortsText}`;

const others = 'calls_of_others';
const callsOf = (user: number): string => `calls_of_${String(user)}`;

/** Lets no application connect to a port that another one has opened on this machine. Empty without applications. */
export function privatePortRules(view: View): string {
  const users = usersOf(view);
  if (users.length === 0) return '';
  const all = rangeText(userIds);
  const note = (set: string): string => `update @${set} { tcp sport . tcp dport }`;
  const take = (set: string): string =>
    `tcp dport . tcp sport @${set} delete @${set} { tcp dport . tcp sport } return`;
  return lines(
    `table inet ${firewallTable.table} {`,
    ...[others, ...users.map(callsOf)].flatMap(setOf),
    '  chain local_calls {',
    ...users.map((user) => `    meta skuid ${String(user)} ${note(callsOf(user))}`),
    // A socket of the kernel has no user and matches neither: an application can make the kernel connect, for example with SMC.
    `    meta skuid != ${all} ${note(others)}`,
    '  }',
    '  chain local_answers {',
    `    meta skuid != ${all} return`,
    `    ${take(others)}`,
    ...users.map((user) => `    meta skuid ${String(user)} ${take(callsOf(user))}`),
    // An answer to a flood of first packets (a SYN cookie) has no user, so it ends here too.
    '    drop',
    '  }',
    '  chain private_ports {',
    '    type filter hook output priority filter; policy accept;',
    `    oifname "lo" ${firstPacket} tcp dport != { ${otherRules} } jump local_calls`,
    `    oifname "lo" tcp flags & (syn | ack) == syn | ack tcp sport != { ${otherRules} } jump local_answers`,
    '  }',
    '}',
  );
}

function setOf(name: string): string[] {
  return [
    `  set ${name} {`,
    '    type inet_service . inet_service',
    '    flags dynamic, timeout',
    `    timeout ${String(callSeconds)}s`,
    `    size ${String(mostOpenCalls)}`,
    '  }',
  ];
}
