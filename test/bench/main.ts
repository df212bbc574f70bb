import { parseArgs } from 'node:util';
import { benchChain, benchChainOfThree } from './chain.ts';
import { benchDemo } from './demo.ts';
import { benchDeploy } from './deploy.ts';
import { benchFailover } from './failover.ts';
import { say } from './figures.ts';
import { benchFiles, benchFilesOfThree } from './files.ts';
import { benchGalera } from './galera.ts';
import { benchHealing } from './healing.ts';
import { benchHttps } from './https.ts';
import { benchInstall } from './install.ts';
import { benchJoin } from './join.ts';
import { benchMembership, stageNames } from './membership/stages.ts';
import { benchMemory } from './memory.ts';
import { benchNodes } from './nodes.ts';
import { benchRest } from './rest.ts';
import { benchSimulated } from './simulated.ts';
import { benchSql } from './sql.ts';
import { benchTakeover } from './takeover.ts';
import { benchThroughVip } from './through-vip.ts';
import { benchThroughput } from './throughput.ts';
import { benchSwitchover, benchWriteGap } from './write-gap.ts';

/**
 * `npm run bench -- [PART …] [--runs N]` measures the values of docs/benchmarks.md: these parts, or all of them. Each
 * part but demo takes less than 40 minutes. Fewer runs than the default are only good for a test. membership
 * also has the options [--stage NAME …] [--minutes N] [--cut-minutes N], and demo has [--seed FIRST].
 */
const parts: Readonly<Record<string, (runs?: number) => Promise<void>>> = {
  install: benchInstall,
  healing: benchHealing,
  rest: benchRest,
  memory: benchMemory,
  throughput: benchThroughput,
  join: benchJoin,
  failover: benchFailover,
  takeover: benchTakeover,
  nodes: benchNodes,
  membership: (times) =>
    benchMembership(stages, { runs: times, minutes: count('minutes'), cutMinutes: count('cut-minutes') }),
  simulated: benchSimulated,
  'through-vip': benchThroughVip,
  chain: benchChain,
  'chain-three': benchChainOfThree,
  https: benchHttps,
  deploy: benchDeploy,
  sql: benchSql,
  'write-gap': benchWriteGap,
  switchover: benchSwitchover,
  galera: benchGalera,
  files: benchFiles,
  'files-three': benchFilesOfThree,
  demo: (times) => benchDemo(times, count('seed')),
};

const { values, positionals: wanted } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: 'string' },
    seed: { type: 'string' },
    minutes: { type: 'string' },
    'cut-minutes': { type: 'string' },
    stage: { type: 'string', multiple: true },
  },
});
const runs = count('runs');
const stages = values.stage ?? [];
const strange = stages.filter((name) => !stageNames.includes(name));
if (strange.length > 0)
  refuse(`unknown stage: ${strange.join(', ')}. The stages are ${stageNames.join(', ')}.`);
const unknown = wanted.filter((name) => parts[name] === undefined);
if (unknown.length > 0) {
  refuse(`unknown part: ${unknown.join(', ')}. The parts are ${Object.keys(parts).join(', ')}.`);
}
for (const name of wanted.length > 0 ? wanted : Object.keys(parts)) {
  say(`\n## ${name}`);
  await parts[name]?.(runs);
}

function count(option: 'runs' | 'seed' | 'minutes' | 'cut-minutes'): number | undefined {
  const text = values[option];
  if (text === undefined) return undefined;
  const number = Number(text);
  if (Number.isInteger(number) && number >= 1) return number;
  return refuse(`--${option} is "${text}", but must be a whole number from 1`);
}

function refuse(why: string): never {
  process.stderr.write(`bench: ${why}\n`);
  process.exit(2);
}
