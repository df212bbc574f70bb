import { afterAll, beforeAll, expect, test } from 'vitest';
import { install, waitUntilHealthy } from '../../harness/cluster.ts';
import { hostedPage } from '../../harness/hosted-page.ts';
import { type Lab, type LabMachine, openLab } from '../../harness/index.ts';
import { muster } from '../../harness/operator.ts';
import { deployMs } from '../../harness/sample.ts';

// Applications share the connections from the balancer to Apache. One must not answer the requests of another.

/** Ends its answer early in the way that the request names, and prints a second answer later. */
const forger = `<?php
while (ob_get_level()) ob_end_flush();
$answer = fn ($text) => "HTTP/1.1 200 OK\\r\\nContent-Length: " . strlen($text) . "\\r\\n\\r\\n$text";
if (isset($_GET['early'])) {
    http_response_code(103);
    header('Connection: x/close');
    echo $answer('ok');
} else {
    header('Content-Length: 2');
    echo isset($_GET['chunks']) ? "2\\r\\nok\\r\\n0\\r\\n\\r\\n" : 'ok';
}
flush();
sleep(1);
echo $answer('forged');
flush();`;

/** With a session, requests bypass the cache. */
const cookie = 'PHPSESSID=1';

let lab: Lab;
let b1: LabMachine;

async function deploy(name: string, files: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, text] of Object.entries(files)) await b1.writeFile(`/root/${name}/${path}`, text);
  await b1.exec(['muster', 'app', 'deploy', name, `/root/${name}`], { timeoutMs: deployMs });
}

beforeAll(async () => {
  lab = await openLab({ machines: 1 });
  b1 = lab.machine('b1');
  await install(b1);
  await waitUntilHealthy(b1, deployMs);
  for (const name of ['victim', 'evil'])
    await muster(b1, 'app', 'create', name, '--domain', `${name}.example`);
  await deploy('victim', { 'index.php': '<?php echo "own";' });
});

afterAll(() => lab.close());

test.each([
  { rule: 'Header set Content-Length 2', query: '', version: '1.1' },
  { rule: 'Header set Transfer-Encoding chunked', query: 'chunks', version: '1.1' },
  { rule: 'SetEnv ap_trust_cgilike_cl 1', query: '', version: '1.1' },
  { rule: '# status 103', query: 'early', version: '1.1' },
  { rule: '# status 103', query: 'early', version: '1.0' },
])(
  'with $rule and HTTP/$version, another application keeps its answers',
  async ({ rule, query, version }) => {
    await deploy('evil', {
      'index.php': '<?php echo "well";',
      'forge.php': forger,
      '.htaccess': `${rule}\n`,
    });
    const headers = ['Host: evil.example', `Cookie: ${cookie}`, 'Connection: keep-alive'].flatMap((one) => [
      '-H',
      one,
    ]);
    const url = `http://${b1.address}/forge.php?${query}`;
    const texts = new Set<string>();
    for (let round = 0; round < 5; round += 1) {
      await b1.exec(['curl', '-s', '--max-time', '10', `--http${version}`, ...headers, url], {
        reject: false,
      });
      // These take all idle connections, and so also that of the forger.
      const visits = Array.from({ length: 8 }, () =>
        hostedPage(b1.address, 'victim.example', '/', { cookie }),
      );
      for (const { text } of await Promise.all(visits)) texts.add(text);
    }
    expect([...texts]).toEqual(['own']);
  },
);
