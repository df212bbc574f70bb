import { afterAll, beforeAll, expect, test } from 'vitest';
import { waitForRosters } from '../../harness/haproxy.ts';
import { type Lab, openLab, startLoad } from '../../harness/index.ts';
import { clusterOf } from '../../harness/join.ts';
import { startLedger } from '../../harness/ledger.ts';
import { waitForCopies } from '../../harness/missing.ts';
import { moveRoles } from '../../harness/places.ts';
import { deploySample, sampleHost } from '../../harness/sample.ts';
import { vip } from '../../harness/visitors.ts';

const settleMs = 180_000;

/** On a busy machine, Apache accepts requests for some tenths of a second after the shutdown has begun. This makes it certain. */
const slowStop = '[Service]\nExecStop=\nExecStop=/bin/sleep 5\nExecStop=/usr/sbin/apachectl graceful-stop\n';

let lab: Lab;

beforeAll(async () => {
  lab = await openLab({ machines: 3 });
  await clusterOf(lab, 3, { vip });
  await deploySample(lab.machine('b1'));
  await waitForCopies(lab.machine('b1'), settleMs);
  // A database that ends would fail the queries that it is answering.
  const two = ['b1', 'b2'];
  await moveRoles(lab.machines, { balancer: two, cache: two, db: two }, settleMs);
  await waitForRosters([lab.machine('b1'), lab.machine('b2')], lab.machines, settleMs);
});

afterAll(async () => lab.close());

test('a web node is shut down without a drain: its last requests still have the database and the files', async () => {
  const b3 = lab.machine('b3');
  await b3.writeFile('/etc/systemd/system/apache2.service.d/slow-stop.conf', slowStop);
  await b3.exec(['systemctl', 'daemon-reload']);
  const pages = startLoad({
    url: `http://${vip}/`,
    host: sampleHost,
    requestsPerSecond: 20,
    timeoutMs: 20_000,
  });
  const ledger = startLedger({ address: vip, host: sampleHost, entriesPerSecond: 5, uploadsPerSecond: 5 });

  await b3.shutDown();

  const [read, written] = await Promise.all([pages.stop(), ledger.stop()]);
  expect(read.sent).toBeGreaterThan(0);
  expect(written.acknowledged).toBeGreaterThan(0);
  // The application answers 503 without its database or its files. A write that is interrupted gets another status.
  const failures = Object.entries({ ...read.kinds, ...written.kinds });
  expect.soft(failures.filter(([kind]) => /\b503\b/.test(kind))).toEqual([]);
  expect(await ledger.lost()).toEqual([]);
});
