import { execa } from 'execa';
import { MusterError } from '../../../roles/model/errors.ts';
import type { Finding } from '../../protocol/cluster.ts';
import { type Consent, isConfirmed } from '../consent.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { oneLine, painter } from '../render/text.ts';
import { renderDiff } from '../settings/render.ts';

/** A change of this machine that corrects a finding. */
export interface Fix {
  readonly before: string;
  readonly after: string;
  readonly argv: readonly [string, ...string[]];
}

/**
 * The corrections that need no decision of the operator. The agent repairs its own files and services by itself. These are
 * changes that it leaves alone, because somebody may have made them on purpose.
 */
export function fixOf({ id, level, evidence, next }: Finding): Fix | undefined {
  if (level === 'ok') return undefined;
  if (id === 'clock')
    return {
      before: evidence,
      after: 'systemd keeps the clock in time',
      argv: ['timedatectl', 'set-ntp', 'true'],
    };
  const unit = /^systemctl unmask ([\w.-]+\.service)$/.exec(next)?.[1];
  if (!id.startsWith('service-') || unit === undefined) return undefined;
  return { before: evidence, after: `the agent starts ${unit}`, argv: ['systemctl', 'unmask', '--', unit] };
}

/** `muster doctor --fix`: shows the changes, asks, and makes them. Throws `command-failed`. */
export async function fixFindings(
  context: Context,
  findings: readonly Finding[],
  consent: Consent,
): Promise<number> {
  const fixes = findings.flatMap((finding) => fixOf(finding) ?? []);
  const isLeft = findings.some((finding) => finding.level === 'failure' && fixOf(finding) === undefined);
  const code = isLeft ? exitCodes.failure.code : exitCodes.ok.code;
  if (fixes.length === 0) {
    context.err.write('There is nothing that muster doctor can correct without you.\n');
    return code;
  }
  const diff = fixes.map(({ before, after, argv }) => `-${oneLine(before)}\n+${after}: ${argv.join(' ')}\n`);
  context.out.write(`\n${renderDiff(diff.join(''), painter(context.out))}`);
  if (!(await isConfirmed(context, consent, 'Apply these changes?'))) return exitCodes.failure.code;
  const results = await Promise.all(
    fixes.map(({ argv: [program, ...words] }) => execa(program, words, { reject: false })),
  );
  const failure = results.find(({ failed }) => failed);
  if (failure !== undefined) {
    const { command, stderr } = failure;
    const next = command.startsWith('timedatectl') ? 'apt-get install systemd-timesyncd' : 'muster doctor';
    throw new MusterError('command-failed', { what: `${command} failed`, why: oneLine(stderr), next });
  }
  context.err.write('The changes were made. To check them: muster doctor\n');
  return code;
}
