import type { ApplicationRow } from '../../protocol/apps.ts';
import { progress } from '../app/render.ts';
import { table } from '../render/table.ts';
import { oneLine, type Paint } from '../render/text.ts';

const columns = [
  { title: 'NODE' },
  { title: 'RELEASE' },
  { title: 'REQUESTS', right: true },
  { title: 'FAILED', right: true },
  { title: 'MEDIAN', right: true },
];

/** The releases in progress, and what each web node has counted since the begin of the rollout. Otherwise those that failed. */
export function renderRollouts(applications: readonly ApplicationRow[], paint: Paint): string {
  const active = applications.filter(({ next }) => next !== undefined);
  if (active.length > 0) return active.map((application) => renderRollout(application, paint)).join('\n');
  const failures = applications.flatMap(({ name, failed }) =>
    failed === undefined
      ? []
      : [`The last one of ${name}, ${failed.release}, has failed: ${oneLine(failed.why)}\n`],
  );
  return ['No release is in progress.\n', ...failures].join('');
}

function renderRollout({ name, next, nodes }: ApplicationRow, paint: Paint): string {
  const rows = nodes.map(({ name: node, serves = '-', visits }) => [
    oneLine(node),
    serves,
    ...(visits === undefined
      ? ['', '', '']
      : [String(visits.requests), String(visits.failed), `${String(visits.medianMs)} ms`]),
  ]);
  const [titles = '', ...lines] = table(columns, rows);
  const head = `${name} ${next === undefined ? '' : progress(next)}`;
  return `${[head, paint('dim', titles), ...lines].join('\n')}\n`;
}
