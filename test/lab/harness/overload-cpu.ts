import type { LabMachine } from './machine.ts';

/** Keeps this many processes busy for `seconds`. `timeoutMs` limits the whole command. */
export function overloadCpu(
  machine: LabMachine,
  { processes, seconds, timeoutMs }: Readonly<Record<'processes' | 'seconds' | 'timeoutMs', number>>,
): ReturnType<LabMachine['exec']> {
  // They wait a second, because the first ones would delay the start of the others.
  const busy = `for i in $(seq ${processes}); do (sleep 1; while :; do :; done) & done; wait`;
  return machine.exec(['timeout', String(seconds), 'sh', '-c', busy], { reject: false, timeoutMs });
}
