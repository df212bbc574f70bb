import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { listen } from '../roles/model/listen.ts';
import { roleNames } from '../roles/model/node.ts';
import { spreadOf } from '../roles/model/spread.ts';
import { roles, Settings } from '../roles/registry.ts';
import { importCycles, root, type SourceFile, sourceTree } from './support/source-tree.ts';

const tree = sourceTree();
const shipped = tree.filter((file) => !file.path.startsWith('test/') && !file.path.startsWith('scripts/'));

const mostLines = 350;

/** The three layers, lowest first. Each imports only itself and what is below. */
const layers = ['roles', 'coordinator', 'agent'];

/** The folder of a file: its subfolders count with it. Files of a layer itself stand above its folders. */
function folderOf(path: string): string {
  const [layer = '', folder = '', ...rest] = path.split('/');
  return rest.length === 0 ? `${layer}/${folder}` : `${layer}/${folder}/`;
}

function importersOf(names: RegExp, allowed: RegExp, files: readonly SourceFile[] = shipped): string[] {
  return files
    .filter((file) => !allowed.test(file.path))
    .flatMap((file) =>
      file.packages.filter((name) => names.test(name)).map((name) => `${file.path} imports ${name}`),
    );
}

describe('imports', () => {
  it('form no cycle between files', () => {
    expect(importCycles(tree)).toEqual([]);
  });

  it('point to the same layer or to one below', () => {
    const levelOf = (path: string): number => layers.indexOf(path.split('/')[0] ?? '');
    const upward = shipped.flatMap((file) =>
      file.files
        .filter((target) => levelOf(target) > levelOf(file.path))
        .map((to) => `${file.path} -> ${to}`),
    );
    expect(upward).toEqual([]);
  });

  it('form no cycle between folders', () => {
    const folders = Map.groupBy(shipped, (file) => folderOf(file.path));
    const imports = [...folders].map(([path, files]) => ({
      path,
      files: [...new Set(files.flatMap((file) => file.files.map(folderOf)))].filter((to) => to !== path),
    }));
    expect(importCycles(imports)).toEqual([]);
  });

  it('of a role name the model and its own folder, and no other role', () => {
    const strangers = shipped
      .filter((file) => /^roles\/\w+\//.test(file.path))
      .flatMap((file) => {
        const own = file.path.split('/')[1];
        return file.files
          .filter((target) => /^roles\/\w+\//.test(target))
          .filter((target) => ![own, 'model'].includes(target.split('/')[1]))
          .map((target) => `${file.path} -> ${target}`);
      });
    expect(strangers).toEqual([]);
  });
});

describe('effects', () => {
  const machine = /^node:(fs|child_process|net|dgram|http|https|tls|os)$/;
  it('processes and the file system are touched in agent/host, and by the CLI for the operator', () => {
    const strangers = importersOf(/^(node:fs|execa)$/, /^(agent\/host|coordinator\/cli)\//);
    expect(strangers).toEqual([]);
  });

  it('programs are started with execa', () => {
    expect(importersOf(/^node:child_process$/, /^$/)).toEqual([]);
  });

  it('roles are pure', () => {
    const impure = shipped.filter((file) => file.path.startsWith('roles/'));
    expect(importersOf(machine, /^$/, impure)).toEqual([]);
    const reaching = impure.filter((file) =>
      /\b(Date\.now|new Date\(|Math\.random|process\.\w|setTimeout|fetch\()/.test(file.text),
    );
    expect(reaching.map((file) => file.path)).toEqual([]);
  });

  it.each([
    { name: 'systeminformation', folder: 'agent/host/hardware' },
    { name: 'libp2p', folder: 'agent/membership' },
    { name: '@chainsafe/libp2p-gossipsub', folder: 'agent/membership' },
    { name: '@libp2p/crypto', folder: 'agent/membership' },
    { name: '@multiformats/multiaddr', folder: 'agent/membership' },
    { name: '@peculiar/x509', folder: 'agent/host' },
    { name: 'mysql2/promise', folder: 'agent/host' },
    { name: 'tar-stream', folder: 'agent/apps' },
    { name: 'hono', folder: 'agent/api' },
    { name: '@hono/node-server', folder: 'agent/api' },
    { name: 'commander', folder: 'coordinator/cli' },
    { name: 'preact', folder: 'coordinator/dashboard/page' },
    { name: 'uplot', folder: 'coordinator/dashboard/page' },
  ])('$name is imported in $folder only', ({ name, folder }) => {
    const exactly = new RegExp(`^${name.replaceAll('/', '\\/')}$`);
    expect(importersOf(exactly, new RegExp(`^${folder}/`))).toEqual([]);
  });

  it('signals are combined with anySignal, which loses no abort', () => {
    const users = shipped.filter((file) => file.text.includes('AbortSignal.any('));
    expect(users.map((file) => file.path)).toEqual(['roles/model/any-signal.ts']);
  });

  it('nobody hands a line to a shell', () => {
    const shells = shipped.filter((file) => /\bshell:\s*true|execSync|(?<!\.)\bexec\(/.test(file.text));
    expect(shells.map((file) => file.path)).toEqual([]);
  });
});

describe('a role', () => {
  it.each(roles.map((role) => role.name))('%s fills the folder contract', (name) => {
    const files = [
      'README.md',
      'index.ts',
      'settings.ts',
      'observed.ts',
      'plan.ts',
      'templates.ts',
      'health.ts',
    ];
    const missing = files.filter((file) => !existsSync(join(root, 'roles', name, file)));
    expect(missing).toEqual([]);
  });

  it('stands in the registry once, under a name of the model', () => {
    const names = roles.map((role) => role.name);
    expect(new Set(names).size).toBe(names.length);
    expect(names.filter((name) => !roleNames.includes(name))).toEqual([]);
  });

  it('claims ports that no other role claims', () => {
    const ports = roles.flatMap((role) => role.ports);
    expect(new Set(ports).size).toBe(ports.length);
  });

  it.each(roles)('$name has ports that install.sh checks', ({ ports }) => {
    const script = readFileSync(join(root, 'install.sh'), 'utf8');
    const checked = /^readonly ports='(.*)'$/m.exec(script)?.[1]?.split(' ') ?? [];
    // The kernel's NFS server runs only with a setting that is not the default.
    const needed = ports.filter((port) => port !== listen.files);
    expect(needed.filter((port) => !checked.includes(String(port)))).toEqual([]);
  });

  it.each(roles)('$name names its settings in its README', ({ name }) => {
    const page = readFileSync(join(root, 'roles', name, 'README.md'), 'utf8');
    const keys = Object.keys(Settings.shape[name].unwrap().shape).map((key) => `\`${name}.${key}\``);
    expect(keys.filter((key) => !page.includes(key))).toEqual([]);
  });

  // Every node is a web server, and the number of balancers follows from the shared addresses.
  const others = roles.filter(({ name }) => !['node', 'web', 'balancer'].includes(name));
  it.each(others)('$name has a setting for the number of its nodes, or no node would get it', ({ name }) => {
    expect(spreadOf({ settings: Settings.parse({}) }, name)).toBeGreaterThan(0);
  });
});

describe('files', () => {
  it(`are at most ${mostLines} lines long`, () => {
    expect(
      tree.filter((file) => file.lines > mostLines).map(({ path, lines }) => `${path}: ${lines}`),
    ).toEqual([]);
  });

  it('have names of one kind, and named exports', () => {
    const oddly = tree.filter((file) => !/^[a-z0-9-/]+(\.test)?\.tsx?$/.test(file.path));
    expect(oddly.map((file) => file.path)).toEqual([]);
    expect(shipped.filter((file) => /^export default/m.test(file.text)).map((file) => file.path)).toEqual([]);
  });
});
