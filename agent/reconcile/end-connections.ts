import { firstPacket, handoverTable } from '../../roles/model/adverts.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Clock, Commands } from '../../roles/model/ports.ts';
import { lines } from '../../roles/model/text.ts';

/**
 * Clients repeat the first packet of a connection after 1, 3 and 7 s. So an address that leaves within 3 s costs them no
 * more than that.
 */
const longestMs = 3_000;
const everyMs = 50;
/** After this time the kernel accepts connections again, whatever has happened to this agent. */
const closedSeconds = 10;
const commandTimeoutMs = 2_000;

/**
 * Lets no new connection to these addresses in, and waits until the requests in progress have their answers, at most 3 s.
 * Rejects if the firewall cannot be changed.
 */
export async function endConnections(
  { commands, clock }: { readonly commands: Commands; readonly clock: Clock },
  addresses: readonly string[],
): Promise<void> {
  const input = handoverRules(addresses);
  const { exitCode, stderr } = await commands.run(['nft', '-f', '-'], { input, timeoutMs: commandTimeoutMs });
  if (exitCode !== 0) {
    throw new MusterError('command-failed', {
      what: `new connections to ${addresses.join(', ')} cannot be held back`,
      why: stderr.trim(),
      next: 'nft list ruleset; muster doctor',
    });
  }
  const endMs = clock.monotonicMs() + longestMs;
  while (clock.monotonicMs() < endMs && (await hasOpen(commands, addresses))) await clock.sleep(everyMs);
}

/** Creates the table if it is missing. `flush table` keeps the addresses of a handover that is still in progress. */
function handoverRules(addresses: readonly string[]): string {
  const elements = addresses.map((address) => `${address} timeout ${closedSeconds}s`).join(', ');
  return lines(
    `table inet ${handoverTable}`,
    `flush table inet ${handoverTable}`,
    `table inet ${handoverTable} {`,
    '  set leaving { type ipv4_addr; flags timeout; }',
    '  chain input {',
    '    type filter hook input priority filter; policy accept;',
    `    ip daddr @leaving iifname != "lo" ${firstPacket} drop`,
    '  }',
    '}',
    `add element inet ${handoverTable} leaving { ${elements} }`,
  );
}

/** The last bytes of an answer may still be on their way when HAProxy has closed the connection. */
async function hasOpen(commands: Commands, addresses: readonly string[]): Promise<boolean> {
  const states = ['state', 'connected', 'exclude', 'time-wait', 'exclude', 'fin-wait-2'];
  const sources = addresses.flatMap((address, at) => [...(at === 0 ? [] : ['or']), 'src', address]);
  const argv = ['ss', '--no-header', '--tcp', '--numeric', ...states, ...sources] as const;
  const { stdout } = await commands.run(argv, { timeoutMs: commandTimeoutMs });
  return stdout.trim() !== '';
}
