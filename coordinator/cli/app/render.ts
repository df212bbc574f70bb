import type { ApplicationRow, ApplicationsReport, ArchiveReport } from '../../protocol/apps.ts';
import { table } from '../render/table.ts';
import { harmless, oneLine, type Paint } from '../render/text.ts';
import { ago, beforeOrAfter, span } from '../render/time.ts';

type Next = NonNullable<ApplicationRow['next']>;

const phaseWords: Readonly<Record<Next['phase'], string>> = {
  spread: 'unpacking',
  command: 'release command',
  prove: 'health check',
  switch: 'activating',
  purge: 'purging the cache',
};

/** The phase of a release in progress, and the nodes that it waits for or that already got it. */
export function progress({ release, phase, waitsFor, rollout }: Next): string {
  if (rollout !== undefined && (rollout.paused || rollout.nodes.length > 0)) {
    const { nodes, canarySeconds, visitors, servedSince, paused } = rollout;
    const isLimited = visitors !== undefined && nodes.length === 1;
    const share = isLimited ? `, for ${String(visitors)} % of the visitors` : '';
    const place = nodes.length === 0 ? 'on no node yet' : `on ${nodes.map(oneLine).join(', ')}${share}`;
    const compared = `compared with the other nodes for ${span(canarySeconds * 1_000)}`;
    const state = servedSince === undefined ? 'activating' : compared;
    return `${release}: ${place} (${paused ? 'paused' : state})`;
  }
  const waiting = waitsFor.length === 0 ? '' : ` (waiting for ${waitsFor.map(oneLine).join(', ')})`;
  return `${release}: ${phaseWords[phase]}${waiting}`;
}

/** A size in KiB or MiB. */
export function megabytes(bytes: number): string {
  if (bytes < 1024 * 1024) return `${String(Math.max(1, Math.round(bytes / 1024)))} KiB`;
  return `${(bytes / 1024 / 1024).toFixed(1)} MiB`;
}

/** How many files of a long list are shown. */
const mostNames = 5;

/** What muster found in an archive, and what it assumes. */
export function renderArchive(report: ArchiveReport): string {
  const { files, application, assumed, top, leftOut, warnings } = report;
  const more = leftOut.length > mostNames ? ' …' : '';
  const lines = [
    `uploaded: ${String(files)} files, ${application}`,
    ...(top === undefined ? [] : [`the archive contains only the folder ${top}, so its content is deployed`]),
    ...(assumed.length === 0 ? [] : ['assumed (to change it, add it to muster.app.yml):']),
    ...assumed.map((line) => `  ${line}`),
    ...(leftOut.length === 0
      ? []
      : [
          `copied only if the writable folder is still empty: ${leftOut.slice(0, mostNames).join(', ')}${more}`,
        ]),
    ...warnings.map((warning) => `warning: ${warning}`),
  ];
  return lines.map((line) => `${harmless(line)}\n`).join('');
}

/** The applications, one per line. */
export function renderApplications({ applications }: ApplicationsReport, paint: Paint): string {
  if (applications.length === 0) {
    return 'There are no applications. To create one: muster app create NAME --domain DOMAIN\n';
  }
  const columns = [
    { title: 'APPLICATION' },
    { title: 'RELEASE' },
    { title: 'IN PROGRESS' },
    { title: 'DOMAINS' },
  ];
  const rows = applications.map((one) => [
    one.name,
    `${one.current ?? '-'}${one.closure?.state === 'stopped' ? ' (stopped)' : ''}`,
    one.next === undefined ? '-' : `${one.next.release} (${phaseWords[one.next.phase]})`,
    one.preview === undefined
      ? one.domains.join(', ')
      : `preview of ${one.preview.of}: ${oneLine(one.preview.link)}`,
  ]);
  const [titles = '', ...lines] = table(columns, rows);
  return `${[paint('dim', titles), ...lines].join('\n')}\n`;
}

/** All known data of one application. */
export function renderApplication(application: ApplicationRow, now: Date, paint: Paint): string {
  const {
    name,
    domains,
    preview,
    current,
    next,
    closure,
    failed,
    requires,
    variables,
    runner,
    redis,
    nodes,
  } = application;
  const facts = [
    ['application', name],
    ...(preview === undefined
      ? [['domains', domains.join(', ')]]
      : [
          ['preview of', `${preview.of}, ends ${beforeOrAfter(new Date(preview.until), now)}`],
          ['open it at', oneLine(preview.link)],
        ]),
    ['release', current ?? 'none'],
    ...(next === undefined ? [] : [['in progress', progress(next)]]),
    ...(closure === undefined ? [] : closureFact(closure, now)),
    ...(failed === undefined
      ? []
      : [['failed', `${failed.release}, ${ago(new Date(failed.at), now)}: ${oneLine(failed.why)}`]]),
    ...(requires === undefined ? [] : [['needs', oneLine(requires)]]),
    ['variables', variables.join(', ') || '-'],
    ...(runner === undefined ? [] : [['cron, workers', runner]]),
    ...(redis === undefined ? [] : [['Redis', redis]]),
    ['nodes', nodes.map(onNode).join(', ')],
  ];
  const lines = table([{ title: '' }, { title: '' }], facts).slice(1);
  return `${lines.join('\n')}\n\n${renderReleases(application.releases, now, paint)}`;
}

/** Nothing for a pause that has ended by itself. */
function closureFact({ state, until }: NonNullable<ApplicationRow['closure']>, now: Date): string[][] {
  if (state === 'stopped') return [['visitors', 'get the maintenance page (stopped)']];
  if (until === undefined || new Date(until) <= now) return [];
  return [['visitors', `wait until ${until} at the latest (paused)`]];
}

/** A node with its release, or why it does not run the application. */
function onNode({ name, serves = '-', unmet }: ApplicationRow['nodes'][number]): string {
  return `${oneLine(name)} ${unmet === undefined ? serves : `cannot run it (${oneLine(unmet)})`}`;
}

/** The kept releases, newest first. */
export function renderReleases(releases: ApplicationRow['releases'], now: Date, paint: Paint): string {
  if (releases.length === 0) return 'There are no releases yet.\n';
  const columns = [
    { title: 'RELEASE' },
    { title: 'STATE' },
    { title: 'DEPLOYED' },
    { title: 'KIND' },
    { title: 'SIZE', right: true },
    { title: 'SHA-256' },
  ];
  const rows = releases
    .toReversed()
    .map(({ id, state, at, kind, bytes, sha256 }) => [
      id,
      state === 'current' ? paint('green', state) : state,
      `${oneLine(at).slice(0, 19)}Z (${ago(new Date(at), now)})`,
      kind,
      megabytes(bytes),
      sha256.slice(0, 12),
    ]);
  const [titles = '', ...lines] = table(columns, rows);
  return `${[paint('dim', titles), ...lines].join('\n')}\n`;
}
