import { expect, test } from 'vitest';
import { Traffic } from '../../../../../coordinator/cli/logs/traffic.ts';

const access = (path: string, status: number, agent: string, ms: string): string =>
  `10.0.0.1 - - [31/Jan/2026:14:00:00 +0000] "GET ${path} HTTP/1.1" ${status} 512 "-" "${agent}"${ms}`;

function trafficOf(source: string, ...messages: string[]): Traffic {
  const traffic = new Traffic();
  for (const [index, message] of messages.entries())
    traffic.add({ at: String(index), node: 'b1', source, message });
  return traffic;
}

test('requests are counted by page, without numbers and queries', () => {
  const { pages, errors, crawlers } = trafficOf(
    'site-shop-access',
    access('/orders/17?a=\\"', 200, 'Mozilla/5.0 (compatible; Googlebot/2.1)', ' 100'),
    access('/orders/18', 502, 'a \\" 999', ' 300'),
    access('/', 200, 'an older line', ''),
  );
  expect(Object.fromEntries(pages)).toEqual({
    'shop: GET /orders/N': { count: 2, totalMs: 400, first: '0', last: '1' },
    'shop: GET /': { count: 1, totalMs: 0, first: '2', last: '2' },
  });
  expect([...errors.keys()]).toEqual(['shop: GET /orders/N answers 502']);
  expect([...crawlers.keys()]).toEqual(['Googlebot']);
});

test('errors of different clients and releases have one cause', () => {
  const error = (client: string, release: string): string =>
    `[Sat Jan 31 14:00:00.1 2026] [proxy_fcgi:error] [pid 7] [client ${client}] AH01071: Got error 'PHP message: PHP Warning: no $a in /var/lib/muster/apps/shop/releases/${release}/a.php on line 3', referer: http://${client}/`;
  const { errors } = trafficOf('site-shop-error', error('10.0.0.1:5', 'r1'), error('10.0.0.2:6', 'r2'));
  expect(Object.fromEntries(errors)).toEqual({
    'shop: PHP Warning: no $a in a.php on line 3': { count: 2, totalMs: 0, first: '0', last: '1' },
  });
});

test('uploads of different files that fail have one cause', () => {
  const warning = (name: string): string =>
    `move_uploaded_file(uploads/${name}): Failed to open stream: No such file`;
  const { errors } = trafficOf('site-shop-error', warning('1.txt'), warning('2.txt'));
  expect([...errors.keys()]).toEqual([`shop: ${warning('').replace('uploads/', '…')}`]);
});
