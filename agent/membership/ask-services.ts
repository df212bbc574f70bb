import { listen } from '../../roles/model/listen.ts';
import type { NodeId } from '../../roles/model/node.ts';
import type { Question } from '../../roles/model/observed.ts';
import type { Questions } from '../../roles/model/ports.ts';
import type { NodeView, View } from '../../roles/model/view.ts';
import { healthHost, healthPath, releaseWordPath } from '../../roles/model/well-known.ts';

/** The kernel of a running machine accepts a connection within milliseconds, however busy its programs are. */
const connectMs = 350;
/** A server on a busy machine may need longer for its answer. The detector waits for it. */
const timeoutMs = 1_200;

/** Whether a service of the node answers this node, with any answer. Then the machine is up and serves. */
export async function servicesAnswer(
  questions: Questions,
  view: View | undefined,
  id: NodeId,
): Promise<boolean> {
  const node = view?.nodes.find(({ record }) => record.id === id);
  if (node === undefined) return false;
  const answers = await Promise.all(questionsTo(node).map((question) => questions.ask(question)));
  return answers.some(({ ok }) => ok);
}

/**
 * What HAProxy and Apache answer by themselves. PHP would take too long on a busy machine, and whether it serves pages is
 * for the health checks of the balancers.
 */
const places = {
  balancer: `:${listen.http}${healthPath}`,
  web: `:${listen.web}${releaseWordPath}`,
};

/**
 * One request for each role that can be checked from another machine. Without such a role, the database is asked: a silent agent
 * alone must not move the primary.
 */
function questionsTo({ record: { address }, roles }: NodeView): readonly Question[] {
  const checked = Object.entries(places).filter(([role]) => roles.some((carried) => carried === role));
  if (checked.length === 0 && roles.includes('db'))
    return [{ kind: 'greeting', address, port: listen.database, connectMs, timeoutMs }];
  return checked.map(([, place]) => ({
    kind: 'http',
    url: `http://${address}${place}`,
    headers: { host: healthHost },
    connectMs,
    timeoutMs,
  }));
}
