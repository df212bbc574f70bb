import * as z from 'zod';
import { schemaVersion } from '../../../coordinator/protocol/cluster.ts';
import {
  SettingsChange,
  type SettingsReport,
  type SettingsSchemaReport,
} from '../../../coordinator/protocol/settings.ts';
import { bodyOf, isDryRun, jsonBody } from '../body.ts';
import { parse } from '../parse.ts';
import type { App, AppParts } from '../router-parts.ts';
import { decide } from '../run-on-voter.ts';

/** `GET` and `PUT /v1/settings`, `GET /v1/settings/schema` */
export function settingsRoutes(app: App, { handle, settings }: Pick<AppParts, 'handle' | 'settings'>): void {
  app.get('/v1/settings', (c) => c.json(handle.settings()));

  app.get('/v1/settings/schema', (c) => {
    const schema = z.toJSONSchema(settings, { io: 'input', unrepresentable: 'any' });
    return c.json({ schemaVersion, schema } satisfies SettingsSchemaReport);
  });

  app.put('/v1/settings', ...jsonBody, async (c) => {
    const { revision, settings: given, ...canary } = await bodyOf(c, SettingsChange);
    const change = { revision, settings: { ...parse(settings, given, 'settings-invalid') } };
    if (isDryRun(c)) return c.json({ schemaVersion, ...change } satisfies SettingsReport);
    const wish = { ...change, ...canary };
    return decide(c, handle, (decider) => decider.changeSettings(wish), wish);
  });
}
