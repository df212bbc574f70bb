import { releaseOf } from '../model/application.ts';
import { ownDebian } from '../model/debian-releases.ts';
import type { Health } from '../model/facts.ts';
import type { Observed } from '../model/observed.ts';
import { servicesHealth } from '../model/service-health.ts';
import type { View } from '../model/view.ts';
import type { RoleInput } from '../role.ts';
import { awaitedFromOthers } from './awaited.ts';
import { endpoints } from './endpoints-service.ts';
import { apache, fpmOf } from './service.ts';
import type { WebSettings } from './settings.ts';
import { sharedNote } from './shared.ts';
import { applicationsOf, unpackedOf } from './sites.ts';

/**
 * The role is ready when PHP answers through Apache, on the address that the balancers use, and this node has the
 * current release of every application. A new node also waits for the common files, the other firewalls and its reads.
 * A database that fails later does not change this health, because pages that need no database are still served.
 */
export function health({ view, observed }: RoleInput<WebSettings>): Health {
  const trouble = servicesHealth(observed, [endpoints, fpmOf(ownDebian(view)), apache]);
  if (trouble !== undefined) return trouble;
  const page = observed.answers['page'];
  if (page === undefined) return { state: 'starting', reason: 'waiting for the first health check' };
  if (!page.ok) return { state: 'failing', reason: `Apache does not answer: ${page.error}` };
  if (page.status !== 200 || page.text.trim() !== 'ok') {
    return {
      state: 'failing',
      reason: `PHP does not work: the health page has status ${page.status}, expected 200 and "ok"`,
    };
  }
  const awaited = awaitedFromOthers(view, observed);
  if (awaited !== undefined) return awaited;
  const missing = missingReleases(view, observed);
  if (missing.length > 0) return { state: 'starting', reason: `waiting for a copy of ${missing.join(', ')}` };
  return { state: 'ready', reason: `PHP answers through Apache${sharedNote(view, observed)}` };
}

function missingReleases(view: View, observed: Observed): string[] {
  return applicationsOf(view).flatMap((application) => {
    const { name, current } = application;
    // Without the release, this node cannot run it.
    if (current === undefined || releaseOf(application, current) === undefined) return [];
    return unpackedOf(observed, application)?.includes(current) === true ? [] : [`${current} of ${name}`];
  });
}
