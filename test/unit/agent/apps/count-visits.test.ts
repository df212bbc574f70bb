import { describe, expect, it } from 'vitest';
import { VisitCounter } from '../../../../agent/apps/count-visits.ts';

const apache = '[Thu Jan 01 12:00:00.000000 2026] [proxy_fcgi:error] [pid 7:tid 8] [client 10.77.0.12:4711]';
const folder = '/var/lib/muster/apps/shop/releases/r2';
const fatal = `error: ${apache} AH01071: Got error 'PHP message: PHP Fatal error:  Uncaught Error: no such class in ${folder}/public/index.php:3\\nStack trace:\\n#0 {main}'`;

describe('the counter of visits', () => {
  it.each([
    { what: 'counts nothing', lines: [], is: { requests: 0, failed: 0, medianMs: 0, example: '' } },
    {
      what: 'counts requests and their median',
      lines: [
        'request: r2 200 1000 - GET /',
        'request: r2 404 3000 - GET /a b',
        'request: r2 200 90000 - GET /c',
      ],
      is: { requests: 3, failed: 0, medianMs: 3, example: '' },
    },
    {
      what: 'counts a visitor with a cookie once',
      lines: ['a1b', '-', 'a1b', '-', '42'].map((visitor) => `request: r2 200 1000 ${visitor} GET /`),
      is: { requests: 5, visitors: 4 },
    },
    {
      what: 'counts errors',
      lines: ['request: r2 200 1000 - GET /', 'request: r2 500 1000 - POST /cart'],
      is: { requests: 2, failed: 1, medianMs: 1, example: 'POST /cart answers 500' },
    },
    {
      what: 'counts a fatal error and its answer once, and keeps the message',
      lines: [fatal, 'request: r2 500 1000 - GET /'],
      is: {
        requests: 1,
        failed: 1,
        medianMs: 1,
        example: 'PHP Fatal error: Uncaught Error: no such class in public/index.php:3',
      },
    },
    {
      what: 'counts nothing that a visitor can cause',
      lines: [
        'request: r2 501 1000 - FOO /',
        `error: ${apache} AH01630: client denied, referer: ${fatal}`,
        `error: ${apache} AH01071: Got error 'PHP message: PHP Notice: x', referer: ${fatal}`,
      ],
      is: { requests: 1, failed: 0 },
    },
    {
      what: 'counts a fatal error after the status was sent',
      lines: [fatal, 'request: r2 200 1000 - GET /'],
      is: { requests: 1, failed: 1 },
    },
    {
      what: 'ignores another release and other messages',
      lines: ['request: r1 500 1000 - GET /', `error: ${apache} AH01630: client denied`],
      is: { requests: 0, failed: 0, example: '' },
    },
  ])('$what', ({ lines, is }) => {
    const counter = new VisitCounter();
    for (const line of lines) counter.add(line);

    expect(counter.visits('r2')).toMatchObject({ release: 'r2', ...is });
  });
});
