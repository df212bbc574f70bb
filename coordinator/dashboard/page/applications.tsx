import { Fragment, type VNode } from 'preact';
import { progress } from '../../cli/app/render.ts';
import { ago } from '../../cli/render/time.ts';
import type { ApplicationRow } from '../../protocol/apps.ts';
import { type Known, timeIn } from './diagram.ts';
import { type Act, ActionButton } from './dialog.tsx';

/** The applications with their releases. */
export function Applications({ known, act }: { known: Known; act: Act | undefined }): VNode | null {
  const applications = known.applications?.applications ?? [];
  if (applications.length === 0) return null;
  return (
    <section class="applications">
      <h2>Applications</h2>
      <table>
        <thead>
          <tr>
            <th>Application</th>
            <th>Release</th>
            <td />
          </tr>
        </thead>
        <tbody>
          {applications.map((application) => (
            <Fragment key={application.name}>
              <Row application={application} now={timeIn(known)} act={act} />
              <Rollout application={application} act={act} />
            </Fragment>
          ))}
        </tbody>
      </table>
    </section>
  );
}

interface RowParts {
  readonly application: ApplicationRow;
  readonly now: Date;
  readonly act: Act | undefined;
}

function Row({ application, now, act }: RowParts): VNode {
  const { name, preview, current, releases, failed } = application;
  const isStopped = application.closure?.state === 'stopped';
  // Browsers know a preview only by its link.
  const domains = preview === undefined ? application.domains : [];
  const active = releases.find(({ id }) => id === current);
  const former = releases.findLast(({ state }) => state === 'former');
  const kept = releases.filter(({ state }) => state === 'former' || state === 'kept').toReversed();
  return (
    <tr>
      <th scope="row">
        {name}
        {domains.map((site) => (
          <small key={site}>
            <a href={`http://${site}/`} target="_blank" rel="noreferrer">
              {site}
            </a>
          </small>
        ))}
        {preview === undefined ? null : (
          <small>
            <a href={preview.link} target="_blank" rel="noreferrer">
              preview of {preview.of}
            </a>
          </small>
        )}
      </th>
      <td>
        {current ?? 'none'}
        {active === undefined ? null : <small>{ago(new Date(active.at), now)}</small>}
        {isStopped ? <small class="problem">stopped: visitors get the maintenance page</small> : null}
        {failed === undefined ? null : (
          <small class="problem">
            {failed.release} failed: {failed.why}
          </small>
        )}
        {kept.length === 0 ? null : (
          <small>kept: {kept.map(({ id, at }) => `${id} (${ago(new Date(at), now)})`).join(', ')}</small>
        )}
      </td>
      <td>
        {former === undefined ? null : (
          <ActionButton act={act} action={{ does: 'rollback', application: name, release: former.id }}>
            Return<span class="hidden"> {name}</span> to {former.id}
          </ActionButton>
        )}
        {domains.map((site) => (
          <ActionButton key={site} act={act} action={{ does: 'purge', site }}>
            Purge {domains.length === 1 ? 'cache' : site}
            {domains.length === 1 ? <span class="hidden"> of {site}</span> : null}
          </ActionButton>
        ))}
        {current === undefined || preview !== undefined ? null : (
          <ActionButton act={act} action={{ does: isStopped ? 'start' : 'stop', application: name }}>
            {isStopped ? 'Start' : 'Stop'}
            <span class="hidden"> {name}</span>
          </ActionButton>
        )}
      </td>
    </tr>
  );
}

/** The release in progress, and how each web node has answered visitors since it began. */
function Rollout({ application, act }: Pick<RowParts, 'application' | 'act'>): VNode | null {
  const { next, nodes } = application;
  if (next === undefined) return null;
  return (
    <tr class="rollout">
      <td />
      <td colSpan={2}>
        <small class="busy">{progress(next)}</small>
        {nodes.map(({ name, serves = 'no release', visits }) =>
          visits === undefined ? null : (
            <small key={name}>
              {name} with {serves}: {visits.requests} requests, {visits.failed} failed, median{' '}
              {visits.medianMs} ms
            </small>
          ),
        )}
        <RolloutButtons application={application} act={act} />
      </td>
    </tr>
  );
}

/** The commands that muster accepts in the present phase. */
function RolloutButtons({ application, act }: Pick<RowParts, 'application' | 'act'>): VNode | null {
  const { name, next } = application;
  if (next === undefined || next.phase === 'purge') return null;
  const isPaused = next.rollout?.paused === true;
  return (
    <>
      {next.rollout === undefined || next.phase === 'switch' ? null : (
        <ActionButton act={act} action={{ does: isPaused ? 'resume' : 'pause', application: name }}>
          {isPaused ? 'Resume' : 'Pause'} {next.release}
          <span class="hidden"> of {name}</span>
        </ActionButton>
      )}
      {next.phase === 'command' ? null : (
        <ActionButton act={act} action={{ does: 'abort', application: name }}>
          Abort {next.release}
          <span class="hidden"> of {name}</span>
        </ActionButton>
      )}
    </>
  );
}
