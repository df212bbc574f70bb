import type { Decided } from '../../roles/model/decisions.ts';
import { UpdateSettings } from '../../roles/model/updates.ts';
import type { Settings } from '../../roles/registry.ts';

/**
 * The sections that are stored as decisions of their own, because former versions of muster ignore all settings if they
 * find a section that they do not know.
 */
const ownSections: readonly (keyof Settings)[] = ['mail', 'alerts', 'metrics', 'logs'];

/** Keys that former versions of muster stored, and that no longer exist. */
const retiredKeys: Readonly<Record<string, string>> = {
  balancer: 'requestTimeoutSeconds',
  cache: 'fileSeconds',
  web: 'workerMemoryMiB',
};

/** The decisions that contain the settings. */
export function splitSettings({ updates, ...settings }: Settings): {
  readonly settings: Readonly<Record<string, unknown>>;
  readonly updates: UpdateSettings;
  readonly sections: Readonly<Record<string, unknown>>;
} {
  const isOwn = ([name]: [string, unknown]): boolean => ownSections.some((own) => own === name);
  const all = Object.entries(settings);
  return {
    settings: Object.fromEntries(all.filter((section) => !isOwn(section))),
    updates,
    sections: Object.fromEntries(all.filter(isOwn)),
  };
}

/** The settings that these decisions contain. Retired keys and sections of later versions are left out. */
export function joinSettings({
  settings,
  sections,
  updates,
}: Pick<Decided, 'settings' | 'sections' | 'updates'>): Readonly<Record<string, unknown>> {
  const own = ownSections.flatMap((name) => (name in sections ? [[name, sections[name]] as const] : []));
  // A former version of muster did not store `updates`.
  return {
    ...withoutRetired(settings),
    ...Object.fromEntries(own),
    updates: updates ?? UpdateSettings.parse({}),
  };
}

/** The sections of settings that may come from a former version of muster, without the keys that no longer exist. */
export function withoutRetired(settings: unknown): Readonly<Record<string, unknown>> {
  const sections = Object.entries(settings ?? {}).map(([name, section]: [string, unknown]) => {
    if (typeof section !== 'object' || section === null || !(name in retiredKeys))
      return [name, section] as const;
    const keys = Object.entries(section).filter(([key]) => key !== retiredKeys[name]);
    return [name, Object.fromEntries(keys)] as const;
  });
  return Object.fromEntries(sections);
}
