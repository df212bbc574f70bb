import { join } from 'node:path';
import { eventually } from './eventually.ts';
import type { LabMachine } from './machine.ts';
import { muster } from './operator.ts';

const rules = join(import.meta.dirname, '../../../docs/prometheus-rules.yml');
const installMs = 300_000;

/** Installs Debian's Prometheus on a machine, as docs/operations.md says. It scrapes the nodes every 15 s. */
export async function startPrometheus(machine: LabMachine, nodes: readonly LabMachine[]): Promise<void> {
  for (const first of nodes.slice(0, 1))
    await muster(first, 'settings', 'set', '--yes', `metrics.clients=[${machine.address}]`);
  const install = 'apt-get update -qq && apt-get install -qq --no-install-recommends prometheus';
  await machine.exec(['sh', '-c', install], { timeoutMs: installMs });
  await machine.put(rules, '/etc/prometheus/muster.yml');
  const targets = nodes.map(({ address }) => `${address}:7704`);
  const config = {
    global: { scrape_interval: '15s', evaluation_interval: '15s' },
    rule_files: ['/etc/prometheus/muster.yml'],
    scrape_configs: [{ job_name: 'muster', static_configs: [{ targets }] }],
  };
  await machine.writeFile('/etc/prometheus/prometheus.yml', JSON.stringify(config));
  await machine.exec(['promtool', 'check', 'config', '/etc/prometheus/prometheus.yml']);
  await machine.exec(['systemctl', 'restart', 'prometheus']);
}

/** The number of series that a query gives now. */
export async function seriesOf({ address }: LabMachine, query: string): Promise<number> {
  const response = await fetch(
    `http://${address}:9090/api/v1/query?${String(new URLSearchParams({ query }))}`,
  );
  return ((await response.json()) as { data: { result: unknown[] } }).data.result.length;
}

/** Waits until a rule has fired, at any time since the start of Prometheus. */
export async function untilFired(machine: LabMachine, rule: string, deadlineMs: number): Promise<void> {
  const query = `max_over_time(ALERTS{alertname="${rule}", alertstate="firing"}[1d])`;
  const hasFired = async (): Promise<boolean> => (await seriesOf(machine, query)) > 0;
  await eventually(`${rule} has fired`, hasFired, { deadlineMs, everyMs: 2_000 });
}
