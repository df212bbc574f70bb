import { leavingAddresses } from '../../roles/model/adverts.ts';
import { MusterError } from '../../roles/model/errors.ts';
import type { Clock, Commands } from '../../roles/model/ports.ts';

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
  const { table, set } = leavingAddresses;
  const elements = addresses.map((address) => `${address} timeout ${closedSeconds}s`).join(', ');
  const argv = ['nft', 'add', 'element', 'inet', table, set, `{ ${elements} }`] as const;
  const { exitCode, stderr } = await commands.run(argv, { timeoutMs: commandTimeoutMs });
  if (exitCode !== 0) {
    throw new MusterError('command-failed', {
      what: `new connections to ${addresses.join(', ')} cannot be held back`,
      why: stderr.trim(),
      next: argv.join(' '),
    });
  }
  const endMs = clock.monotonicMs() + longestMs;
  while (clock.monotonicMs() < endMs && (await hasOpen(commands, addresses))) await clock.sleep(everyMs);
}

/** The last bytes of an answer may still be on their way when HAProxy has closed the connection. */
async function hasOpen(commands: Commands, addresses: readonly string[]): Promise<boolean> {
  const states = ['state', 'connected', 'exclude', 'time-wait', 'exclude', 'fin-wait-2'];
  const sources = addresses.flatMap((address, at) => [...(at === 0 ? [] : ['or']), 'src', address]);
  const argv = ['ss', '--no-header', '--tcp', '--numeric', ...states, ...sources] as const;
  const { stdout } = await commands.run(argv, { timeoutMs: commandTimeoutMs });
  return stdout.trim() !== '';
}
