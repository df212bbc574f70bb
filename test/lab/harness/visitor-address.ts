import { randomInt } from 'node:crypto';

const visitorCount = 20;

/**
 * A header that names one of twenty visitors (RFC 5737). A balancer believes it only after `trustHost`. Otherwise all
 * requests count for the address of the host.
 */
export const visitorHeader = (): { readonly 'x-forwarded-for': string } => ({
  'x-forwarded-for': `192.0.2.${1 + randomInt(visitorCount)}`,
});
