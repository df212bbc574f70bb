const secondMs = 1_000;

/** The first moment that a restore can name and that includes all writes until `at`. The binary logs have whole seconds. */
export function restorePoint(at: Date): Date {
  return new Date(Math.ceil(at.getTime() / secondMs) * secondMs);
}
