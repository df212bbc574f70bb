import * as z from 'zod';
import type { View } from './view.ts';

/** The default of Apache's `Timeout` and of nginx's `proxy_read_timeout`. */
const usualSeconds = 60;

/** The setting `web.requestTimeoutSeconds`. Balancers and caches follow it too. */
export const RequestTimeoutSeconds = z
  .int()
  .min(1)
  .max(3_600)
  .default(usualSeconds)
  .describe(
    'How long a page may take without sending anything. After that the visitor gets status 504. Uploads and downloads may take longer.',
  );

const WebTimeout = z.object({ requestTimeoutSeconds: RequestTimeoutSeconds });

/**
 * How many seconds a balancer waits for a web server that sends nothing. A short limit for pages does not shorten it,
 * because a request may also wait for a free PHP worker.
 */
export function serverTimeoutSeconds({ settings }: Pick<View, 'settings'>): number {
  const web = WebTimeout.parse(settings['web'] ?? {});
  return Math.max(usualSeconds, web.requestTimeoutSeconds);
}
