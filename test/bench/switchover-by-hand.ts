import * as sql from '../../roles/db/statements.ts';
import type { LabMachine } from '../lab/harness/index.ts';

/** A machine with a database server, and the id of its node. */
interface DbMachine {
  readonly machine: LabMachine;
  /** The node's id. */
  readonly id: string;
}

/** The former and the next primary, and the other replicas. */
export interface Move {
  readonly from: DbMachine;
  readonly to: DbMachine;
  readonly others: readonly DbMachine[];
}

/** Sessions of the application's account are closed on the former primary. */
const account = 'shop';

/** A move takes less than a second. After this time it has failed. */
const catchUpSeconds = 10;

/**
 * Moves the writes manually with as few commands as possible: make the primary read-only, wait until the next one has
 * all writes, make that one writable, and redirect the replicas and endpoints at the same time.
 */
export async function switchByHand({ from, to, others }: Move): Promise<void> {
  const close = [
    'SET GLOBAL read_only = 1',
    `KILL USER ${account}`,
    sql.acknowledgeOff,
    'SELECT @@gtid_binlog_pos',
  ];
  const at = (await runStatements(from.machine, close)).trim();
  const open = [
    sql.awaitPosition(at, catchUpSeconds),
    'STOP SLAVE',
    'RESET SLAVE ALL',
    ...sql.confirmWithAcker,
    'SET GLOBAL read_only = 0',
  ];
  await runStatements(to.machine, open);
  await Promise.all([
    runStatements(from.machine, [
      sql.setPosition(at),
      'SET GLOBAL rpl_semi_sync_slave_enabled = 1',
      ...sql.follow(from.id, to.id),
    ]),
    ...others.map(({ machine, id }) => runStatements(machine, ['STOP SLAVE', ...sql.follow(id, to.id)])),
    ...[from, to, ...others].map(({ machine }) => redirectEndpoint(machine, from, to)),
  ]);
}

async function runStatements(machine: LabMachine, statements: readonly string[]): Promise<string> {
  return (await machine.exec(['mariadb', '-N', '-e', statements.join('; ')])).stdout;
}

/** Replaces the server in the endpoint for writes. The former one is removed first. */
async function redirectEndpoint(machine: LabMachine, from: DbMachine, to: DbMachine): Promise<void> {
  const config = await machine.readFile('/etc/muster/endpoints.cfg');
  const slot = ({ machine: { address } }: DbMachine): string =>
    new RegExp(`^  server (slot\\d+) ${address.replaceAll('.', '\\.')}:`, 'm').exec(config)?.[1] ?? '';
  const commands = [
    `set server writes/${slot(from)} state maint`,
    `set server writes/${slot(to)} addr ${to.machine.address} port 3306`,
    `set server writes/${slot(to)} state ready`,
  ];
  await machine.exec(['socat', '-', 'UNIX-CONNECT:/run/muster-endpoints/admin.sock'], {
    input: `${commands.join(';')}\n`,
  });
}
