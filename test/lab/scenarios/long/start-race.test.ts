import { afterAll, beforeAll, expect, test } from 'vitest';
import { install, waitUntilHealthy } from '../../harness/cluster.ts';
import { eventually, type Lab, openLab } from '../../harness/index.ts';
import { muster } from '../../harness/operator.ts';

const settleMs = 60_000;
const apache = '/usr/sbin/apache2';
const started = '/run/started-during-check';

/**
 * At a boot, systemd may start Apache after the agent has found it stopped, and before the agent has written its new
 * files. This wrapper makes it certain: the first check of a new file stops Apache and fails, and the second one starts it.
 */
const wrapper = `#!/bin/sh
if [ "$1" = -t ] && [ ! -e ${started} ]; then
  if systemctl is-active --quiet apache2; then systemctl stop apache2; exit 1; fi
  touch ${started}
  systemctl start apache2
fi
exec ${apache}.real "$@"
`;

let lab: Lab;

beforeAll(async () => {
  lab = await openLab({ machines: 1 });
  const b1 = lab.machine('b1');
  await install(b1);
  await waitUntilHealthy(b1, settleMs);
  await muster(b1, 'app', 'create', 'shop', '--domain', 'shop.example');
  await b1.writeFile('/root/shop/index.html', 'the shop');
  await muster(b1, 'app', 'deploy', 'shop', '/root/shop');
  await eventually(
    'the agent has nothing left to do',
    async () => (await muster(b1, 'plan')).stdout.includes('nothing to do'),
    { deadlineMs: settleMs },
  );
});

afterAll(async () => lab.close());

test('systemd starts Apache with its former files just before the agent would: Apache loads the new ones', async () => {
  const b1 = lab.machine('b1');
  await b1.exec(['mv', apache, `${apache}.real`]);
  await b1.writeFile(apache, wrapper);
  await b1.exec(['chmod', '755', apache]);

  await muster(b1, 'app', 'domain', 'add', 'shop', 'new.example');

  const asked = ['curl', '--fail', '--header', 'Host: new.example', `http://${b1.address}:8081/`];
  await eventually('Apache serves the new domain', async () => (await b1.exec(asked)).stdout === 'the shop', {
    deadlineMs: settleMs,
  });
  expect((await b1.exec(['test', '-e', started], { reject: false })).exitCode).toBe(0);
});
