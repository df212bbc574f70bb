import type { LogsQuery } from '../../coordinator/protocol/logs.ts';
import type { RoleName } from '../../roles/model/node.ts';
import { redisPrefix } from '../../roles/model/redis.ts';
import { storePrefix } from '../../roles/model/session-stores.ts';
import { roles } from '../../roles/registry.ts';
import { workerPrefix } from '../../roles/web/http-workers.ts';

/** Matches the name of any application. */
const anyName = '[^ ]+';

/** The sources of an application, by the role that runs them. */
function sourcesOf(name: string): Partial<Record<RoleName, readonly string[]>> {
  return {
    web: [
      `site-${name}-(access|error|command|mail)`,
      `muster-php-${name}`,
      `${workerPrefix}${name}[.][^ ]+`,
      `${redisPrefix}${name}`,
    ],
    cache: [`${storePrefix}${name}`],
  };
}

function sourcesOfRole(role: RoleName): readonly string[] {
  const units = roles.find(({ name }) => name === role)?.units ?? [];
  const others = role === 'node' ? ['muster', 'kernel'] : (sourcesOf(anyName)[role] ?? []);
  return [...units.map((unit) => escaped(unit.replace(/\.service$/, ''))), ...others];
}

/** The regular expression for the lines that a query asks for. It means the same to `grep -E` and to JavaScript. */
export function logPattern({
  node,
  role,
  app,
  grep,
}: Pick<LogsQuery, 'node' | 'role' | 'app' | 'grep'>): string {
  const ofRole = role === undefined ? [anyName] : sourcesOfRole(role);
  const sources = app === undefined ? ofRole : Object.values(sourcesOf(app)).flat();
  return `^[^ ]+ ${node ?? anyName} (${sources.join('|')}) ${grep === undefined ? '' : `.*${escaped(grep)}`}`;
}

function escaped(text: string): string {
  return text.replaceAll(/[.*+?^$(){|[\\]/g, String.raw`\$&`);
}
