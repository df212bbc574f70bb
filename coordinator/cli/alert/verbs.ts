import { MusterError } from '../../../roles/model/errors.ts';
import { AlertCredentialsChange, type AlertTestReport } from '../../protocol/alerts.ts';
import { change } from '../change.ts';
import type { Context } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { type AsData, answer } from '../render/answer.ts';
import { oneLine, type Paint } from '../render/text.ts';
import { valuesOf } from '../variables.ts';

/** `muster alert credentials VARIABLE…` */
export async function alertCredentials(
  context: Context,
  variables: readonly string[],
  options: AsData,
): Promise<number> {
  const values = await valuesOf(context, variables, 'muster alert credentials');
  const parsed = AlertCredentialsChange.safeParse({ set: values });
  if (parsed.success)
    return change(context, options, (client) => client.setAlertCredentials(parsed.data.set));
  throw new MusterError('request-invalid', {
    what: `${Object.keys(values).join(', ')} cannot be stored`,
    why: 'alerts use only WEBHOOK_URL and MAIL_PASSWORD, each in one line; nothing was changed',
    next: 'muster alert credentials WEBHOOK_URL=https://…',
  });
}

/** `muster alert test`: fails if no way is set up, or if one does not work. */
export async function alertTest(context: Context, options: AsData): Promise<number> {
  const client = await context.connect();
  const report = await client.testAlerts();
  if (report.ways.length === 0) {
    throw new MusterError('not-found', {
      what: 'no test was sent',
      why: 'no address, webhook or command for alerts is set',
      next: 'muster docs operations, section Alerts',
    });
  }
  answer(context, report, options, render);
  const works = report.ways.every(({ trouble }) => trouble === undefined);
  return works ? exitCodes.ok.code : exitCodes.failure.code;
}

function render({ node, ways }: AlertTestReport, paint: Paint): string {
  const lines = ways.map(({ way, trouble }) =>
    trouble === undefined ? `${way}: sent by ${node}` : `${paint('yellow', '!')} ${way}: ${oneLine(trouble)}`,
  );
  return `${lines.join('\n')}\n`;
}
