import type { Finding } from '../../../coordinator/protocol/cluster.ts';
import { mariadb } from '../../../roles/db/service.ts';
import { paths } from '../../../roles/model/paths.ts';
import type { Examination } from './examination.ts';
import { fine } from './finding.ts';

/** EXIT_EXEC in systemd.exec(5). */
const cannotExecute = 'exit 203';

const damagedDatabase = 'muster docs operations, section "A damaged database server"';

/** Checks a service that must run on this node. */
export function service({
  service: { label, startedBy },
  state,
  log = [],
}: Examination['services'][number]): Finding {
  const id = `service-${state.unit.replace(/\.service$/, '')}`;
  if (state.masked === true) {
    const evidence = `${label} is masked, so it cannot start`;
    return { id, level: 'failure', evidence, next: `systemctl unmask ${state.unit}` };
  }
  if (!state.installed) {
    return { id, level: 'failure', evidence: `${label} is not installed`, next: 'muster plan' };
  }
  if (state.active !== 'active') {
    const meaning = state.ended === cannotExecute ? ': its program is missing or not executable' : '';
    const ended = state.ended === undefined ? '' : ` (${state.ended}${meaning})`;
    const evidence = `${label} does not run: ${state.active}${ended}${causeIn(log)}`;
    const repair = state.unit === mariadb.unit ? `; if its files are damaged: ${damagedDatabase}` : '';
    return {
      id,
      level: 'failure',
      evidence,
      next: `muster events; journalctl -u ${state.unit} -n 50${repair}`,
    };
  }
  if (!state.enabled && startedBy !== 'agent') {
    const evidence = `${label} runs, but does not start when the machine starts`;
    return { id, level: 'warning', evidence, next: 'muster plan' };
  }
  return fine(id, `${label} runs`);
}

/** Lines of systemd, and the last words of a server, say that it has ended, but not why. */
const withoutCause = /\.service|^Failed to start|Aborting|\[(Note|Warning)\]/;
const longestCause = 200;

/** The first error since the last start, as the end of a sentence: later ones follow from it. Empty if there is none. */
function causeIn(log: readonly string[]): string {
  const lastStart = Math.max(
    0,
    log.findLastIndex((one) => /^Starting .*\.service/.test(one)),
  );
  const line = log
    .slice(lastStart)
    .find((one) => /error|alert|emerg|fatal/i.test(one) && !withoutCause.test(one));
  return line === undefined ? '' : `; its log says: ${JSON.stringify(line.slice(0, longestCause))}`;
}

/** Whether this node reaches the databases. The check uses the same endpoint as the applications. */
export function reachedDatabases(web: Examination['web'] = {}): Finding[] {
  return ['writes', 'reads'].flatMap((what) => {
    const state = web[what];
    const id = `database-${what}`;
    if (state === undefined) return [];
    if (state === 'up') return [fine(id, `database ${what} work on this node`)];
    const evidence = `database ${what} fail on this node`;
    if (state === 'none') return [{ id, level: 'warning', evidence, next: 'muster role set NODE db' }];
    const next = 'muster status; on the database primary: muster doctor';
    return [{ id, level: 'failure', evidence, next }];
  });
}

/** Whether uploads can be stored. */
export function reachedFiles({ shared }: NonNullable<Examination['web']> = {}): Finding[] {
  const id = 'shared-files';
  if (shared === undefined) return [];
  if (shared !== 'silent') return [fine(id, `the common files are available at ${paths.shared}`)];
  const evidence = `the common files at ${paths.shared} do not answer: uploads fail on this node`;
  const next = 'muster status; journalctl -u muster-shared -u glusterd -n 50';
  return [{ id, level: 'failure', evidence, next }];
}
