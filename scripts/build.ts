import { access, chmod, copyFile, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bundle, bundlePage } from './bundle.ts';
import { licencesOf } from './licences.ts';
import { checksums, hashFolder, payloadVersion } from './payload.ts';

/** Builds dist/payload: everything that a machine needs to run muster, except Debian's packages. */

const root = join(import.meta.dirname, '..');
const target = join(root, 'dist/payload');
/** The package that brings Node.js. */
const nodePackage = `node-linux-${process.arch}`;
/** Filled first and renamed at the end, so that other programs never see an incomplete payload. */
const fresh = join(root, 'dist/payload.new');

async function main(): Promise<void> {
  const startedMs = performance.now();
  await rm(fresh, { recursive: true, force: true });
  await mkdir(fresh, { recursive: true });
  const [program, page] = await Promise.all([
    bundle(root, { muster: 'agent/main.ts', 'lib/ask-system': 'agent/host/hardware/ask-system.ts' }, fresh),
    bundlePage(root, join(fresh, 'page')),
    copyNode(),
    // The benchmarks name the build that they measured. As a part of it, each new figure would change this name.
    copyFolder('docs', 'docs', (name) => /\.(md|yml)$/.test(name) && name !== 'benchmarks.md'),
    copyFolder('scripts/completion', 'completion', () => true),
    copyProgram('install.sh', 'install.sh'),
  ]);
  await copyProgram('scripts/wrapper.sh', 'muster');
  const modules = [...program, ...page, `node_modules/${nodePackage}/bin/node`];
  await writeFile(join(fresh, 'LICENSES'), await licencesOf(root, modules));
  const version = payloadVersion(await packageVersion(), await hashFolder(fresh));
  await writeFile(join(fresh, 'VERSION'), `${version}\n`);
  await writeFile(join(fresh, 'SHA256SUMS'), checksums(await hashFolder(fresh)));
  await rm(target, { recursive: true, force: true });
  await rename(fresh, target);
  say(`dist/payload: muster ${version} in ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
}

async function copyNode(): Promise<void> {
  const binary = join(root, 'node_modules', nodePackage, 'bin/node');
  try {
    await access(binary);
  } catch {
    fail(
      `${binary} is missing: npm did not install the optional package ${nodePackage}. ` +
        'Run "npm ci" again and read its messages about this package.',
    );
  }
  await copyFile(binary, join(fresh, 'node'));
  await chmod(join(fresh, 'node'), 0o755);
}

async function copyFolder(source: string, name: string, wanted: (name: string) => boolean): Promise<void> {
  await mkdir(join(fresh, name));
  const names = (await readdir(join(root, source))).filter(wanted);
  await Promise.all(names.map((file) => copyFile(join(root, source, file), join(fresh, name, file))));
}

async function copyProgram(source: string, name: string): Promise<void> {
  await copyFile(join(root, source), join(fresh, name));
  await chmod(join(fresh, name), 0o755);
}

async function packageVersion(): Promise<string> {
  const text = await readFile(join(root, 'package.json'), 'utf8');
  return (JSON.parse(text) as { version: string }).version;
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}

function fail(message: string): never {
  process.stderr.write(`build: ${message}\n`);
  process.exit(1);
}

await main();
