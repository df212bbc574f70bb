import { applicationUsersMark } from '../model/application-user.ts';
import { joinRevisions } from '../model/applied.ts';
import { backupMark } from '../model/backup.ts';
import { closureMark } from '../model/closure.ts';
import { commandMark } from '../model/command.ts';
import { durabilityMark, failoverMark, routinesMark, timeZoneMark } from '../model/database.ts';
import { storageMoveMark } from '../model/external-storage.ts';
import { fingerprint } from '../model/fingerprint.ts';
import { callersLetIn } from '../model/firewall-callers.ts';
import { htaccessMark } from '../model/htaccess.ts';
import { httpWorkersMark } from '../model/http-workers.ts';
import { listen } from '../model/listen.ts';
import { networkMark, witnessMark } from '../model/node.ts';
import { paths } from '../model/paths.ts';
import { previewMark } from '../model/preview.ts';
import { proofMark } from '../model/proof-mark.ts';
import { redisMark } from '../model/redis.ts';
import { rolloutMark } from '../model/rollout.ts';
import { sessionsMark } from '../model/session-key.ts';
import { sessionStoresMark } from '../model/session-stores.ts';
import { signatureMark } from '../model/signature-mark.ts';
import { testPageMark } from '../model/test-page.ts';
import { rateMark, trustedMark } from '../model/trusted-proxies.ts';
import type { Role } from '../role.ts';
import { firewallInForce } from './firewall.ts';
import { health } from './health.ts';
import { forwardingDetails, logForwarder } from './log-forwarding.ts';
import { memberDetails } from './member.ts';
import { packages, wants } from './observed.ts';
import { plan, serviceSteps } from './plan.ts';
import { etcd, etcdUnit, firewall } from './service.ts';
import { NodeSettings } from './settings.ts';
import { hasSystemd, runsEtcd } from './standing.ts';
import { blockOf } from './templates.ts';

/** What every node runs, whatever its roles: the names of the nodes and, on voters, the store of decisions. */
export const node: Role<NodeSettings> = {
  name: 'node',
  summary: 'provides host names, the store of decisions and the firewall',
  packages: () => packages,
  settings: NodeSettings,
  units: [etcdUnit, firewall.unit, logForwarder.unit],
  ports: [listen.etcdClient, listen.etcdPeer, listen.logs],
  folder: paths.state,
  services: ({ view }) => [...(runsEtcd(view) ? [etcd(view)] : []), ...(hasSystemd(view) ? [firewall] : [])],
  wants: ({ view }) => wants(view),
  plan,
  health,
  details: (input) => {
    const settled = serviceSteps(input).length === 0;
    const marks = Object.fromEntries(
      [
        applicationUsersMark,
        backupMark,
        closureMark,
        commandMark,
        durabilityMark,
        failoverMark,
        htaccessMark,
        httpWorkersMark,
        networkMark,
        previewMark,
        proofMark,
        rateMark,
        redisMark,
        rolloutMark,
        sessionsMark,
        sessionStoresMark,
        signatureMark,
        storageMoveMark,
        testPageMark,
        timeZoneMark,
        routinesMark,
        trustedMark,
        witnessMark,
      ].map(({ name, value }) => [name, value]),
    );
    return {
      ...marks,
      ...memberDetails(input.view, input.observed, settled),
      ...forwardingDetails(input.view, input.observed),
      ...callersLetIn(input.view, input.observed),
    };
  },
  applied: ({ view, observed }) => joinRevisions(fingerprint(blockOf(view)), firewallInForce(view, observed)),
};
