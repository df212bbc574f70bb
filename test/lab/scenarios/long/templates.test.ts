import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import * as z from 'zod';
import { readRelease } from '../../../../agent/host/hardware/release.ts';
import { mapCommands } from '../../../../roles/balancer/maps.ts';
import { prefixesPath, urlsPath } from '../../../../roles/balancer/purges.ts';
import { runtimeSocket } from '../../../../roles/balancer/service.ts';
import { fieldOf, VariableValue } from '../../../../roles/model/application.ts';
import { ApplicationManifest } from '../../../../roles/model/application-manifest.ts';
import { applicationPaths, releasePath } from '../../../../roles/model/application-paths.ts';
import { PurgedDecision } from '../../../../roles/model/cache.ts';
import { Htaccess } from '../../../../roles/model/htaccess.ts';
import { nothingObserved } from '../../../../roles/model/observed.ts';
import { valueOf } from '../../../../roles/model/secret.ts';
import type { FileSpec, Step } from '../../../../roles/model/step.ts';
import { commandIni, commandIniFolder } from '../../../../roles/web/command-settings.ts';
import { accepted, hostileFragments, type Inputs, sampleInputs } from '../../../support/template-inputs.ts';
import { allSteps, settled, stepsFor, viewFrom } from '../../../support/template-texts.ts';
import { eventually, type Lab, type LabMachine, openLab } from '../../harness/index.ts';

/** Each fragment at the start, in the middle and at the end of a value. */
const candidates = hostileFragments.flatMap((one) => [`${one}a`, `a${one}b${one}`]);

/** The candidates that a schema accepts, each with a name of its own. */
function named(prefix: string, schema: z.ZodType, place: (value: string) => unknown): Record<string, string> {
  const values = candidates.filter((value) => schema.safeParse(place(value)).success);
  return Object.fromEntries(values.map((value, index) => [`${prefix}${String(index)}`, value]));
}

/** Apache and the commands of a manifest have the same rule for double quotes. */
const quoted = (value: string): string => `"${value.replaceAll(/["\\]/g, '\\$&')}"`;
const setEnv = (values: Record<string, string>): string =>
  Object.entries(values)
    .map(([name, value]) => `SetEnv ${name} ${quoted(value)}`)
    .join('\n');

/** muster reads a tab in a directive as a space, also between quotes. So values with a tab are left out. */
const asDirective = (value: string): unknown =>
  value.includes('\t') ? undefined : { apache: setEnv({ A: value }) };

const variables = named('VARIABLE_', VariableValue, (value) => value);
const ini = named('hostile.v', ApplicationManifest, (value) => ({ php: { ini: { a: value } } }));
const snippet = named('SNIPPET_', ApplicationManifest, asDirective);
const htaccess = named('HTACCESS_', ApplicationManifest, asDirective);
const words = [
  ';',
  ...Object.values(named('', ApplicationManifest, (value) => ({ release: `php ${quoted(value)}` }))),
];
const rules = Object.values(
  named('', PurgedDecision, (value) => ({ version: 1, prefixes: { [`/${value}`]: 1 }, urls: {} })),
);
const purges = Object.fromEntries(rules.map((rule, index) => [`/${rule}`, index + 1]));
const folder = hostileFragments
  .filter((one) => Htaccess.safeParse({ folder: one, text: '' }).success)
  .join('');

const root = `${releasePath('shop', 'r2')}/public`;
const reportPath = '/srv/report/worker.json';
const address = '10.77.0.11';

/** Reports what PHP got, as a page or as a worker. */
const reportScript = `<?php
$ini = [];
foreach (${JSON.stringify(Object.keys(ini))} as $name) $ini[$name] = get_cfg_var($name);
$report = json_encode(['env' => getenv(), 'words' => array_slice($argv ?? [], 1), 'ini' => $ini]);
if (PHP_SAPI !== 'cli') exit($report);
file_put_contents('${reportPath}', $report);
sleep(600);
`;
const Texts = z.record(z.string(), z.union([z.string(), z.literal(false)]));
const Report = z.object({ env: Texts, words: z.array(z.string()), ini: Texts });

function hostileInputs(chain: string, debian: string): Inputs {
  const release = ['applications', '0', 'releases', '1'];
  const changes: [readonly string[], unknown][] = [
    [['applications', '0', 'environment', 'names'], Object.keys(variables)],
    [[...release, 'manifest', 'php', 'ini'], ini],
    [[...release, 'manifest', 'apache'], setEnv(snippet)],
    [
      [...release, 'manifest', 'workers', '0', 'command'],
      `php public/index.php ${words.map(quoted).join(' ')}`,
    ],
    [
      [...release, 'htaccess'],
      [
        { folder: '', text: setEnv(htaccess) },
        { folder, text: 'Header set X-Folder reached' },
      ],
    ],
    [['facts', '0', 'hardware', 'openFiles'], 4_096],
    [['facts', '0', 'hardware', 'release', 'version'], debian],
    [['cache'], { version: 1, prefixes: purges, urls: {} }],
    [['certificates', 'shop', 'chain'], chain],
  ];
  return changes.reduce((inputs, [path, value]) => {
    const next = accepted(inputs, path, () => value);
    if (next === undefined) throw new Error(`the schema refuses ${path.join('.')}`);
    return next;
  }, sampleInputs);
}

const base64 = (text: string): string => Buffer.from(text).toString('base64');
/** A word for the shell that does not depend on any quoting of muster. */
const word = (text: string): string => `"$(echo ${base64(text)} | base64 -d)"`;

function writing(path: string, text: string, mode = 0o644): string {
  return `echo '${base64(text)}' | base64 -d | install -D -m ${mode.toString(8)} /dev/stdin ${word(path)}`;
}

function contentOf({ content }: FileSpec, key: string): string {
  const own = Object.entries(variables).map(([name, value]) => [fieldOf(name), value]);
  const fields = Object.fromEntries(own);
  return [content]
    .flat()
    .map((part) =>
      typeof part === 'string'
        ? part
        : valueOf(part, { [part.field]: part.multiline === true ? key : 'word', ...fields }),
    )
    .join('');
}

function withPrefix(texts: z.infer<typeof Texts>, prefix: string): z.infer<typeof Texts> {
  return Object.fromEntries(Object.entries(texts).filter(([name]) => name.startsWith(prefix)));
}

describe('texts with hostile values, read by the real programs', () => {
  let lab: Lab;
  let b1: LabMachine;
  let files: readonly FileSpec[];
  let steps: readonly Step[];

  /** Runs lines in one shell, and returns their output. */
  const run = async (...script: readonly string[]): Promise<string> =>
    (
      await b1.exec(['sh', '-e'], {
        input: `{\n${script.join('\n')}\n} </dev/null 2>&1\n`,
        timeoutMs: 120_000,
      })
    ).stdout;

  const request = (path: string, option = ''): Promise<string> =>
    run(`curl -sSf ${option} -H 'Host: shop.example' ${word(`http://${address}:8081${path}`)}`);

  /** Sends each command to HAProxy on a connection of its own, as the agent does. */
  const send = (commands: readonly string[]): Promise<string> =>
    run(...commands.map((one) => `printf '%s\\n' ${word(one)} | socat -t 5 - ${runtimeSocket}`));

  const mapOf = async (path: string): Promise<Record<string, number>> => {
    const rows = (await send([`show map ${path}`])).split('\n').filter((line) => line !== '');
    return Object.fromEntries(
      rows.map((line) => line.split(' ')).map(([, rule, value]) => [rule, Number(value)]),
    );
  };

  beforeAll(async () => {
    lab = await openLab({ machines: 1 });
    b1 = lab.machine('b1');
    await run(
      'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop.example -keyout /root/key -out /root/chain',
      `ip link add lan0 type bridge && ip address add ${address}/32 dev lan0 && ip link set lan0 up`,
      'install -d -m 0777 /srv/report',
      'install -d /run/haproxy /run/apache2 /run/muster /var/lib/muster/vrrp',
    );
    const [key, chain] = await Promise.all([b1.readFile('/root/key'), b1.readFile('/root/chain')]);
    const { version } = await readRelease({ read: (path) => b1.readFile(path) });
    const inputs = hostileInputs(chain, version);
    const view = settled(viewFrom(inputs));
    steps = allSteps(inputs);
    files = stepsFor(view).flatMap((step) => (step.kind === 'file' ? [step.file] : []));
    const releases = view.applications?.[0]?.releases ?? [];
    await run(
      ...files.map((file) => writing(file.path, contentOf(file, key), file.mode)),
      ...releases.map((one) =>
        writing(`${commandIniFolder('shop', one)}/muster.ini`, commandIni('shop', one)),
      ),
      writing(`${root}/index.php`, reportScript),
      ...[root, `${root}/${folder}`].map((path) => writing(`${path}/a.txt`, 'a')),
      `install -d ${applicationPaths('shop').sessions} /run/muster-php-shop /run/muster-php-preview-1`,
      'systemctl daemon-reload',
    );
  });

  afterAll(async () => lab.close());

  test('each file passes its own check', async () => {
    const checks = files.flatMap(({ path, check }) =>
      check === undefined ? [] : [check.map((one) => one.replace('{}', path))],
    );
    const programs = checks.map(([program = '']) => program.replace(/^.*\/|[\d.]+$/g, ''));
    expect(new Set(programs)).toEqual(
      new Set(['nft', 'mariadbd', 'php', 'php-fpm', 'apache', 'haproxy', 'nginx', 'keepalived']),
    );
    const failures = await run(
      ...checks.map(
        (argv) =>
          `${argv.map(word).join(' ')} >/tmp/said 2>&1 || { echo ${word(argv.join(' '))}; tail -5 /tmp/said; }`,
      ),
    );
    expect(failures).toBe('');
  });

  test('HAProxy prints no warning about its files', async () => {
    const configs = files.filter(({ check }) => check?.[0] === '/usr/sbin/haproxy');
    const said = await run(...configs.map(({ path }) => `haproxy -c -f ${word(path)} 2>&1`));
    expect(said).not.toContain('WARNING');
  });

  test('the resolver finds each node in the hosts file', async () => {
    const { nodes } = viewFrom(sampleInputs);
    const found = await run(...nodes.map(({ record }) => `getent hosts ${record.id}.muster | cut -d' ' -f1`));
    expect(found.trim().split('\n')).toEqual(nodes.map(({ record }) => record.address));
  });

  test('PHP-FPM reads the PHP settings unchanged, and no others', async () => {
    const dump = await run('MUSTER_PHP=. /usr/sbin/php-fpm[0-9]* -tt -y /etc/muster/php/shop.conf');
    const found = [...dump.matchAll(/\tphp_value\[(.*?)\] = ([^\n]*)/g)].map(([, name, value]) => [
      name,
      value,
    ]);
    const own = new Set([
      'auto_prepend_file',
      'memcached.sess_prefix',
      'session.save_path',
      'session.gc_probability',
    ]);
    expect(Object.fromEntries(found.filter(([name = '']) => !own.has(name)))).toEqual(ini);
  });

  test('a page gets the variables and the values of Apache directives unchanged', async () => {
    await run('systemctl start muster-php-shop apache2 || journalctl -n 30 --no-pager');
    const { env } = Report.parse(JSON.parse(await request('/index.php')));
    expect.soft(withPrefix(env, 'VARIABLE_')).toEqual(variables);
    expect.soft(withPrefix(env, 'SNIPPET_')).toEqual(snippet);
    expect.soft(withPrefix(env, 'HTACCESS_')).toEqual(htaccess);
    expect(await request(`/${encodeURIComponent(folder)}/a.txt`, '--head')).toContain('X-Folder: reached');
    expect(await request('/a.txt', '--head')).not.toContain('X-Folder');
  });

  test('a worker gets its arguments, variables and PHP settings unchanged from systemd', async () => {
    const unit = 'muster-app-shop.queue.service';
    expect(await run(`systemd-analyze verify --man=no ${unit} || true`)).toBe('');
    await run(`systemctl start ${unit}`);
    const report = await eventually(
      'the worker reports',
      async () => Report.parse(JSON.parse(await b1.readFile(reportPath))),
      { deadlineMs: 20_000 },
    );
    expect.soft(report.words).toEqual(words);
    expect.soft(withPrefix(report.env, 'VARIABLE_')).toEqual(variables);
    expect.soft(report.ini).toEqual(ini);
  });

  test('HAProxy reads purge rules unchanged from its file and from commands', async () => {
    await run('systemctl start haproxy');
    expect(await mapOf(prefixesPath)).toEqual(purges);
    for (const wanted of [purges, {}]) {
      const running = { ok: true, status: 0, text: await send([`show map ${urlsPath}`]) } as const;
      const observed = { ...nothingObserved, answers: { running } };
      const said = await send(
        mapCommands({ path: urlsPath, question: 'running', rules: wanted }, observed) ?? [],
      );
      expect.soft(said.trim()).toBe('');
      expect(await mapOf(urlsPath)).toEqual(wanted);
    }
  });

  test('MariaDB reads each statement as one statement', async () => {
    const statements = steps.flatMap((step) => (step.kind === 'sql' ? step.statements : []));
    const script = statements.flatMap((one) => [
      `SET @text = CONVERT(FROM_BASE64('${base64(one)}') USING utf8mb4); PREPARE one FROM @text;`,
      /^(CREATE|REPLACE) /.test(one) ? 'EXECUTE one;' : '',
    ]);
    const client = 'mariadb --no-defaults --socket=/srv/report/socket --skip-column-names';
    const server = '--no-defaults --user=mysql --datadir=/srv/report/data --innodb-log-file-size=4M';
    const found = await run(
      `mariadb-install-db ${server} >/dev/null`,
      `systemd-run --quiet /usr/sbin/mariadbd ${server} --skip-networking --socket=/srv/report/socket --pid-file=/srv/report/pid`,
      `until ${client} -e 'CREATE DATABASE muster' 2>/dev/null; do sleep 0.2; done`,
      `${client} -e ${word(`${script.join('\n')} SELECT name FROM muster.timeline`)}`,
    );
    expect(found.trim()).toBe(viewFrom(sampleInputs).timeline?.name);
  });
});
