import type { OwnFacts } from '../../../agent/membership/own-facts.ts';
import type { ReleaseId } from '../../../roles/model/application.ts';
import { applicationDetails, type Result } from '../../../roles/model/application-facts.ts';
import type { Details } from '../../../roles/model/facts.ts';
import { applicationFor, rolloutOf } from '../../../roles/model/rollout.ts';
import type { View } from '../../../roles/model/view.ts';
import { visitDetails } from '../../../roles/model/visits.ts';

/** What a node counts in a rollout: half of the requests fail if the release is broken. */
const requests = 100;
const failedRequests = 50;

/** The sites of one machine. Apache continues to serve them when the agent ends. */
export class SimSites {
  /** The releases that answer half of their requests with an error, although their health check succeeds. */
  readonly broken = new Set<ReleaseId>();
  /** By application: all releases that visitors got from this machine, the latest one last. */
  readonly served = new Map<string, ReleaseId[]>();
  readonly #results = new Map<string, Result>();

  /** One cycle of the web role and of the releases. Returns the details of the role. */
  work(view: View, facts: OwnFacts): Details {
    const visits: Details[] = [];
    const details = (view.applications ?? []).map((application) => {
      const { name, releases } = application;
      const { current, next } = applicationFor(view, view.self, application);
      const served = this.served.get(name) ?? [];
      if (current !== undefined && served.at(-1) !== current) served.push(current);
      this.served.set(name, served);
      if (next?.phase === 'prove')
        this.#results.set(name, { kind: 'proved', attempt: next.attempt, why: '' });
      const serves = served.at(-1);
      if (serves !== undefined && (rolloutOf(view, application)?.nodes.length ?? 0) > 0) {
        const failed = this.broken.has(serves) ? failedRequests : 0;
        visits.push(
          visitDetails(name, {
            release: serves,
            requests,
            visitors: requests,
            failed,
            medianMs: 20,
            example: '',
          }),
        );
      }
      const result = this.#results.get(name);
      return applicationDetails(name, {
        has: releases.map(({ id }) => id),
        ...(serves === undefined ? {} : { serves }),
        ...(result === undefined ? {} : { result }),
      });
    });
    facts.setWatched('web', Object.assign({}, ...visits));
    return Object.assign({}, ...details);
  }
}
