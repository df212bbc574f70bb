import { pkiFact, pkiReport } from '../model/authority-rotation.ts';
import { certificateCopies, ensureCopies } from '../model/certificate-copies.ts';
import { ensureFiles, ensureOff, ensureService } from '../model/ensure.ts';
import type { Details } from '../model/facts.ts';
import { fingerprint } from '../model/fingerprint.ts';
import type { Observed, Wants } from '../model/observed.ts';
import { paths } from '../model/paths.ts';
import { servicesHealth } from '../model/service-health.ts';
import type { CopyStep, FileSpec, Step } from '../model/step.ts';
import { agentAnswers, type NodeView, selfOf, type View } from '../model/view.ts';
import { etcdFact, voterMark } from '../model/voters.ts';
import { etcd, etcdPki, etcdUnit, formerMember, memberFolder } from './service.ts';
import { etcdNodesOf, hasSystemd, isOnlyVoter, isVoter, runsEtcd, votersOf } from './standing.ts';
import { unitText } from './templates.ts';

/** The unit file of the etcd member, on machines with systemd. */
const unitPath = '/etc/systemd/system/muster-etcd.service';

/** The fact that etcd should run on a node, and does not. */
const serviceFact = 'etcdService';

const pki = { label: 'etcd', user: 'etcd', folder: etcdPki };
const trustedCopy = `${etcdPki}/ca.crt`;

/** What the agent observes for the etcd member. Every node is asked for a log, because a former voter deletes it. */
export function memberWants(view: View): Pick<Wants, 'files' | 'questions'> {
  const member = etcdNodesOf(view).some(({ record }) => record.id === view.self);
  const copies = member ? certificateCopies(pki).map(({ to }) => to) : [];
  return {
    files: [
      paths.authority,
      paths.certificate,
      paths.certificateKey,
      ...copies,
      ...(runsEtcd(view) && hasSystemd(view) ? [unitPath] : []),
    ],
    questions: { member: { kind: 'directory', path: memberFolder } },
  };
}

/** The folders of the member. Undefined if the disk did not answer. */
function foldersOf({ answers }: Observed): readonly string[] | undefined {
  const answer = answers['member'];
  return answer?.ok === true ? answer.text.split('\n').filter((name) => name !== '') : undefined;
}

/** etcd creates its log after it was accepted by the other members. Then the log is complete. */
function lacksLog(observed: Observed): boolean {
  return foldersOf(observed)?.includes('wal') === false;
}

/**
 * Whether this voter cannot vote with its log any more, while others have theirs. Only a new member may take its place.
 */
function isLost(view: View, observed: Observed): boolean {
  const isUnusable = lacksLog(observed) || view.storeFault !== undefined || panics(view, observed);
  return isVoter(view) && !isOnlyVoter(view) && isUnusable;
}

/**
 * Whether etcd ends with a panic at each start, which Go programs report as exit code 2. It does so if its log lacks entries
 * that it once had: the disk comes from a backup.
 */
function panics(view: View, { services }: Observed): boolean {
  const state = services[etcdUnit];
  return view.confirmed === true && state?.active === 'failed' && state.ended === 'exit 2';
}

/**
 * Runs the etcd member of a voter, and of a learner after etcd has added it. A node that will be added prepares
 * itself. On all other nodes, what is left of a former member is deleted.
 */
export function ensureMember(view: View, observed: Observed): Step[] {
  // An etcd that is only silent to this agent may still be needed for the majority, until the leader has removed it.
  if (isLost(view, observed) && (lacksLog(observed) || view.storeFault === 'outdated')) {
    return ensureOff(observed, [etcd(view)], 'its log is lost or outdated, so it must become a new member');
  }
  if (!runsEtcd(view)) {
    const prepares = view.voters?.joining?.node === view.self;
    return [...ensureNoMember(view, observed), ...(prepares ? ensureCopies(observed, pki) : [])];
  }
  const service = etcd(view, lacksLog(observed));
  const files: FileSpec[] = hasSystemd(view)
    ? [{ path: unitPath, content: unitText(service), mode: 0o644, owner: 'root:root', unit: service.unit }]
    : [];
  const copies = copiesInTurn(view, observed);
  return [
    ...copies,
    ...ensureFiles(observed, files),
    ...ensureService(observed, service, [...files, trusted(observed, copies)], 'restart'),
  ];
}

/**
 * etcd reads ca.crt only when it starts. After a change the voters restart one after the other, so that most of them
 * always answer: each waits until the ones before it use the new file.
 */
function copiesInTurn(view: View, observed: Observed): readonly CopyStep[] {
  const copies = ensureCopies(observed, pki);
  if (observed.files[trustedCopy] === undefined) return copies;
  const [wanted] = pkiReport(observed.files[paths.authority]?.sha256 ?? '', '').split(' ');
  const voters = votersOf(view);
  const earlier = voters.slice(0, Math.max(0, voters.indexOf(selfOf(view))));
  const waits = earlier.some(
    ({ verdict, facts }) =>
      agentAnswers({ verdict }) && facts?.details?.node?.[pkiFact]?.split(' ')[0] !== wanted,
  );
  return waits ? copies.filter(({ to }) => to !== trustedCopy) : copies;
}

/** The file with the authorities that etcd accepts, as it is after the copies. */
function trusted({ files }: Observed, copies: readonly CopyStep[]): FileSpec {
  const source = copies.some(({ to }) => to === trustedCopy) ? paths.authority : trustedCopy;
  const reloadKey = files[source]?.sha256 ?? '';
  return { path: trustedCopy, content: '', mode: 0o600, owner: 'etcd:etcd', unit: etcdUnit, reloadKey };
}

/**
 * Ends a former member, and deletes its log so that the node can become a new one. Only while the store confirms that
 * it is a former one: a voter that starts with an old copy of the decisions, or cannot read the one about the voters,
 * must keep its log. After `muster recover`, the log may be that of the former store, with decisions that no other node
 * has. So it is moved aside then.
 */
function ensureNoMember(view: View, observed: Observed): Step[] {
  const why = 'this node is not a voter';
  if (selfOf(view).verdict === 'left') return ensureOff(observed, [etcd(view)], why);
  if (view.confirmed !== true || view.voters === undefined) return [];
  const off = ensureOff(observed, [etcd(view)], why);
  const folders = foldersOf(observed) ?? [];
  const remove = (path: string): Step => ({ kind: 'remove', id: 'member-deleted', path, why });
  if (folders.length === 0 || view.voters.recovered === undefined)
    return [...off, ...folders.map((name) => remove(`${memberFolder}/${name}`))];
  const aside: Step = {
    kind: 'command',
    id: 'member-kept',
    argv: ['mv', memberFolder, formerMember],
    does: `move the log of the former store to ${formerMember}`,
    timeoutMs: moveTimeoutMs,
    why,
  };
  return [...off, remove(formerMember), aside];
}

/** Both folders are on the same file system, so nothing is copied. */
const moveTimeoutMs = 10_000;

/**
 * The state of a node's etcd, for the leader. `prepared`: the node can be added as a learner. `running`: it runs as
 * decided. `lost`: the node has a vote, but its log is gone.
 */
type MemberState = 'prepared' | 'running' | 'lost';

/** The decision that a state belongs to: the present nodes with an etcd member. */
function groupOf(view: View): string {
  return fingerprint(etcdNodesOf(view).map(({ record }) => record.id));
}

/** Reports in the facts that this node can be a voter, and the state of its etcd. There is no state while it changes. */
export function memberDetails(view: View, observed: Observed, settled: boolean): Details {
  const state = stateOf(view, observed, settled);
  const hasFailed = runsEtcd(view) && servicesHealth(observed, [etcd(view)])?.state === 'failing';
  const mark = {
    [voterMark.name]: voterMark.value,
    ...(hasFailed ? { [serviceFact]: 'failed' } : {}),
    ...pkiDetails(view, observed),
  };
  return state === undefined ? mark : { ...mark, [etcdFact]: `${state} ${groupOf(view)}` };
}

/** The certificates that this node uses. On a voter also etcd must use them. */
function pkiDetails(view: View, observed: Observed): Details {
  const { files } = observed;
  const isMember = runsEtcd(view);
  const [authority, certificate] = isMember
    ? [files[trustedCopy], files[`${etcdPki}/server.crt`]]
    : [files[paths.authority], files[paths.certificate]];
  if (authority === undefined || certificate === undefined) return {};
  const isRunning =
    observed.services[etcdUnit]?.active === 'active' && ensureMember(view, observed).length === 0;
  if (isMember && !isRunning) return {};
  return { [pkiFact]: pkiReport(authority.sha256, certificate.sha256) };
}

function stateOf(view: View, observed: Observed, settled: boolean): MemberState | undefined {
  if (isLost(view, observed)) return 'lost';
  const member = etcdNodesOf(view).some(({ record }) => record.id === view.self);
  if (!member || !settled || foldersOf(observed) === undefined) return undefined;
  if (!runsEtcd(view)) return 'prepared';
  return lacksLog(observed) ? undefined : 'running';
}

/** Whether a node reports this state, for the present decision. */
export function hasMemberState(view: View, { facts }: NodeView, state: MemberState): boolean {
  return facts?.details?.node?.[etcdFact] === `${state} ${groupOf(view)}`;
}

/** Whether a node reports that its etcd has failed. */
export function hasFailedStore({ facts }: NodeView): boolean {
  return facts?.details?.node?.[serviceFact] === 'failed';
}
