import * as z from 'zod';

/** The public authority that most sites use. For any other authority, public or private, set its directory. */
const letsEncrypt = 'https://acme-v02.api.letsencrypt.org/directory';

/** How certificates are obtained automatically. */
const AcmeSettings = z.strictObject({
  agreed: z
    .boolean()
    .default(false)
    .describe('Whether you agree to the terms of the authority. Required for ACME certificates.'),
  email: z
    .union([z.null(), z.email()])
    .default(null)
    .describe('The address at which the authority can contact you. Some authorities require one.'),
  directory: z
    .url({ protocol: /^https$/, error: 'must be a URL that starts with https://' })
    .default(letsEncrypt)
    .describe('The directory of the ACME authority (RFC 8555).'),
  // Only a string: a value that could also be null is parsed as YAML, which joins the lines of a PEM into one.
  authority: z
    .string()
    .regex(/^$|^-----BEGIN CERTIFICATE-----\r?\n/, 'must be a PEM certificate or empty')
    .default('')
    .describe(
      'The root certificate of a private ACME authority, in PEM format. Empty for a public authority.',
    ),
});

/** An address or a network. HAProxy reads both forms. */
const Network = z
  .string()
  .refine(
    (text) => networkForms.some((form) => form.safeParse(text).success),
    'an address or a network is like 203.0.113.7, 173.245.48.0/20 or 2400:cb00::/32',
  );
const networkForms = [z.ipv4(), z.cidrv4(), z.ipv6(), z.cidrv6()];

/** The operator's settings for balancers: `balancer:` in muster.yml. */
export const BalancerSettings = z.strictObject({
  maxConnections: z
    .union([z.literal('auto'), z.int().min(100).max(1_000_000)])
    .default('auto')
    .describe(
      'The most client connections that one balancer accepts; auto is 10,000. The limit of the machine may be lower.',
    ),
  https: z
    .enum(['redirect', 'both', 'off'])
    .default('redirect')
    .describe(
      'What happens to http requests for a host name with a certificate: redirect sends them to https, both answers them too. With off, there is no https.',
    ),
  hstsDays: z
    .int()
    .min(0)
    .max(730)
    .default(0)
    .describe('How many days browsers must use https (HSTS). Browsers remember it: you cannot undo it.'),
  /** Absent until the operator sets it, because former versions of muster refuse this key. */
  trusted: z
    .array(Network)
    .max(200)
    .exactOptional()
    .meta({ default: [] })
    .describe(
      "Addresses and networks of your own proxies in front of the cluster, for example of a CDN. The visitor's address and https are taken from their headers X-Forwarded-For and X-Forwarded-Proto.",
    ),
  /** Absent until the operator sets it, like `trusted`. */
  requestsPerMinute: z
    .int()
    .min(60)
    .max(1_000_000)
    .exactOptional()
    .describe(
      'The most requests that one visitor address may send in a minute, images and scripts included. Further ones get status 429. Without it there is no limit.',
    ),
  acme: AcmeSettings.prefault({}),
});
export type BalancerSettings = z.infer<typeof BalancerSettings>;
