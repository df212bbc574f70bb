import { randomUUID } from 'node:crypto';
import { ledgerTable, settleMs } from '../lab/harness/db-cluster.ts';
import { queryServer } from '../lab/harness/db-servers.ts';
import { eventually, type LabMachine, openLab } from '../lab/harness/index.ts';
import { say } from './figures.ts';
import {
  type Databases,
  faults,
  type Interruption,
  interrupt,
  interruptionsHead,
  isDue,
  sayInterruptions,
} from './interruptions.ts';
import { putManualConfig } from './minimal-pair.ts';

/** The port of the manually configured HAProxy. */
const port = 3390;

/**
 * Measures the same as `write-gap` with Debian's Galera on three machines: the same application and the same faults of
 * the node that gets the writes. HAProxy runs on the machine of the application, as in muster.
 */
export async function benchGalera(runs = 30): Promise<void> {
  await using lab = await openLab({ machines: 3 });
  const [primary, client] = [lab.machine('b1'), lab.machine('b3')];
  await startNodes(lab.machines);
  const databases: Databases = {
    machines: lab.machines,
    port,
    account: await createAccounts(primary),
    settle: () => waitUntilSynced(lab.machines, client, primary),
  };
  await startProxy(client, lab.machines);
  await databases.settle();
  const cases = faults.map((fault) => ({ fault, seen: [] as Interruption[] }));
  for (let run = 0; run < runs; run += 1) {
    for (const { fault, seen } of cases.filter((one) => isDue(one.fault, run)))
      seen.push(await interrupt(databases, { client, primary }, fault));
  }
  say(interruptionsHead);
  for (const { fault, seen } of cases) sayInterruptions(`${fault.id}, Galera`, seen);
}

async function startNodes(machines: readonly LabMachine[]): Promise<void> {
  const addresses = machines.map(({ address }) => address).join(',');
  for (const [index, machine] of machines.entries()) {
    const config = await putManualConfig(machine, 'galera.cnf', { ADDRESSES: addresses });
    await machine.exec(['cp', config, '/etc/mysql/mariadb.conf.d/99-galera.cnf']);
    await machine.exec(['systemctl', 'enable', 'mariadb']);
    await machine.exec(index === 0 ? ['galera_new_cluster'] : ['systemctl', 'start', 'mariadb']);
  }
}

async function createAccounts(machine: LabMachine): Promise<Databases['account']> {
  const account = { user: 'shop', password: randomUUID(), database: 'shop' };
  const statements = [
    'CREATE DATABASE shop',
    ledgerTable,
    `CREATE USER shop IDENTIFIED BY '${account.password}'`,
    'GRANT ALL ON shop.* TO shop',
    'CREATE USER haproxy',
  ];
  for (const statement of statements) await queryServer(machine, statement);
  return account;
}

async function startProxy(client: LabMachine, machines: readonly LabMachine[]): Promise<void> {
  const addresses = Object.fromEntries(
    machines.map(({ address }, index) => [`ADDRESS${index + 1}`, address] as const),
  );
  const config = await putManualConfig(client, 'haproxy-galera.cfg', addresses);
  await client.exec(['/usr/sbin/haproxy', '-D', '-f', config]);
}

/** Waits until all nodes have the same transactions, and the proxy sends writes to the first one again. */
async function waitUntilSynced(
  machines: readonly LabMachine[],
  client: LabMachine,
  primary: LabMachine,
): Promise<void> {
  await eventually(
    `all nodes are synced, and ${primary.name} gets the writes`,
    async () => {
      const states = await Promise.all(machines.map(stateOf));
      const state = states[0] ?? '';
      if (!/^3,\d+,Synced$/.test(state) || states.some((one) => one !== state))
        throw new Error(states.join('; '));
      const argv = ['mariadb', '--host=127.0.0.1', `--port=${port}`, '--user=haproxy', '-N'];
      const { stdout } = await client.exec([...argv, '-e', 'SELECT @@hostname']);
      return stdout.trim() === primary.name;
    },
    { deadlineMs: settleMs },
  );
}

/** The number of nodes, the last transaction and the state of a node: `3,1234,Synced`. */
async function stateOf(machine: LabMachine): Promise<string> {
  const names = ['wsrep_cluster_size', 'wsrep_last_committed', 'wsrep_local_state_comment'];
  const [row] = await queryServer<{ state: string }>(
    machine,
    `SELECT GROUP_CONCAT(variable_value ORDER BY variable_name) AS state
     FROM information_schema.GLOBAL_STATUS WHERE variable_name IN ('${names.join("','")}')`,
  );
  return row?.state ?? '';
}
