import type { MiddlewareHandler } from 'hono';
import { deployKeyHeader } from '../../coordinator/protocol/deploy-keys.ts';
import { MusterError } from '../../roles/model/errors.ts';
import { type Connection, certifiedNode } from './access.ts';
import type { AppParts } from './router-parts.ts';

/** Requests of machines, not of operators. Each brings its own proof, or only carries out a decision. */
const fromMachines = /^\/v1\/(join|renew|database\/turn)$/;

/** Requests that concern only this machine, or that are checked by the node that they concern. */
const aboutThisMachine = /^\/v1\/(rejoin|nodes\/[^/]+\/address)$/;

/** What a deploy key allows for its application: the method, and the path below the application. */
const byDeployKey = /^(GET (\/logs|\/releases\/[^/]+\/errors)?|POST \/(archives|releases|rollback))$/;

/**
 * Accepts a request that changes something only from an operator. The connection has already proved which node sends the
 * request: the certificate is signed with the identity key of that node (certificate-proof.ts). TLS protects the request
 * itself, also against repetition. So an operator needs no other key than that of the node.
 * A request for a deploy key has only the rights of this key, whichever node sends it.
 */
export function operatorAccess({
  handle,
  access,
}: Pick<AppParts, 'handle' | 'access'>): MiddlewareHandler<{ Bindings: Connection }> {
  const free = access === 'local' ? aboutThisMachine : fromMachines;
  return async (c, next) => {
    const { method, path } = c.req;
    const shown = c.req.header(deployKeyHeader);
    if (shown !== undefined) {
      const application = `/v1/apps/${await handle.deployKeys.require(shown, method !== 'GET')}`;
      const isOwn = path === application || path.startsWith(`${application}/`);
      if (!isOwn || !byDeployKey.test(`${method} ${path.slice(application.length)}`))
        throw beyondKey(method, path);
    } else if (method !== 'GET' && method !== 'HEAD' && !free.test(path)) {
      const sender = access === 'local' ? undefined : certifiedNode(c.env);
      // Every node may leave the cluster, as `muster uninstall` does.
      const leaves = method === 'DELETE' && path === `/v1/nodes/${sender ?? handle.view()?.self ?? ''}`;
      // A client without a certificate gets this far only with a path that changes nothing.
      if (!leaves && (access === 'local' || sender !== undefined)) await handle.requireOperator(sender);
    }
    await next();
  };
}

function beyondKey(method: string, path: string): MusterError {
  return new MusterError('not-allowed', {
    what: `a deploy key does not allow ${method} ${path}`,
    why: 'it can only deploy its own application, show its releases and logs, and roll it back',
    next: 'ask an operator of the cluster',
  });
}
