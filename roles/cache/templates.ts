import { againHeader, fileHeader, staticHeader, versionHeader } from '../model/cacheable.ts';
import { listen } from '../model/listen.ts';
import { slowBalancerSeconds } from '../model/slow-clients.ts';
import { cacheTestPagePath, testPage, testPageLine } from '../model/test-page.ts';
import { lines, ownedBy } from '../model/text.ts';
import { healthPath } from '../model/well-known.ts';
import { cacheUser, errorLog, nginxPidFile, pagesDirectory, poolArguments } from './service.ts';
import { storingRules } from './storing-rules.ts';

export interface NginxInput {
  readonly address: string;
  readonly workers: number;
  readonly connections: number;
  readonly keysMiB: number;
  readonly pagesMiB: number;
  readonly freeMiB: number;
  readonly staticHost: boolean;
  /** How long a balancer waits for a web server that sends nothing. */
  readonly serverTimeoutSeconds: number;
  /** The addresses of the balancers to which nginx keeps connections open. */
  readonly balancers: readonly string[];
}

/** How long a static file is used if the web server sets no time. Then nginx asks whether it has changed. */
const fileSeconds = 10;

/** A page that nobody requests for a week is deleted, fresh or not. */
const unusedDays = 7;

/**
 * A request for a page that is already being fetched waits for it. After this time it fetches the page too. If the
 * page turns out not to be storable, nginx releases the waiting requests one by one, one each half second. This limit
 * keeps that wait short.
 */
const coalesceSeconds = 2;

/**
 * Larger files are not stored: one of them would displace thousands of others. Their sizes have ten digits or more.
 */
const largestDigits = 9;

/**
 * nginx keeps requested pages open, so that it does not search the folders each time. A replaced page is another
 * file, which nginx recognises by its number. The disk space of a deleted page is free only after this time. A node
 * that allows few connections allows few open files too.
 */
const mostOpenPages = 1_000;
const openSeconds = 10;

/** For files under the host name for static files. */
const staticDays = 7;
const browserSeconds = 3_600;

/**
 * The balancer ends requests that take too long, so nginx waits this much longer. A balancer without power ends nothing,
 * and nginx serves the old page for as long as it waits for the new one.
 */
const readMarginSeconds = 10;

/**
 * The size of HAProxy's buffer (tune.bufsize). HAProxy refuses longer headers, with or without a cache. nginx writes
 * the key in front of the headers of an answer, and the key contains the URL.
 */
const headersKiB = 16;

/** The complete text of nginx.conf. Debian's includes of modules and sites are not used. */
export function nginxConfig(input: NginxInput): string {
  return lines(
    ownedBy('cache'),
    `user ${cacheUser};`,
    `worker_processes ${input.workers};`,
    `worker_rlimit_nofile ${input.connections * 2};`,
    `pid ${nginxPidFile};`,
    `error_log ${errorLog} warn;`,
    'pcre_jit on;',
    'events {',
    `  worker_connections ${input.connections};`,
    '}',
    'http {',
    '  access_log off;',
    '  server_tokens off;',
    '  # Most answers are small. Without sendfile, nginx writes them together with their headers in one system call.',
    '  sendfile off;',
    `  open_file_cache max=${Math.min(mostOpenPages, Math.floor(input.connections / 4))} inactive=${openSeconds}s;`,
    '  open_file_cache_min_uses 2;',
    '  default_type application/octet-stream;',
    '  # Longer than a balancer keeps an idle connection. So the balancer never uses a connection that is closing.',
    '  keepalive_timeout 75s;',
    '  keepalive_requests 1000000;',
    `  large_client_header_buffers 4 ${headersKiB}k;`,
    '  # A balancer takes nothing for minutes while it sends to a client with a slow line.',
    `  send_timeout ${slowBalancerSeconds}s;`,
    '  # Ends the update of a page if its balancer has failed.',
    `  proxy_read_timeout ${input.serverTimeoutSeconds + readMarginSeconds}s;`,
    '  # Balancers send no uploads to caches.',
    '  client_max_body_size 1m;',
    '',
    ...origins(input.balancers),
    '',
    storingRules(),
    ...(input.staticHost ? staticCacheControl : []),
    '  map $upstream_http_content_length $large {',
    '    default 0;',
    `    "~^\\d{${largestDigits + 1},}$" 1;`,
    '  }',
    '',
    // nginx refuses a reload that gives another folder to the same zone.
    `  proxy_cache_path ${pagesDirectory} levels=1:2 keys_zone=stored:${input.keysMiB}m max_size=${input.pagesMiB}m`,
    `    min_free=${input.freeMiB}m inactive=${unusedDays}d use_temp_path=off;`,
    '',
    '  server {',
    `    listen ${input.address}:${listen.cache} default_server backlog=4096;`,
    ...(input.staticHost ? ['    error_page 418 = @static;'] : []),
    `    location = ${healthPath} {`,
    '      default_type text/plain;',
    '      return 200 "ok\\n";',
    '    }',
    ...testPageLocation,
    '    location / {',
    ...(input.staticHost ? [`      if (${variable(staticHeader)}) { return 418; }`] : []),
    ...fetching,
    `      proxy_cache_valid 200 ${fileSeconds}s;`,
    `      proxy_no_cache $pass $large ${body};`,
    '    }',
    ...(input.staticHost ? staticLocation : []),
    '  }',
    '}',
  );
}

/** The parts of the test page, because nginx accepts at most 4 KiB between quotes. */
const linesPerPart = 16;
const testPageParts = testPage.length / testPageLine.length / linesPerPart;

const testPageLocation = [
  `    location = ${cacheTestPagePath} {`,
  '      default_type text/plain;',
  `      set $line "${testPageLine.replace('\n', '\\n')}";`,
  `      set $part "${'$line'.repeat(linesPerPart)}";`,
  `      return 200 "${'$part'.repeat(testPageParts)}";`,
  '    }',
];

/**
 * A cache fetches what it has not stored from the balancer that asks it. That balancer knows which web servers are
 * healthy, and repeats failed requests. So a cache has no roster of its own.
 */
function origins(balancers: readonly string[]): string[] {
  const name = (address: string): string => `balancer_${address.replaceAll('.', '_')}`;
  return [
    ...balancers.flatMap((address) => [
      `  upstream ${name(address)} {`,
      `    server ${address}:${listen.origin} max_fails=0;`,
      '    keepalive 64;',
      '    # Shorter than the balancer keeps an idle connection.',
      '    keepalive_timeout 10s;',
      '  }',
    ]),
    '  map $remote_addr $origin {',
    `    default $remote_addr:${listen.origin};`,
    ...balancers.map((address) => `    ${address} ${name(address)};`),
    '  }',
  ];
}

/** The nginx variable for a header like `X-Some-Header`. */
function variable(header: string): string {
  return `$http_${header.toLowerCase().replaceAll('-', '_')}`;
}

/** What browsers are told about a static file if the web server sends no Cache-Control. */
const staticCacheControl = [
  '  map $upstream_http_cache_control $static_cache_control {',
  '    default "";',
  `    "" "public, max-age=${browserSeconds}";`,
  '  }',
];

/**
 * Set for a GET with a body. An application may read the body, and the key does not contain it. So the answer belongs
 * to one visitor.
 */
const body = '$http_content_length $http_transfer_encoding';

/**
 * The key contains the host as the application gets it. `$host` is not always the same. A visitor waits for the update of an
 * old page: with `proxy_cache_background_update`, a page that was deleted would be served for ever.
 */
const fetching = [
  '      proxy_pass http://$origin;',
  '      proxy_http_version 1.1;',
  '      proxy_set_header Connection "";',
  '      proxy_set_header Host $http_host;',
  `      proxy_buffer_size ${headersKiB * 2}k;`,
  `      proxy_buffers 8 ${headersKiB}k;`,
  `      proxy_busy_buffers_size ${headersKiB * 2}k;`,
  '      proxy_connect_timeout 500ms;',
  '      proxy_cache stored;',
  `      proxy_cache_key "$http_x_forwarded_proto $http_host $request_uri ${variable(versionHeader)} $http_accept_encoding ${variable(staticHeader)}";`,
  `      proxy_cache_bypass ${variable(againHeader)} ${body};`,
  '      proxy_cache_lock on;',
  `      proxy_cache_lock_timeout ${coalesceSeconds}s;`,
  '      proxy_cache_revalidate on;',
  '      proxy_cache_use_stale error timeout updating http_500 http_502 http_503 http_504;',
  '      # Web servers use these headers to control an nginx in front of them. They have no effect here.',
  '      proxy_ignore_headers X-Accel-Expires X-Accel-Redirect X-Accel-Limit-Rate X-Accel-Buffering X-Accel-Charset;',
  `      proxy_hide_header ${fileHeader};`,
  '      add_header X-Cache $x_cache always;',
];

const staticLocation = [
  '    # All files under the host name for static files. Their headers about cookies and caches are ignored.',
  '    location @static {',
  ...fetching.filter((line) => !line.includes('proxy_ignore_headers')),
  '      proxy_ignore_headers X-Accel-Expires X-Accel-Redirect X-Accel-Limit-Rate X-Accel-Buffering X-Accel-Charset Set-Cookie Cache-Control Expires Vary;',
  `      proxy_cache_valid 200 ${staticDays}d;`,
  '      proxy_cache_valid 404 10s;',
  '      proxy_hide_header Set-Cookie;',
  `      proxy_no_cache $large ${body};`,
  '      # Browsers use fonts and scripts from another host name only with this header.',
  '      add_header Access-Control-Allow-Origin * always;',
  '      add_header Cache-Control $static_cache_control;',
  '    }',
];

/** The arguments of memcached in the form that Debian's start script reads. */
export function poolConfig(address: string, mib: number): string {
  const words = poolArguments(address, mib);
  const pairs = words.flatMap((word, index) =>
    index % 2 === 0 ? [`${word} ${words[index + 1] ?? ''}`] : [],
  );
  return lines(ownedBy('cache'), pairs);
}
