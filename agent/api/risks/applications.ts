import type { Risk } from '../../../coordinator/protocol/cluster.ts';
import { releaseOf } from '../../../roles/model/application.ts';
import { failedCronDetail } from '../../../roles/model/application-facts.ts';
import { isStopped } from '../../../roles/model/closed-hosts.ts';
import { requirementsOf, unmetOn } from '../../../roles/model/requirements.ts';
import { failedStore, sessionStoresOf, storeUnit } from '../../../roles/model/session-stores.ts';
import { carriersOf, isReachable, type View } from '../../../roles/model/view.ts';
import { errorsDetail } from '../../metrics/error-share.ts';

/** Names the applications that not every web node can run. The other nodes cannot replace those that can. */
export function applicationRisks(view: View): Risk[] {
  return (view.applications ?? []).flatMap((application): Risk[] => {
    const release = releaseOf(application, application.current);
    if (release === undefined) return [];
    const nodes = carriersOf(view, 'web')
      .filter(({ verdict }) => verdict !== 'left' && verdict !== 'dead')
      .map((node) => ({ name: node.record.name, unmet: unmetOn(node, release) }));
    const able = nodes.filter(({ unmet }) => unmet === undefined).map(({ name }) => name);
    const unable = nodes.flatMap(({ name, unmet }) => (unmet === undefined ? [] : [`${name} has ${unmet}`]));
    // Without a node that can run it, the verdict names the application.
    if (able.length === 0 || unable.length === 0) return [];
    const sentence = `${application.name} runs only on ${able.join(', ')}: it needs ${requirementsOf(release)}, but ${unable.join(', ')}.`;
    return [{ code: 'app-not-everywhere', sentence, next: `muster app show ${application.name}` }];
  });
}

/** Many visitors get errors. A stopped application answers 503 on purpose, and the balancers count these answers too. */
export function errorRisk(view: View): Risk[] {
  const { nodes, applications = [] } = view;
  const said = nodes.filter(isReachable).map(({ facts }) => Number(facts?.details?.node?.[errorsDetail]));
  const percent = Math.max(0, ...said.filter(Number.isInteger));
  if (percent === 0 || applications.some(({ name }) => isStopped(view, name))) return [];
  const sentence = `At least ${String(percent)} % of the latest requests got an error (status 500 or above).`;
  return [{ code: 'many-errors', sentence, next: 'muster report' }];
}

/** Names the applications with a cron job whose last run has failed. */
export function cronRisks({ applications = [], nodes }: View): Risk[] {
  return applications.flatMap(({ name, runner }): Risk[] => {
    const node = nodes.find(({ record }) => record.id === runner);
    if (node?.facts?.details?.web?.[failedCronDetail]?.split(',').includes(name) !== true) return [];
    const sentence = `The last run of a cron job of ${name} has failed on ${node.record.name}.`;
    return [{ code: 'cron-failed', sentence, next: `muster logs ${name}` }];
  });
}

/** Names the caches on which the memcached of an application has failed. */
export function sessionStoreRisks(view: View): Risk[] {
  return carriersOf(view, 'cache').flatMap(({ record, verdict, facts }): Risk[] => {
    const store = sessionStoresOf(view).find(({ name }) => name === facts?.details?.cache?.[failedStore]);
    if (store === undefined || verdict !== 'alive') return [];
    const sentence = `The memcached of ${store.name} has failed on ${record.name}, so this node stores none of its sessions.`;
    const next = `on ${record.name}: journalctl -u ${storeUnit(store.name)} -n 20`;
    return [{ code: 'sessions-failed', sentence, next }];
  });
}

/** For each application that no ready web node can run although others are ready: what is missing. */
export function stoppedApplications(view: View): readonly string[] {
  const ready = carriersOf(view, 'web').filter(
    (node) => isReachable(node) && node.facts?.health.web?.state === 'ready',
  );
  if (ready.length === 0) return [];
  return (view.applications ?? []).flatMap((application): string[] => {
    const release = releaseOf(application, application.current);
    if (release === undefined || ready.some((node) => unmetOn(node, release) === undefined)) return [];
    return [`no web server that can run ${application.name} (${requirementsOf(release)}) is ready`];
  });
}
