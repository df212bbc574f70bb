import { expect, it } from 'vitest';
import { lacksOnlyLostFiles } from '../../../../agent/host/restic.ts';

const warning = 'Warning: at least one source file could not be read';

it.each([
  { errors: ['error: lstat /shared/tmp/a: no such file or directory', warning], isComplete: true },
  { errors: ['error: lstat /shared/a/b: file name too long', warning], isComplete: true },
  { errors: ['error: lstat /shared/a: transport endpoint is not connected', warning], isComplete: false },
  { errors: ['Fatal: unable to open config file: no such file or directory'], isComplete: false },
  { errors: [], isComplete: false },
])('a copy with $errors is complete: $isComplete', ({ errors, isComplete }) => {
  expect(lacksOnlyLostFiles(errors.join('\n'))).toBe(isComplete);
});
