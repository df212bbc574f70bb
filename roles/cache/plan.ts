import { ensureFiles, ensurePackages, ensureService } from '../model/ensure.ts';
import type { Observed } from '../model/observed.ts';
import type { Step } from '../model/step.ts';
import type { RoleInput } from '../role.ts';
import { filesOf, poolOf } from './files.ts';
import { packages } from './observed.ts';
import { formerPages, nginx } from './service.ts';
import { ensureStores, storeFiles } from './session-stores.ts';
import type { CacheSettings } from './settings.ts';

/** memcached is restarted only when this is necessary: a restart deletes all that it holds. */
export function plan({ view, settings, observed }: RoleInput<CacheSettings>): Step[] {
  const files = filesOf(view, settings);
  return [
    ...ensurePackages(observed, packages, 'the cache'),
    ...ensureFiles(observed, files),
    ...ensureService(observed, nginx, files),
    ...removeFormerPages(observed),
    ...ensureService(observed, poolOf(view, settings), files, 'restart'),
    ...ensureFiles(observed, storeFiles(view, settings)),
    ...ensureStores(view, settings, observed),
  ];
}

function removeFormerPages({ answers }: Observed): Step[] {
  const { folder, name } = formerPages;
  const found = answers['state'];
  if (found?.ok !== true || !found.text.split('\n').includes(name)) return [];
  return [
    {
      kind: 'remove',
      id: 'former-pages-removed',
      path: `${folder}/${name}`,
      why: 'nginx has another user now',
    },
  ];
}
