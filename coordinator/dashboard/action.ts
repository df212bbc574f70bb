import * as z from 'zod';
import { ApplicationName, Domain, ReleaseId } from '../../roles/model/application.ts';
import { NodeName } from '../../roles/model/identifiers.ts';

/** What an operator can do on the page. Everything else needs the command line. */
export const Action = z.discriminatedUnion('does', [
  z.strictObject({ does: z.enum(['drain', 'undrain', 'switchover']), node: NodeName }),
  z.strictObject({ does: z.literal('rollback'), application: ApplicationName, release: ReleaseId }),
  z.strictObject({ does: z.enum(['pause', 'resume', 'abort']), application: ApplicationName }),
  z.strictObject({ does: z.enum(['stop', 'start']), application: ApplicationName }),
  z.strictObject({ does: z.literal('purge'), site: Domain }),
  z.strictObject({ does: z.enum(['backup', 'verify']) }),
]);
export type Action = z.infer<typeof Action>;

/** The body of `POST /command`. With `dryRun` the command only says what it would do. */
export const CommandRequest = z.strictObject({ action: Action, dryRun: z.boolean() });
export type CommandRequest = z.infer<typeof CommandRequest>;
