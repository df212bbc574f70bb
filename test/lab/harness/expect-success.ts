import { expect } from 'vitest';

/** Fails with the error output of a command. `toMatchObject({ exitCode: 0 })` would leave it out. */
export function expectSuccess({
  exitCode,
  stderr,
}: {
  readonly exitCode: number;
  readonly stderr: string;
}): void {
  expect(exitCode, stderr).toBe(0);
}
