import { text } from 'node:stream/consumers';

/**
 * Turns the output of the demo into the recording that the README shows:
 * `npm run -s lab -- demo --seed 1 | node scripts/record-demo.ts >docs/images/demo.svg`
 */

/** The recording is this many times faster than the run, and skips the rest of a longer wait. */
const speed = 10;
const longestWaitSeconds = 2;
const shortestWaitSeconds = 0.3;

const linePixels = 20;
const marginPixels = 16;
/** The width of a character of the usual monospace fonts at 13 px. */
const characterPixels = 7.9;

const escaped = (line: string): string => line.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

const classOf = (line: string): string =>
  /loses power|are wiped/.test(line) ? 'fault' : /is back|acknowledged:|found:/.test(line) ? 'good' : 'plain';

const printed = (await text(process.stdin)).split('\n').filter((line) => /^ *[\d.]+ s {2}/.test(line));
if (!printed.some((line) => line.includes('found:'))) throw new Error('the input is not a complete demo');

let [shownSeconds, lastSeconds] = [0, 0];
const rows = ['$ npm run lab -- demo', ...printed].map((line, index) => {
  const seconds = index === 0 ? 0 : Number.parseFloat(line);
  shownSeconds += Math.min(
    longestWaitSeconds,
    Math.max(shortestWaitSeconds, (seconds - lastSeconds) / speed),
  );
  lastSeconds = seconds;
  const place = `x="${marginPixels}" y="${marginPixels + (index + 0.75) * linePixels}"`;
  return `<text ${place} class="${classOf(line)}" style="animation-delay:${shownSeconds.toFixed(1)}s">${escaped(line)}</text>`;
});
const width = Math.ceil(Math.max(...printed.map((line) => line.length)) * characterPixels) + 2 * marginPixels;
const height = rows.length * linePixels + 2 * marginPixels;

// Lines that have not appeared yet are faint, so a reader can look ahead.
process.stdout.write(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}">
<style>
text { font: 13px ui-monospace, Menlo, Consolas, monospace; white-space: pre; fill: #d6dae0; animation: appear 0.2s backwards }
.fault { fill: #ff9b8f }
.good { fill: #8fdca4 }
@keyframes appear { from { opacity: 0.2 } }
@media (prefers-reduced-motion) { text { animation: none } }
</style>
<rect width="100%" height="100%" rx="8" fill="#16191d"/>
${rows.join('\n')}
</svg>
`);
