import { hookDetails } from '../../roles/model/address-hook.ts';
import { anySignal } from '../../roles/model/any-signal.ts';
import { messageOf } from '../../roles/model/errors.ts';
import type { Details } from '../../roles/model/facts.ts';
import { paths } from '../../roles/model/paths.ts';
import type { Clock, Commands, Files, Questions } from '../../roles/model/ports.ts';
import { selfOf, type View } from '../../roles/model/view.ts';
import { vipsOf } from '../../roles/model/vip.ts';
import { atNormalPriority } from '../host/priority.ts';
import type { Journal } from '../runtime/journal.ts';
import { Problems } from '../runtime/problems.ts';

export interface AddressHookParts {
  readonly clock: Clock;
  readonly commands: Commands;
  readonly files: Files;
  readonly questions: Questions;
  readonly journal: Pick<Journal, 'tell'>;
  readonly signal: AbortSignal;
  readonly view: () => View | undefined;
}

/** How often the agent asks the kernel which shared addresses this machine holds. This starts no program. */
export const hookPeriodMs = 1_000;

const firstPauseMs = 2_000;
/** An API that refuses too many requests must not be asked more often. */
const longestPauseMs = 60_000;
const timeoutMs = 60_000;

/** Programs print the cause in their last lines. */
const keptLines = 3;

const groupOrOthersWrite = 0o022;
const anyoneExecutes = 0o111;

/**
 * Runs the operator's program, `paths.vipHook`, when this machine becomes the holder of a shared address, and again until
 * it succeeds. keepalived does not run it, because keepalived neither repeats a failed program nor reports it.
 */
export class AddressHook {
  readonly #parts: AddressHookParts;
  readonly #problems: Problems;
  /** By shared address that this machine holds. Aborted when the machine gives up the address. */
  readonly #held = new Map<string, AbortController>();
  /** What the program printed when it last failed, by shared address. */
  readonly #failures = new Map<string, string>();

  constructor(parts: AddressHookParts) {
    this.#parts = parts;
    this.#problems = new Problems(parts.journal);
  }

  /** Follows the shared addresses once. Does not wait for the program. Returns the details of the role `node`. */
  async run(): Promise<Details> {
    const addresses = await this.#addresses();
    for (const [address, lost] of this.#held) {
      if (addresses.includes(address)) continue;
      // A late call would take the address away from the new holder.
      lost.abort();
      this.#held.delete(address);
      this.#succeeded(address);
    }
    for (const address of addresses.filter((one) => !this.#held.has(one))) {
      const lost = new AbortController();
      this.#held.set(address, lost);
      void this.#untilDone(address, anySignal([this.#parts.signal, lost.signal]));
    }
    return hookDetails(this.#failures);
  }

  /** The shared addresses that this machine holds. None if there is no program to run. */
  async #addresses(): Promise<readonly string[]> {
    const { view, questions, files } = this.#parts;
    const now = view();
    const held: string[] = [];
    for (const { address } of now === undefined ? [] : vipsOf(now)) {
      if ((await questions.ask({ kind: 'address', address })).ok) held.push(address);
    }
    return held.length === 0 || (await files.inspect(paths.vipHook)) === undefined ? [] : held;
  }

  async #untilDone(address: string, signal: AbortSignal): Promise<void> {
    const { clock, journal } = this.#parts;
    for (let pauseMs = firstPauseMs; ; pauseMs = Math.min(2 * pauseMs, longestPauseMs)) {
      const said = await this.#call(address, signal).catch(messageOf);
      if (signal.aborted) return;
      if (said === undefined) {
        this.#succeeded(address);
        const sentence = `${paths.vipHook} has run for ${address}`;
        return journal.tell({ kind: 'info', role: 'balancer', id: 'balancer.vip-hook-done', sentence });
      }
      this.#failures.set(address, said);
      const sentence = `${paths.vipHook} failed for ${address} and is repeated: ${said}`;
      await this.#problems.report(
        { kind: 'error', role: 'balancer', id: 'balancer.vip-hook-failed', sentence },
        { subject: address, key: 'failed' },
      );
      await clock.sleep(pauseMs, signal);
    }
  }

  #succeeded(address: string): void {
    this.#failures.delete(address);
    this.#problems.over(address);
  }

  /** Runs the program once. Returns its last lines if it failed. */
  async #call(address: string, signal: AbortSignal): Promise<string | undefined> {
    const { commands, files, view } = this.#parts;
    const [now, file] = [view(), await files.inspect(paths.vipHook)];
    if (now === undefined || file === undefined) return 'it does not exist any more';
    // The owner of the folder that the link leads to could replace the file between this check and its start.
    if (await files.isLink(paths.vipHook))
      return `it must be a file, not a link: rm ${paths.vipHook}; then create it`;
    const isSafe = file.owner.startsWith('root:') && (file.mode & groupOrOthersWrite) === 0;
    if (!isSafe || (file.mode & anyoneExecutes) === 0) {
      return `it must be executable, belong to root, and be writable only for root: chown root: ${paths.vipHook}; chmod 755 ${paths.vipHook}`;
    }
    const argv = [paths.vipHook, address, selfOf(now).record.name] as const;
    const { exitCode, stdout, stderr } = await commands.run(atNormalPriority(argv), { timeoutMs, signal });
    if (exitCode === 0) return undefined;
    const lines = `${stdout}\n${stderr}`.split('\n').filter((line) => line.trim() !== '');
    return [`exit code ${String(exitCode)}`, ...lines.slice(-keptLines)].join('; ');
  }
}
