import { relative } from 'node:path';
import type { Reporter, TestCase, TestModule, TestSuite } from 'vitest/node';

/** The interval of progress lines. There are thousands of quick tests, so they have no lines of their own. */
const progressEveryMs = 10_000;

/** The number of stack frames to print. Only frames in this project's files are printed. */
const mostFrames = 3;

/** An error, as vitest reports it. */
interface ReportedError {
  readonly message: string;
  readonly stack?: string;
  readonly diff?: string;
}

/** The results of one run. */
interface Counts {
  passed: number;
  failed: number;
  skipped: number;
}

/**
 * Prints each failure at once, with the command that runs only this test. Prints a line for each lab test, and the totals
 * at the end. `labObstacle`: why the lab cannot run on this host.
 */
export class TestReporter implements Reporter {
  readonly #labObstacle: string | undefined;
  readonly #startedMs = performance.now();
  #lastProgressMs = performance.now();
  #finishedFiles = 0;
  #hasLab = false;
  #files = 0;
  #counts: Counts = { passed: 0, failed: 0, skipped: 0 };

  constructor(labObstacle?: string) {
    this.#labObstacle = labObstacle;
  }

  onTestRunStart(specifications: readonly unknown[]): void {
    this.#files = specifications.length;
  }

  onTestModuleStart(module: TestModule): void {
    this.#hasLab ||= isLab(module);
    if (isLab(module) && this.#labObstacle === undefined) say(`\n${pathOf(module)}`);
  }

  onTestCaseResult(test: TestCase): void {
    const { state, errors = [] } = test.result();
    if (state === 'pending') return;
    this.#counts[state] += 1;
    if (state === 'failed') printFailure(test, errors);
    else if (state === 'passed' && isLab(test.module)) {
      say(`  ok  ${secondsOf(test.diagnostic()?.duration ?? 0)}  ${test.name}`);
    }
  }

  onTestSuiteResult(suite: TestSuite): void {
    if (suite.errors().length > 0) this.#countFailure(suite, suite.errors());
  }

  onTestModuleEnd(module: TestModule): void {
    this.#finishedFiles += 1;
    if (module.errors().length > 0) this.#countFailure(module, module.errors());
    const nowMs = performance.now();
    if (isLab(module) || nowMs - this.#lastProgressMs < progressEveryMs) return;
    this.#lastProgressMs = nowMs;
    say(`${this.#counts.passed} tests passed, ${this.#finishedFiles} of ${this.#files} files`);
  }

  onUserConsoleLog({ content }: { readonly content: string }): void {
    process.stdout.write(content);
  }

  onTestRunEnd(_modules: readonly TestModule[], unhandled: readonly ReportedError[]): void {
    for (const error of unhandled) say(`\nFAILED outside a test\n${textOf(error)}`);
    this.#counts.failed += unhandled.length;
    say('');
    if (this.#hasLab && this.#labObstacle !== undefined) this.#printSkippedLab(this.#labObstacle);
    const { passed, failed, skipped } = this.#counts;
    say(`${secondsOf(performance.now() - this.#startedMs).trim()} in total`);
    say(`${passed} passed, ${failed} failed, ${skipped} skipped`);
  }

  #printSkippedLab(obstacle: string): void {
    say(`The lab tests were skipped: ${obstacle}.`);
    say('They need real Debian machines: see test/lab/README.md. All other tests ran.');
    if (process.env['CI'] !== 'true') return;
    say('With CI=true this counts as a failure, because no other test runs muster on real machines.');
    this.#counts.failed += 1;
    process.exitCode = 1;
  }

  /** Counts a failed hook or file. Its tests count as skipped. */
  #countFailure(where: TestSuite | TestModule, errors: readonly ReportedError[]): void {
    this.#counts.failed += 1;
    printFailure(where, errors);
  }
}

function printFailure(where: TestCase | TestSuite | TestModule, errors: readonly ReportedError[]): void {
  const module = where.type === 'module' ? where : where.module;
  const title = where.type === 'module' ? '' : where.fullName;
  const only = title === '' ? '' : ` -t '${patternOf(title)}'`;
  say(`\nFAILED ${pathOf(module)}${title === '' ? '' : ` > ${title}`}`);
  for (const error of errors) say(textOf(error));
  say(`run only this test: npx vitest run --project ${module.project.name} ${pathOf(module)}${only}\n`);
}

/** A regular expression for `-t`. The shell needs single quotes. */
function patternOf(title: string): string {
  return title.replaceAll(/['()[\]{}?*+^$|\\]/g, '.');
}

function textOf({ message, stack = '', diff }: ReportedError): string {
  const frames = stack
    .split('\n')
    .filter((line) => line.includes(process.cwd()) && !line.includes('node_modules'))
    .slice(0, mostFrames);
  return [message, diff, ...frames].filter((part) => part !== undefined && part !== '').join('\n');
}

function isLab(module: TestModule): boolean {
  return module.project.name.startsWith('lab');
}

function pathOf(module: TestModule): string {
  return relative(process.cwd(), module.moduleId);
}

/** 12345 → `  12.3 s`. */
function secondsOf(ms: number): string {
  return `${(ms / 1_000).toFixed(1).padStart(6)} s`;
}

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
