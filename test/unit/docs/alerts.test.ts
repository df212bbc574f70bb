import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { alertRules } from '../../../agent/alerts/choose.ts';
import { root } from '../../support/source-tree.ts';

it('docs/alerts.md has each alert with its time', () => {
  const page = readFileSync(join(root, 'docs/alerts.md'), 'utf8');
  const rows = [...page.matchAll(/\| (\d+) (s|min) \|.*\| `([a-z-]+)` \|$/gm)];
  const documented = rows.map(([, count, unit, code]) => [code, Number(count) * (unit === 's' ? 1 : 60)]);
  const sent = Object.entries(alertRules).map(([code, { afterSeconds }]) => [code, afterSeconds]);
  expect(Object.fromEntries(documented)).toEqual(Object.fromEntries(sent));
});
