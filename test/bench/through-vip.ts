import { SECOND_VIP, FIRST_VIP as vip } from '../lab/core/address.ts';
import { type LabMachine, openLab } from '../lab/harness/index.ts';
import { clusterOf } from '../lab/harness/join.ts';
import { balancersAndOthers } from '../lab/harness/operator.ts';
import { say, tableHead } from './figures.ts';
import { putManualConfig, startKeepalived } from './minimal-pair.ts';
import { compare, fourKiB, pages, requireWrk } from './wrk.ts';

const settleMs = 60_000;

/** The manually configured programs have their own address and port on the same machines. */
const minimalVip = SECOND_VIP;
const minimalPort = 8090;

/**
 * Measures requests per second through the VIP, muster's HAProxy and three web machines. Compares this with manually
 * configured keepalived, HAProxy and Apache on the same machines with the same PHP-FPM.
 */
export async function benchThroughVip(runs = 10): Promise<void> {
  await requireWrk();
  await using lab = await openLab({ machines: 3 });
  const three = await clusterOf(lab, 3, { vip });
  const { balancers } = await balancersAndOthers(three, settleMs);
  await startMinimal(three, balancers);
  for (const machine of three) await machine.writeFile(fourKiB.path, fourKiB.text);
  const servers = {
    ours: `http://${vip}`,
    other: `http://${minimalVip}:${minimalPort}`,
    otherName: 'written by hand',
  };
  say(tableHead);
  for (const [what, path] of Object.entries(pages)) await compare(servers, what, path, runs);
}

async function startMinimal(webs: readonly LabMachine[], balancers: readonly LabMachine[]): Promise<void> {
  for (const machine of webs) {
    // The balancers on other machines must reach it.
    const config = await putManualConfig(machine, 'apache2.conf', { 'Listen 127.0.0.1:': 'Listen ' });
    await machine.exec(['/usr/sbin/apache2', '-f', config]);
  }
  const servers = webs.map(({ name, address }) => `  server ${name} ${address}:8091 check`);
  for (const machine of balancers) {
    const config = await putManualConfig(machine, 'haproxy-three.cfg', { WEBS: servers.join('\n') });
    await machine.exec(['/usr/sbin/haproxy', '-D', '-f', config]);
  }
  await startKeepalived(balancers, minimalVip);
}
