import { MusterError } from '../../../roles/model/errors.ts';

const unitsMs = { second: 1_000, minute: 60_000, hour: 3_600_000, day: 86_400_000 } as const;

/**
 * Reads a moment in the past: `10 minutes ago`, `2026-01-31 14:05` in the time zone of this machine, or the same with a
 * zone. Throws `request-invalid`.
 */
export function momentOf(text: string, now: Date): Date {
  const [, count = '', unit = ''] = /^(\d+) (second|minute|hour|day)s? ago$/.exec(text.trim()) ?? [];
  const at =
    unit === ''
      ? new Date(/^\d{4}-\d\d-\d\d/.test(text) ? text : Number.NaN)
      : new Date(now.getTime() - Number(count) * unitsMs[unit as keyof typeof unitsMs]);
  // The binary logs have whole seconds.
  if (at <= now) return new Date(at.getTime() - at.getMilliseconds());
  throw new MusterError('request-invalid', {
    what: `'${text}' is ${Number.isNaN(at.getTime()) ? 'not a time that muster can read' : 'in the future'}`,
    why: "a time is like '10 minutes ago', or '2026-01-31 14:05' in the time zone of this machine",
    next: 'muster backup ls',
  });
}
