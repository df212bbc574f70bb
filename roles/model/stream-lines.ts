/** Regular expressions and `readline` end a line at these too. Visitors could forge lines of a log with them. */
const otherLineEnds = /[\r\u2028\u2029]/g;

/** Yields the complete lines of each piece of a stream. Only `\n` ends a line; other line ends become spaces. */
export async function* wholeLines(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<readonly string[]> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const piece of pieces) {
    const parts = (rest + decoder.decode(piece, { stream: true }).replaceAll(otherLineEnds, ' ')).split('\n');
    rest = parts.pop() ?? '';
    yield parts;
  }
}

/** The same lines, one at a time. */
export async function* eachLine(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  for await (const lines of wholeLines(pieces)) yield* lines;
}
