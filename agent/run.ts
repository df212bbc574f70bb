import { join } from 'node:path';
import { createClient } from '../coordinator/cli/client.ts';
import { socketPath } from '../coordinator/protocol/cluster.ts';
import { deployKeyHeader } from '../coordinator/protocol/deploy-keys.ts';
import { mariadb } from '../roles/db/service.ts';
import { anySignal } from '../roles/model/any-signal.ts';
import { MusterError } from '../roles/model/errors.ts';
import { paths } from '../roles/model/paths.ts';
import type { Clock } from '../roles/model/ports.ts';
import type { View } from '../roles/model/view.ts';
import { hostsPath } from '../roles/node/templates.ts';
import { apache } from '../roles/web/service.ts';
import { Alerts } from './alerts/alerts.ts';
import { credentialsOf, deliver } from './alerts/deliver.ts';
import { serveDeploys } from './api/deploy-server.ts';
import { serveMetrics } from './api/metrics-server.ts';
import { openApi } from './api/sockets.ts';
import { statusOf } from './api/status.ts';
import { handleOf } from './api-handle.ts';
import { endAbandonedPages } from './apps/abandoned-pages.ts';
import { visitLines } from './apps/count-visits.ts';
import { runCron } from './apps/cron.ts';
import { sendMails } from './apps/mail-queue.ts';
import { ReleaseLoop } from './apps/release-loop.ts';
import { keepSessionCopies } from './apps/session-copies.ts';
import { watchVisits } from './apps/watch-visits.ts';
import { startFencing } from './database/fencing.ts';
import { keepReplicating } from './database/keep-replicating.ts';
import { endLostSessions } from './database/lost-sessions.ts';
import { startReplicationHeartbeat } from './database/replication-heartbeat.ts';
import { freeStuckWrites } from './database/stuck-writes.ts';
import { followView } from './follow-view.ts';
import { createHost, type Host } from './host/index.ts';
import { lockAgent } from './host/lock.ts';
import { isMachineGone } from './host/machine-gone.ts';
import { askOutside } from './host/outside.ts';
import { sortFormer, takePlaced } from './host/placed-files.ts';
import { systemSql } from './host/sql.ts';
import { watchFile } from './host/watch-file.ts';
import { keepSecrets } from './identity/secrets/keep.ts';
import { detachedAgent } from './install/detached.ts';
import { runOrders } from './leader/certificates/orders-loop.ts';
import { keepAuthority } from './leader/keep-authority.ts';
import { startLeader } from './leader/leader-loop.ts';
import { rotateAuthority } from './leader/rotate-authority.ts';
import { createSessionKey } from './leader/session-key.ts';
import { DuplicateIdentity, duplicateSentence, findDuplicate } from './membership/duplicate-identity.ts';
import { type AgentInput, build, type Parts } from './parts.ts';
import { freePorts } from './reconcile/free-ports.ts';
import { aborted } from './runtime/aborted.ts';
import { AuthorityCheck } from './self/check-authority.ts';
import { AddressChanged } from './self/own-address.ts';
import { watchSelf } from './self/watch-self.ts';
import { runUpdates } from './upgrade/update-loop.ts';
import { resumeRelease } from './upgrade/upgrade-handle.ts';

/** The operator settles which authority is genuine. Then the agent continues within this time. */
const authorityRetryMs = 10_000;

/** The parts end within a second. A machine that shuts down must not wait for one that hangs. */
const endLimitMs = 10_000;

/**
 * Creates the parts, starts them in order, and ends them when the signal aborts. If one part fails, all others end
 * too. The supervisor then starts a new agent.
 */
async function runParts(input: AgentInput): Promise<void> {
  const failed = new AbortController();
  const signal = anySignal([input.signal, failed.signal]);
  const parts = await build({ ...input, signal });
  const { host, journal, source, config, gossip, loops } = parts;
  await freePorts({ ...host, ...parts });
  // The other nodes answer the next question only over a connection that this node accepts.
  const authorityCheck = new AuthorityCheck({ ...host, ...parts });
  let mayFollow = await authorityCheck.run();
  if (parts.duplicate.address() === undefined) parts.duplicate.take(await findDuplicate(parts));
  if (parts.duplicate.address() !== undefined) return runPassive(parts);
  const handle = handleOf(parts);
  const api = await openApi({ ...host, ...parts, handle, address: config.address });
  while (!mayFollow && !signal.aborted) {
    await host.clock.sleep(authorityRetryMs, signal);
    mayFollow = await authorityCheck.run();
  }
  const releaseParts = { ...host, ...parts, peers: source.peers, onChange: () => loops.wakeFor(apache.unit) };
  const releases = new ReleaseLoop(releaseParts);
  const alerts = new Alerts({
    ...host,
    ...parts,
    status: (view) => statusOf(handle, view),
    deliver: (view, message) => deliver({ ...host, source, ask: askOutside }, view, message),
    ping: async (url) => void (await askOutside({ method: 'GET', url })),
  });
  const work = {
    'the start': () => begin(parts),
    'the services': () => host.services.watch(signal, (unit) => loops.wakeFor(unit)),
    'the decisions': () => source.run(signal),
    gossip: () => gossip.run(signal),
    'the leader': () =>
      startLeader({
        ...host,
        ...parts,
        self: config.nodeId,
        onFacts: (listener) => gossip.onView(listener),
        membership: () => gossip.membership(),
        resumeMove: () => parts.mover.resume(),
        keepSecrets: async (decisions) => {
          await keepAuthority(host.files, decisions, source);
          await rotateAuthority({ ...host, ...parts, decisions });
          await keepSecrets({ files: host.files, decisions }, source.snapshot());
          await createSessionKey({ ...host, decisions, snapshot: source.snapshot() }, parts.view());
        },
      }),
    'the orders of certificates': () =>
      runOrders({ ...host, ...parts, self: config.nodeId, ask: askOutside }),
    'the upgrade of Debian': async () => {
      const sentence = await resumeRelease(host.files, handle.upgrade);
      if (sentence === undefined) return;
      await journal.tell({ kind: 'info', id: 'upgrade.resumed', sentence });
      loops.wakeAll();
    },
    'the updates': () => runUpdates({ ...host, ...parts, self: config.nodeId }),
    'the checks of this machine': () => watchSelf({ ...host, ...parts, api, authorityCheck, alerts }),
    'the address of this machine': () => parts.ownAddress.watch(signal, () => loops.wakeAll()),
    // Without the names of the nodes, applications reach neither databases nor sessions.
    'the watch of the hosts file': () => watchFile(hostsPath, signal, () => loops.wakeAll()),
    'the releases': () => releases.run((listener) => source.onChange(listener)),
    'the visitors of new releases': () =>
      watchVisits({ ...host, ...parts, lines: visitLines }, (listener) => source.onChange(listener)),
    'the cron jobs': () =>
      runCron({ ...releaseParts, report: (words) => parts.facts.setWatched('web', words, 'cron') }),
    'the mails of applications': () =>
      sendMails({
        ...host,
        ...parts,
        take: takePlaced,
        sortFormer,
        password: async () => (await credentialsOf({ ...host, source }))('MAIL_PASSWORD') ?? '',
        report: (words) => parts.facts.setWatched('web', words, 'mail'),
      }),
    'the copies of sessions': () =>
      keepSessionCopies({
        ...host,
        ...parts,
        report: (words) => parts.facts.setWatched('web', words, 'sessions'),
      }),
    'the pages without a visitor': () => endAbandonedPages({ ...host, ...parts }),
    'the backups': () => parts.backups.run(),
    'the history': () => parts.monitor.run(),
    'the metrics': () =>
      serveMetrics({
        ...host,
        ...parts,
        address: config.address,
        metrics: (view) => handle.metrics(view),
      }),
    'the clients with a deploy key': () =>
      serveDeploys({
        ...host,
        ...parts,
        deployKeys: handle.deployKeys,
        peers: source.peers,
        uploads: paths.uploads,
        connect: (key, gone) =>
          createClient({ socketPath, signal: gone, headers: { [deployKeyHeader]: key } }),
      }),
    'the roles': () => loops.ended(),
    'the replication': () => keepReplicating({ ...host, ...parts, sql: systemSql }),
    'the sessions of failed machines': () =>
      endLostSessions({ ...host, ...parts, sql: systemSql, isMachineGone }),
    'the heartbeat of the database': () =>
      startReplicationHeartbeat({
        ...host,
        signal,
        sql: systemSql,
        view: parts.view,
        onBehind: () => loops.wakeFor(mariadb.unit),
        onStuck: () => {
          // The server may be frozen. Its successor is chosen only after the role has reported this.
          loops.wakeFor(mariadb.unit);
          return freeStuckWrites({ ...parts, sql: systemSql });
        },
        onSample: (words) => parts.facts.setWatched('db', { ...words, ...parts.backups.words() }),
      }).ended,
    'the fence of the database': () =>
      startFencing({
        ...host,
        ...parts,
        sql: systemSql,
        address: config.address,
        report: (words) => parts.facts.setWatched('db', words, 'fence'),
      }).ended,
    'the API': () => aborted(signal).then(() => api.close()),
  };
  const running = new Set<string>();
  const ended = Object.entries(work).map(async ([name, start]) => {
    running.add(name);
    await start().catch(endAll(failed));
    running.delete(name);
  });
  const late = aborted(input.signal).then(() => host.clock.sleep(endLimitMs));
  const ends = (await Promise.race([Promise.allSettled(ended), late])) ?? [];
  source.close();
  const trouble = ends.find((end) => end.status === 'rejected');
  if (trouble !== undefined) throw trouble.reason;
  const unfinished = [...running].join(', ');
  await journal.tell({
    kind: 'info',
    id: 'agent.ended',
    sentence: `the agent has ended; its services continue to run${unfinished === '' ? '' : `; not finished in time: ${unfinished}`}`,
  });
}

/**
 * Runs while another machine uses the identity of this one. The agent has no roles, sends nothing to other nodes, and
 * reports the problem to local clients.
 */
async function runPassive(parts: Parts): Promise<void> {
  const { host, journal, signal, loops, duplicate, config } = parts;
  const api = await openApi({ ...host, ...parts, handle: handleOf(parts), address: config.address });
  await begin(parts);
  await journal.tell({
    kind: 'error',
    role: 'node',
    id: 'node.duplicate-identity',
    sentence: duplicateSentence(duplicate.address() ?? ''),
  });
  await Promise.all([host.services.watch(signal, () => undefined), loops.ended()]);
  await api.close();
  parts.source.close();
}

function endAll(all: AbortController): (error: unknown) => never {
  return (error) => {
    all.abort();
    throw error;
  };
}

/** Writes the first event, finishes an interrupted installation, and then starts the loops. */
async function begin(parts: Parts): Promise<void> {
  const { host, journal, version } = parts;
  await journal.tell({
    kind: 'info',
    id: 'agent.started',
    sentence: `the agent of muster ${version} has started`,
  });
  host.services.onEnded(({ service, id, sentence }) => {
    void journal.tell({ kind: 'healed', id, sentence });
    parts.loops.wakeFor(service.unit);
  });
  await tellUnfinished(parts);
  const { facts, loops, signal, view } = parts;
  const wake = (now: View): void => facts.keepRoles(loops.follow(now));
  const follow = followView({ clock: host.clock, signal, view, wake });
  const switchEndpoints = (): void => void parts.endpoints.follow();
  parts.source.onChange(switchEndpoints);
  parts.facts.onChange(switchEndpoints);
  parts.gossip.onView(switchEndpoints);
  parts.source.onChange(follow);
  parts.facts.onChange(follow);
  parts.gossip.onView(follow);
  parts.removed.onRemoved(follow);
  follow();
}

/**
 * Finishes an installation that an earlier agent did not complete. The new packages are recorded, and services may be
 * started again.
 */
async function tellUnfinished({ host, manifest, journal }: Parts): Promise<void> {
  const came = await host.packages.install([], (names) => manifest.recordPackages(names));
  if (came.length === 0) return;
  const sentence = `an interrupted installation was finished; new packages: ${came.join(', ')}`;
  await journal.tell({ kind: 'info', id: 'agent.installation-finished', sentence });
}

export interface RunAgentOptions {
  /** Run in the background, for machines without systemd. */
  readonly detach: boolean;
  readonly version: string;
  /** The folder of the manual, with one `<topic>.md` for each topic. */
  readonly docs: string;
}

/** Runs the agent. Returns when the agent was told to end and all parts have ended. */
export async function runAgent(options: RunAgentOptions): Promise<void> {
  const host = createHost();
  requireRoot();
  if (options.detach) return detachedAgent(host).start();
  const stop = new AbortController();
  // The first signal ends the agent in order. Its services continue to run.
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => stop.abort());
  const lock = await lockAgent();
  try {
    const { version, docs } = options;
    await runWithRestarts({ host, signal: stop.signal, version, docs: docsFrom(host, docs) });
  } finally {
    await lock.release();
  }
}

/**
 * Runs the agent from start to end. It starts again in the same process if the machine has a new address, or if it
 * must stay passive because of a duplicate identity.
 */
async function runWithRestarts(input: Omit<AgentInput, 'duplicate'>): Promise<void> {
  const { clock } = input.host;
  for (
    let duplicate: DuplicateIdentity | undefined = new DuplicateIdentity(clock);
    duplicate !== undefined;
  ) {
    const start: AgentInput = { ...input, duplicate };
    duplicate = await runParts(start).then(
      () => undefined,
      (error: unknown) => {
        const next = nextStart(error, start.duplicate, clock);
        return input.signal.aborted ? undefined : next;
      },
    );
  }
}

/** Returns the state for the next start. Throws the errors after which the agent must end. */
function nextStart(ended: unknown, duplicate: DuplicateIdentity, clock: Clock): DuplicateIdentity {
  if (ended instanceof AddressChanged) return new DuplicateIdentity(clock, ended.left);
  if (ended instanceof MusterError && ended.code === 'duplicate-identity') return duplicate;
  throw ended;
}

function requireRoot(): void {
  if (process.getuid?.() === 0) return;
  throw new MusterError('not-root', {
    what: 'the agent needs root rights',
    why: 'it installs packages, writes configuration and runs services',
    next: 'sudo systemctl start muster, or: sudo muster agent --detach',
  });
}

/** Topics are names, so a path cannot lead out of the folder. */
function docsFrom(host: Host, folder: string): (topic: string) => Promise<string | undefined> {
  return async (topic) =>
    /^[a-z0-9-]+$/.test(topic) ? host.files.read(join(folder, `${topic}.md`)) : undefined;
}
