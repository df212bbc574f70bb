const sourcesOf = new WeakMap<AbortSignal, readonly AbortSignal[]>();

/**
 * A signal that aborts with the first of `sources`. Use it in place of `AbortSignal.any`, which can lose an abort in
 * Node.js 24.21: a signal without listeners looks at its sources only when it is read, and they may have been collected as
 * garbage by then. Here the sources live as long as the result.
 */
export function anySignal(sources: readonly AbortSignal[]): AbortSignal {
  const signal = AbortSignal.any([...sources]);
  sourcesOf.set(signal, sources);
  return signal;
}
