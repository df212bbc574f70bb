/** The heap of an idle agent grows by a MiB or two in this time. */
export const heapPeriodMs = 120_000;

/**
 * Returns unused heap memory to the system. V8 collects only after a heap has grown by some MiB, and keeps
 * the pages of former peaks for later use. Its last-resort collection, meant for when memory runs out, keeps
 * none. It stops this process for a full collection: 45 to 90 ms for an agent's 30 MiB on one core. Without
 * `--expose-gc` (see `lowMemoryCommand`) it does nothing.
 */
export function giveMemoryBack(): void {
  globalThis.gc?.({ type: 'major', execution: 'sync', flavor: 'last-resort' });
}

/** V8 begins a full collection after about 6 MiB of buffers. */
const collectedBytes = 1024 * 1024;

/**
 * Passes on a long stream, and frees its used buffers with a collection of the young objects, which takes a millisecond.
 * Buffers are outside the heap, so V8 would free them only with full collections. In an agent these took 60 % of the CPU
 * time of a deploy.
 */
export async function* freeingBuffers(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const piece of stream) {
    yield piece;
    bytes += piece.length;
    if (bytes < collectedBytes) continue;
    bytes = 0;
    globalThis.gc?.({ type: 'minor', execution: 'sync' });
  }
}
