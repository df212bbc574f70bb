import { backupsIn, lastChangesAt } from '../../cli/backup/render.ts';
import { ago } from '../../cli/render/time.ts';
import type { NodeStatus } from '../../protocol/cluster.ts';
import { fullestDisk, highShare, type Known, timeIn } from './diagram.ts';
import { duration, percent, rounded } from './numbers.ts';

/** The short answer to one of the questions that an operator asks first. */
export interface Answer {
  readonly subject: string;
  readonly text: string;
  readonly isProblem: boolean;
}

type Said = Omit<Answer, 'subject'>;

const good = (text: string): Said => ({ text, isProblem: false });
const bad = (text: string): Said => ({ text, isProblem: true });

/** More applications would not fit on one line. Their section has all. */
const namedApplications = 4;

/** With this load, work waits for a processor as long as it runs. */
const overloadPerCore = 2;

/** The answers below the verdict. Those whose report has not arrived are left out. */
export function summaryOf(known: Known): readonly Answer[] {
  const all = {
    Visitors: visitors(known),
    Machines: machines(known),
    Databases: databases(known),
    Backup: backup(known),
    Releases: releases(known),
  };
  return Object.entries(all).flatMap(([subject, said]) => (said === undefined ? [] : [{ subject, ...said }]));
}

function visitors({ status, requestsPerSecond }: Known): Said | undefined {
  if (status === undefined) return undefined;
  if (status.verdict.level === 'critical') return bad('Sites are down.');
  const traffic =
    typeof requestsPerSecond === 'number' ? ` Requests a second: ${rounded(requestsPerSecond)}.` : '';
  return status.risks.some(({ code }) => code === 'many-errors')
    ? bad(`Many requests fail.${traffic}`)
    : good(`The sites are up.${traffic}`);
}

function machines(known: Known): Said | undefined {
  const nodes = known.status?.nodes.filter(({ verdict }) => verdict !== 'left');
  if (nodes === undefined) return undefined;
  const troubled = nodes.flatMap((node) => {
    const trouble = troubleOf(node, fullestDisk(known, node.id)?.share ?? 0);
    return trouble === undefined ? [] : [`${node.name} (${trouble})`];
  });
  if (troubled.length > 0) return bad(`Look at ${troubled.join(', ')}.`);
  const busy = nodes.filter(({ load = 0 }) => load >= overloadPerCore).map(({ name }) => name);
  return busy.length === 0 ? good('None needs attention.') : bad(`All work. Overloaded: ${busy.join(', ')}.`);
}

function troubleOf({ verdict, roles }: NodeStatus, disk: number): string | undefined {
  if (verdict !== 'alive') return verdict;
  if (disk >= highShare) return `disk ${percent(disk)}`;
  const failing = roles.filter(({ state }) => state === 'failing').map(({ role }) => role);
  return failing.length === 0 ? undefined : `failing: ${failing.join(', ')}`;
}

function databases({ servers, status }: Known): Said | undefined {
  if (servers === undefined || servers.servers.length === 0) return undefined;
  const works = (name: string): boolean => {
    const node = status?.nodes.find((one) => one.name === name);
    return node?.roles.find(({ role }) => role === 'db')?.state !== 'failing';
  };
  const serving = (what: string): typeof servers.servers =>
    servers.servers.filter(({ name, server }) => server.serves === what && works(name));
  const [[primary], replicas] = [serving('primary'), serving('replica')];
  if (primary === undefined) return bad('No server takes writes.');
  const [writes, wanted] = [`${primary.name} takes the writes.`, servers.servers.length - 1];
  if (wanted === 0) return good(`${writes} There is no replica.`);
  const lag = Math.max(0, ...replicas.map(({ server }) => server.lagSeconds ?? 0));
  const delay = replicas.length === 0 ? '' : `, at most ${duration(lag)} behind`;
  const text = `${writes} Replicas: ${String(replicas.length)} of ${String(wanted)}${delay}.`;
  return { text, isProblem: replicas.length < wanted };
}

function backup(known: Known): Said | undefined {
  const { backups } = known;
  if (backups === undefined) return undefined;
  if (backups.trouble !== undefined) return bad('Not available now.');
  const [full] = backupsIn(backups);
  if (full === undefined) return bad('There is none yet.');
  const since = (at: string): string => ago(new Date(at), timeIn(known));
  const changes = lastChangesAt(backups);
  const place = backups.outside ? '' : ', only inside the cluster';
  const made = `Made ${since(full.at)}${place}.${changes === undefined ? '' : ` Updated ${since(changes)}.`}`;
  const { check } = backups;
  if (check === undefined) return good(`${made} Not checked yet.`);
  if (check.state === 'running') return good(`${made} It is being checked.`);
  return check.state === 'done'
    ? good(`${made} Check passed ${since(check.startedAt)}.`)
    : bad(`${made} Its check has failed.`);
}

function releases({ applications }: Known): Said | undefined {
  const all = applications?.applications ?? [];
  if (all.length === 0) return undefined;
  const named = all
    .slice(0, namedApplications)
    .map(({ name, current }) => `${name} ${current ?? 'has none'}`);
  const more = all.length > named.length ? `, and ${String(all.length - named.length)} more` : '';
  return good(`${named.join(', ')}${more}.`);
}
