import type { ErrorCode } from '../../roles/model/errors.ts';
import type { VerdictLevel } from '../protocol/cluster.ts';

/** All exit codes of the program. docs/cli.md has the same table. */
export const exitCodes = {
  ok: { code: 0, meaning: 'success' },
  failure: { code: 1, meaning: 'the command failed' },
  usage: { code: 2, meaning: 'the command line or a value is not valid; nothing was changed' },
  degraded: {
    code: 3,
    meaning: 'the cluster is degraded: a node or a role is not ready, or many requests fail',
  },
  critical: { code: 4, meaning: 'the cluster is critical: it does not serve pages' },
  unreachable: { code: 5, meaning: 'the agent or the store of decisions does not answer' },
  changes: { code: 10, meaning: 'the plan has steps' },
  interrupted: { code: 130, meaning: 'interrupted from the keyboard' },
} as const;

export type ExitName = keyof typeof exitCodes;

const byVerdict = { ok: 'ok', degraded: 'degraded', critical: 'critical' } as const satisfies Record<
  VerdictLevel,
  ExitName
>;

/** The exit code of `muster status`. */
export function exitOfVerdict(level: VerdictLevel): number {
  return exitCodes[byVerdict[level]].code;
}

/** Errors with an exit code other than `failure`. */
const byError: Partial<Record<ErrorCode, ExitName>> = {
  'request-invalid': 'usage',
  'settings-invalid': 'usage',
  'answer-needed': 'usage',
  'not-found': 'usage',
  'token-refused': 'usage',
  'certificate-refused': 'usage',
  'agent-unreachable': 'unreachable',
  'store-unreachable': 'unreachable',
};

/** The exit code of the program when a verb ends with this error. */
export function exitOfError(code: ErrorCode): number {
  return exitCodes[byError[code] ?? 'failure'].code;
}
