import { readFileSync, rmSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { seedSnapshot } from '../../../coordinator/store/seed.ts';
import { saveSnapshot } from '../../../coordinator/store/snapshot-file.ts';
import { paths } from '../../../roles/model/paths.ts';
import { FakeFiles } from '../../support/fake-files.ts';
import { type InstallRun, InstallStage, installScript } from '../../support/install-stage.ts';
import { recordOf } from '../../support/sketches.ts';

describe('install.sh', () => {
  let stage: InstallStage;
  const run = (...words: string[]): Promise<InstallRun> => stage.run(words);

  beforeEach(() => {
    stage = new InstallStage();
  });

  afterEach(() => rmSync(stage.folder, { recursive: true }));

  it('shows its help', async () => {
    const { code, all } = await run('--help');
    expect(code).toBe(0);
    expect(all).toContain('--address IPV4');
    expect(all).toContain('NO_COLOR');
  });

  it.each([
    { words: ['--bogus'], said: 'there is no option --bogus' },
    { words: ['--name'], said: '--name needs a value' },
    { words: ['--name', 'Big Box'], said: 'a name is 1-63 characters' },
    { words: ['--replaces', 'b3'], said: '--replaces needs --token' },
    { words: ['--witness'], said: '--witness needs --token' },
    { words: ['--replaces=B3'], said: 'a name is 1-63 characters' },
    { words: ['--cluster=-x'], said: 'a cluster name is 1-32 characters' },
    { words: ['--address', 'eth0'], said: 'this is not an IPv4 address' },
    { words: ['--address', '10.0.0.256'], said: 'this is not an IPv4 address' },
    { words: ['--vip', '10.0.0.9/33'], said: 'this is not an IPv4 address, alone or with' },
    { words: ['--vip=10.0.0'], said: 'this is not an IPv4 address, alone or with' },
    { words: ['--vip', '10.0.0.9', '--vip', '10.0.0.9/24'], said: '--vip 10.0.0.9 is given twice' },
    { words: ['--vip=10.0.0.7', '--vip=10.0.0.8', '--vip=10.0.0.9'], said: 'at most two shared addresses' },
  ])('refuses $words', async ({ words, said }) => {
    const { code, all } = await run(...words);
    expect(code).toBe(2);
    expect(all).toContain(said);
    expect(all).toContain('--help');
  });

  it('runs nothing if its last line is missing', async () => {
    const lines = readFileSync(installScript, 'utf8').trimEnd().split('\n');
    expect(lines.at(-1)).toBe('main "$@"');
    stage.write('install.sh', lines.slice(0, -1).join('\n'));
    expect(await run('--bogus')).toEqual({ code: 0, all: '' });
  });

  it.each([
    { who: 'a witness', own: 2, refused: false },
    { who: 'a node beside a witness', own: 1, refused: true },
  ])('checks the memory of $who when it is repaired: refused $refused', async ({ own, refused }) => {
    const files = new FakeFiles();
    const nodes = [recordOf(1), { ...recordOf(2), witness: true as const }];
    await saveSnapshot(files, paths.decisions, seedSnapshot({ nodes }));
    stage.write('decisions.json', files.text(paths.decisions) ?? '');
    stage.write('node.json', JSON.stringify({ nodeId: recordOf(own).id }, undefined, 2));
    stage.set('decisions', stage.path('decisions.json'));
    stage.set('config', stage.path('node.json'));
    stage.set('memory_need_mib', '99999999');
    stage.set('witness_memory_need_mib', '1');
    expect((await run('--check')).all.includes('MiB of memory')).toBe(refused);
  });

  it('lists all problems at once, each with its solution', async () => {
    stage.stub('id', 'if [ "$1" = -un ]; then echo ann; else echo 1000; fi');
    for (const name of ['sudo', 'doas']) stage.stub(name, 'exit 1');
    stage.stub('uname', 'echo riscv64');
    stage.stub('df', 'echo; echo "/dev/x 900 880 20 98% /"');
    stage.stub('getent', 'exit 2');
    stage.stub(
      'ip',
      'if [ "$2" = route ]; then exit 2; else echo "2: a inet 10.0.0.5/24"; echo "3: b inet 10.1.0.5/24"; fi',
    );

    const { code, all } = await run('--check');

    expect(code).toBe(1);
    for (const said of [
      'install.sh runs as ann, not as root',
      'the processor is riscv64',
      '/ has 20 MiB free, muster needs 2048 MiB',
      'add one of: --address 10.0.0.5 (a), --address 10.1.0.5 (b)',
      "DNS does not find apt's mirror mirror.test",
      'neither a payload nor a checkout',
      'Nothing was changed.',
    ]) {
      expect(all).toContain(said);
    }
  });

  it.each([
    {
      what: 'a wrong clock',
      stubs: { curl: 'echo "HTTP/1.1 200 OK"; echo "Date: Tue, 05 Jan 2021 10:00:00 GMT"' },
      said: "apt's mirror says 2021-01-05 10:00 UTC",
    },
    {
      what: 'a mirror without the release',
      stubs: { curl: 'echo "HTTP/1.1 404 Not Found"' },
      said: "apt's mirror mirror.test answers 404",
    },
    {
      what: 'a mirror that does not answer',
      stubs: { curl: 'echo "curl: (7) Failed to connect" >&2; exit 7' },
      said: "apt's mirror mirror.test does not answer: curl: (7) Failed to connect",
    },
    { what: 'no sources', stubs: { 'apt-get': 'true' }, said: 'apt has no package sources' },
    { what: 'no address', stubs: { ip: 'true' }, said: 'no interface to other machines has an IPv4 address' },
  ])('reports $what', async ({ stubs, said }) => {
    for (const [name, body] of Object.entries(stubs)) stage.stub(name, body);
    const { code, all } = await run('--check');
    expect(code).toBe(1);
    expect(all).toContain(said);
  });

  it.each([
    { answer: 'HTTP/1.1 404 Not Found', origin: 'Debian', refused: false },
    { answer: 'curl: (7) Failed to connect', origin: 'Debian', refused: false },
    { answer: 'HTTP/1.1 404 Not Found', origin: 'Docker', refused: true },
  ])('with a source that says "$answer", beside one of $origin: refused $refused', async (one) => {
    const list = (host: string): string => `echo "'http://${host}/dists/bookworm/InRelease' name 0"`;
    stage.stub('apt-get', `${list('good.test')}; ${list('bad.test')}`);
    stage.stub(
      'curl',
      `case "$*" in
  *bad.test*) echo "${one.answer}" ;;
  *--head*) echo "HTTP/1.1 200 OK" ;;
  *) echo "Origin: ${one.origin}" ;;
esac`,
    );
    const { all } = await run('--check');
    expect(/note: apt's mirror bad\.test .*muster needs no package from there/.test(all)).toBe(!one.refused);
    expect(/\d\. apt's mirror bad\.test/.test(all)).toBe(one.refused);
  });

  it.each([
    { set: { fuse_device: '/dev/none' }, said: 'there is no /dev/fuse' },
    { set: { user_map: 'mapped' }, said: 'this container is unprivileged' },
  ])('notes what a container lacks: $said', async ({ set, said }) => {
    stage.write('mapped', '         0     100000      65536\n');
    for (const [name, value] of Object.entries(set)) stage.set(name, value);
    expect((await run('--check')).all).toContain(`note: ${said}`);
  });

  it('names a process that changes packages now', async () => {
    stage.write('lock-frontend', '');
    stage.set('package_locks', stage.path('lock-frontend'));
    const check = async (command: string): Promise<string> =>
      (await stage.paste(`exec 8<lock-frontend; ${command}; sh "$0" --check`, [stage.path('install.sh')]))
        .all;
    expect(await check('flock 8')).toMatch(
      /note: \S+ \(process \d+\) changes packages now; the installation waits/,
    );
    // Every user can open the file, also an application.
    expect(await check(':')).not.toContain('changes packages now');
  });

  it.each([
    { state: 'ok half-configured stuck', said: /note: .* not configured: stuck; .*dpkg --configure -a/ },
    { state: 'reinstreq half-installed stuck', said: /\d\. these packages are damaged.*: stuck\n/ },
  ])('names a package with the state $state', async ({ state, said }) => {
    stage.stub(
      'dpkg-query',
      `case "$*" in *Eflag*) echo "ok installed dpkg"; echo "${state}" ;; *) exit 1 ;; esac`,
    );
    expect((await run('--check')).all).toMatch(said);
  });

  it('refuses an address that no interface has, and lists the existing ones', async () => {
    const { all } = await run('--check', '--address', '10.9.9.9');
    expect(all).toContain('no interface has the address 10.9.9.9');
    expect(all).toContain('--address 10.0.0.5 (eth0)');
  });

  it('names a file system where muster cannot run', async () => {
    stage.stub('findmnt', 'case "$*" in *TARGET*) echo / ;; *) echo rw,noexec ;; esac');
    const { code, all } = await run('--check');
    expect(code).toBe(1);
    expect(all).toContain('/ is mounted with noexec, so muster cannot run in /opt/muster');
    expect(all).toContain('mount -o remount,exec /,');
  });

  describe('the firewall of the machine', () => {
    const ufw = { ufw: 'echo "Status: active"' };
    const iptables = (...rules: readonly string[]): Record<string, string> => ({
      iptables: ['-P INPUT DROP', '-A INPUT -i lo -j ACCEPT', '-A INPUT -j user', ...rules]
        .map((rule) => `echo "${rule}"`)
        .join('\n'),
    });
    const nft = (...rules: readonly string[]): Record<string, string> => ({
      nft: `cat <<'END'
table inet filter {
	chain input {
		type filter hook input priority filter; policy accept;
		ct state established,related accept
		iif "lo" accept
${rules.map((rule) => `\t\t${rule}`).join('\n')}
	}
	chain forward {
		type filter hook forward priority filter; policy drop;
		iifname "eth1" accept
	}
}
table inet muster {
	chain input {
		type filter hook input priority filter; policy accept;
		tcp dport 8081 ip saddr @from_8081 accept
	}
}
END`,
    });
    const firewalld = (ports: string, target = 'default'): Record<string, string> => ({
      'firewall-cmd': `case "$*" in
  *--get-zone-of-interface*) echo public ;;
  *--list-all) echo "  target: ${target}" ;;
  *--list-ports) echo "${ports}" ;;
  *--list-services) echo http ;;
  *--get-ports) echo 80/tcp ;;
esac`,
    });
    const all = '80 443 3306 7700 7700/udp 7701 7703-7706 8080-8084 11211 16000-17605 24007 49152-49154';
    const tcp = all.replace(' 7700/udp', '').replaceAll(' ', ',').replaceAll('-', ':');
    const open = [
      `-A user -p tcp -m multiport --dports ${tcp} -j ACCEPT`,
      '-A user -p udp -m udp --dport 7700 -j ACCEPT',
    ];

    it.each<{ what: string; stubs: Record<string, string>; closed: string; next: string }>([
      {
        what: 'ufw',
        stubs: { ...ufw, ...iptables('-A user -p tcp --dport 22 -j ACCEPT') },
        closed: all,
        next: 'ufw allow',
      },
      {
        what: 'ufw with some open ports',
        stubs: { ...ufw, ...iptables('-A user -p tcp -m multiport --dports 80,443,7700:9000 -j ACCEPT') },
        closed: '3306 7700/udp 11211 16000-17605 24007 49152-49154',
        next: 'ufw allow',
      },
      {
        what: 'iptables',
        stubs: iptables('-A other -s 10.0.0.0/8 -j ACCEPT'),
        closed: all,
        next: 'iptables -I INPUT',
      },
      {
        what: 'nftables',
        stubs: nft(
          'tcp dport { 22, 80, 443, 7000-8080, 49152, 49153, 49154 } ct state new accept',
          'counter drop',
        ),
        closed: '3306 7700/udp 8080-8084 11211 16000-17605 24007',
        next: 'add these rules to the input chain',
      },
      {
        what: 'firewalld',
        stubs: firewalld('7700/udp'),
        closed: all.replace('80 ', '').replace(' 7700/udp', ''),
        next: 'firewall-cmd --permanent --zone=public --add-port=80/tcp',
      },
    ])('$what closes ports', async ({ stubs, closed, next }) => {
      for (const [name, body] of Object.entries(stubs)) stage.stub(name, body);
      const ended = await run('--check');
      expect(ended.code).toBe(1);
      expect(ended.all).toContain(`closes these ports to the other nodes: ${closed}\n     ${next}`);
    });

    it.each<{ what: string; stubs: Record<string, string> }>([
      { what: 'ufw is open', stubs: { ...ufw, ...iptables(...open) } },
      { what: 'a whole network is accepted', stubs: iptables('-A user -s 10.0.0.0/24 -j ACCEPT') },
      { what: 'nftables accepts a whole interface', stubs: nft('iifname "eth1" accept', 'drop') },
      { what: 'nftables only drops some packets', stubs: nft('tcp dport 25 drop', 'ct state invalid drop') },
      { what: 'the zone of firewalld accepts everything', stubs: firewalld('', 'ACCEPT') },
    ])('is no problem if $what', async ({ stubs }) => {
      for (const [name, body] of Object.entries(stubs)) stage.stub(name, body);
      expect((await run('--check')).all).not.toContain('closes these ports');
    });
  });

  it('reports an incomplete payload', async () => {
    stage.write('node', 'half');
    stage.write('SHA256SUMS', `${'0'.repeat(64)}  node\n`);
    const { code, all } = await run('--check');
    expect(code).toBe(1);
    expect(all).toContain('is incomplete or damaged');
  });

  describe('other servers on the machine', () => {
    /** `active`, `enabled` and `installed`: the answers of systemd and dpkg. No port is in use. */
    const checkWith = async (
      found: Partial<Record<'active' | 'enabled' | 'installed', string>>,
    ): Promise<string> => {
      stage.write('install.sh', stage.read('install.sh').replaceAll('/run/systemd/system', stage.folder));
      stage.set('ports', '');
      const { active = '-', enabled = '-', installed = '-' } = found;
      stage.stub(
        'systemctl',
        `case "$2 $3" in "is-active ${active}" | "is-enabled ${enabled}") exit 0 ;; esac; exit 3`,
      );
      stage.stub(
        'dpkg-query',
        `for last; do :; done; if [ "$last" = ${installed} ]; then echo installed; else exit 1; fi`,
      );
      return (await run('--check')).all;
    };

    it.each(['nginx', 'memcached', 'mariadb', 'glusterd', 'keepalived', 'haproxy', 'caddy'])(
      'a running %s is a problem',
      async (service) => {
        expect(await checkWith({ active: service })).toContain(
          `${service} is running and does not belong to muster`,
        );
      },
    );

    it.each([
      { service: 'nginx', installed: 'nginx' },
      { service: 'mariadb', installed: 'mariadb-server' },
      { service: 'glusterd', installed: 'glusterfs-server' },
      { service: 'etcd', installed: 'etcd-server' },
    ])('a stopped $service is taken over, whether it starts at boot or not', async (one) => {
      const all = await checkWith({ installed: one.installed, enabled: one.service });
      expect(all).toContain(`installed but stopped: ${one.service}. muster configures and starts them`);
      expect(all).not.toContain(`${one.service} is stopped, but starts`);
    });

    it('a stopped server that muster does not use must not start at boot', async () => {
      expect(await checkWith({ enabled: 'caddy' })).toContain('caddy is stopped, but starts at boot');
    });
  });
});
