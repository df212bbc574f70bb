import type { DeployContext } from '../context.ts';
import { exitCodes } from '../exit-codes.ts';
import { type AsData, answer } from '../render/answer.ts';
import { renderRollouts } from './render.ts';

/** `muster rollout status [APP]`: the applications with a release in progress. */
export async function rolloutStatus(
  context: DeployContext,
  name: string | undefined,
  options: AsData,
): Promise<number> {
  const { applications: client } = await context.connect();
  const { schemaVersion, applications } =
    name === undefined
      ? await client.list()
      : await client.show(name).then(({ schemaVersion, application }) => ({
          schemaVersion,
          applications: [application],
        }));
  const report = { schemaVersion, applications: applications.filter(({ next }) => next !== undefined) };
  answer(context, report, options, (_, paint) => renderRollouts(applications, paint));
  return exitCodes.ok.code;
}
