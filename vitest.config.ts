import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { labObstacle } from './test/lab/host/preflight.ts';
import { TestReporter } from './test/support/reporter.ts';

/** Ends what hangs. A slow host decides about no test: deadlines inside the tests say what they waited for. */
const timeoutMs = 30 * 60_000;

const obstacle = await labObstacle();

const common = {
  // Modules are loaded once for each worker, not for each file: that was two thirds of the time.
  pool: 'forks',
  isolate: false,
  testTimeout: timeoutMs,
  hookTimeout: timeoutMs,
  // The default is one second, which a busy host exceeds.
  expect: { poll: { timeout: 60_000 } },
} satisfies TestProjectInlineConfiguration['test'];

/** Real machines: one file after the other, once the quick tests are done. */
const lab = {
  ...common,
  globalSetup: ['test/lab/harness/build.ts'],
  setupFiles: ['test/lab/harness/setup.ts'],
  fileParallelism: false,
  sequence: { groupOrder: 1 },
  // Where the lab cannot run, no test matches, and each counts as skipped.
  ...(obstacle === undefined ? {} : { testNamePattern: /(?!)/ }),
} satisfies TestProjectInlineConfiguration['test'];

/** Scenarios on machines with this Debian release, unless the environment or a scenario names another one. */
function labOn(release: '12' | '13', name: string, include: string): TestProjectInlineConfiguration {
  const env = { MUSTER_LAB_RELEASE: process.env['MUSTER_LAB_RELEASE'] ?? release };
  return { test: { ...lab, name, include: [include], env } };
}

/**
 * `unit` and `simulation` need nothing but this checkout. `lab` boots real Debian machines and plays the short scenarios.
 * `lab-all-12` and `lab-all-13` play all scenarios, each on one Debian release.
 */
export default defineConfig({
  test: {
    reporters: [new TestReporter(obstacle)],
    projects: [
      {
        test: {
          ...common,
          name: 'unit',
          include: ['test/unit/**/*.test.ts', 'test/architecture.test.ts'],
          setupFiles: ['test/support/property-seed.ts'],
          // These tests expect the names and addresses of the first lab, whichever lab the scenarios use.
          env: { MUSTER_LAB: '0' },
        },
      },
      { test: { ...common, name: 'simulation', include: ['test/simulation/**/*.test.ts'] } },
      labOn('13', 'lab', 'test/lab/scenarios/*.test.ts'),
      labOn('12', 'lab-all-12', 'test/lab/scenarios/**/*.test.ts'),
      labOn('13', 'lab-all-13', 'test/lab/scenarios/**/*.test.ts'),
    ],
  },
});
