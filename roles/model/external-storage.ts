import * as z from 'zod';
import { fingerprint } from './fingerprint.ts';
import type { View } from './view.ts';

/** A file system that muster does not manage, in the terms of mount(8). */
export const ExternalMount = z.strictObject({
  type: z.string().regex(/^[a-z0-9.]+$/, 'must be a file system such as nfs4 or ceph'),
  source: z.string().regex(/^(?!-)[^\s\p{Cc}]+$/u, 'must be one word such as nas.example:/files'),
  options: z
    .string()
    .regex(/^[^\s\p{Cc}]+$/u, 'must be one word such as rw,noatime')
    .default('rw'),
  /** Absent until a move sets it, because former versions of muster refuse this key. */
  moving: z
    .literal(true)
    .exactOptional()
    .describe('Set by muster storage move: the files were copied, and their former place is still needed.'),
});
export type ExternalMount = z.infer<typeof ExternalMount>;

/** The setting `storage.next`: the file system to which a run of `muster storage move` copies the files. */
export const NextMount = ExternalMount.omit({ moving: true }).extend({ run: z.uuid() });
export type NextMount = z.infer<typeof NextMount>;

/** Undefined if no run copies the files. */
export function nextOf({ settings }: Pick<View, 'settings'>): NextMount | undefined {
  return z.object({ next: NextMount }).safeParse(settings['storage']).data?.next;
}

/** The setting `storage.external`. Undefined if it is not set. */
export function externalOf({ settings }: Pick<View, 'settings'>): ExternalMount | undefined {
  return z.object({ external: ExternalMount }).safeParse(settings['storage']).data?.external;
}

/** Identifies a file system. New options do not make it another one. */
export function externalId({ type, source }: ExternalMount): string {
  return fingerprint([type, source]);
}

/** Reported in `facts.details.node` by a node that can take part in `muster storage move`. */
export const storageMoveMark = { name: 'storage-move', value: 'known' } as const;

/** The risks that `muster status` reports during a move: one for each of its two parts, and one for a web node that is late. */
export const moveRisks = {
  copying: 'files-copying',
  switching: 'files-moving',
  late: 'files-not-mounted',
} as const;
