import { clientVariables, readSnippet } from '../model/apache-snippet.ts';
import type { Release } from '../model/application.ts';
import { releasePath } from '../model/application-paths.ts';
import { stoppedHeader } from '../model/closed-hosts.ts';
import { httpWorkersOf } from '../model/http-workers.ts';
import { visitedHeader } from '../model/inner-hosts.ts';
import { isWithin } from '../model/link-targets.ts';
import { listen } from '../model/listen.ts';
import { paths } from '../model/paths.ts';
import { lines, ownedBy } from '../model/text.ts';
import { visitsLog } from '../model/visits.ts';
import { releaseWordPath } from '../model/well-known.ts';
import { programEndings, programNames, readHtaccess } from './htaccess.ts';
import { poolName, poolSocket } from './pools.ts';
import { privateFolders } from './private-folders.ts';
import { siteLog } from './service.ts';
import type { Site } from './sites.ts';

/** For an application without a page for maintenance. */
export const stoppedPagePath = `${paths.applications}/words/stopped`;

/** `programNames`, and files that only programs read. */
const notAssets = `(?i)\\.(${programEndings}|inc|yml|lock)$`;

/** Names of programs that PHP does not run here. Visitors must not get their code. */
const otherPrograms = `(?i:\\.(${programEndings}))(?<!\\.php|\\.phtml)$`;

const hidden = 'm#/\\.(?!well-known/)#';

/** Denies files and folders whose name begins with a dot. An application may have such names in its own URLs. */
const hiddenFiles = [
  `  <If "%{REQUEST_URI} =~ ${hidden} && %{REQUEST_FILENAME} =~ ${hidden} && -e %{REQUEST_FILENAME}">`,
  '    Require all denied',
  '  </If>',
];

/** One virtual host for each application. A release that is being checked has another one, on loopback only. */
export function sitesText(sites: readonly Site[]): string {
  return lines(
    ownedBy('web'),
    '# One virtual host for each application.',
    '# Requests of muster are not logged.',
    `SetEnvIf Request_URI "^${releaseWordPath.replace('.', '\\.')}$" muster`,
    `<Directory ${paths.applications}/words>`,
    '  Require all granted',
    '  ForceType text/plain',
    '  Header set Cache-Control no-store',
    '</Directory>',
    ...sites.flatMap((site) => [site, ...(site.others === undefined ? [] : [site.others])]).map(hosts),
  );
}

function hosts(site: Site): string[] {
  const { current, next } = site;
  const others = (except: Release): Release[] =>
    [site.current, site.former, site.next].filter(
      (one) => one !== undefined && one.id !== except.id && !answersAll(one) && !answersAll(except),
    ) as Release[];
  return [
    ...(current === undefined
      ? closed(site)
      : open(site, current, `*:${String(listen.web)}`, others(current), comparedLog(site, current))),
    ...(next === undefined ? [] : open(site, next, `127.0.0.1:${String(listen.preview)}`, others(next))),
  ];
}

function names({ application: { domains } }: Site): string[] {
  const [first = '', ...more] = domains;
  return [`  ServerName ${first}`, ...more.map((name) => `  ServerAlias ${name}`)];
}

/**
 * Gives the application the host name that the visitor uses. Otherwise its links would lead nowhere. The health check names
 * no host.
 */
function visited({ visitedAs }: Site): string[] {
  if (visitedAs === undefined) return [];
  return [
    `  RequestHeader setifempty ${visitedHeader} ${visitedAs} early`,
    `  RequestHeader set Host "expr=%{req:${visitedHeader}}" early`,
    `  RequestHeader unset ${visitedHeader} early`,
  ];
}

function logsOf({ application: { name } }: Site): string[] {
  return [
    `  ErrorLog ${siteLog(name, 'error')}`,
    `  CustomLog ${siteLog(name, 'access')} combined env=!muster`,
  ];
}

/** Logs the requests of visitors during a rollout. The health check has another virtual host. */
function comparedLog({ application: { name }, isCompared }: Site, { id }: Release): string[] {
  return isCompared ? visitsLog(siteLog(name, 'rollout'), id).map((line) => `  ${line}`) : [];
}

/**
 * The virtual host of an application without a release to serve. If nothing is deployed, it answers 503. If the
 * current release is not on this machine yet, it answers 502, so that balancers ask another node (see
 * php-unavailable.ts).
 */
function closed(site: Site): string[] {
  const status = site.application.current === undefined ? 503 : 502;
  return [
    `<VirtualHost *:${String(listen.web)}>`,
    ...names(site),
    ...logsOf(site),
    `  ErrorDocument ${status} "${site.application.name} is not available yet."`,
    `  RedirectMatch ${status} ^`,
    '</VirtualHost>',
  ];
}

/**
 * The virtual host of a release. It names the release's own folder and not a link, so that Apache and PHP cannot use
 * files of two releases in one response.
 */
function open(
  site: Site,
  release: Release,
  where: string,
  others: readonly Release[],
  more: readonly string[] = [],
): string[] {
  const root = publicPath(site, release);
  return [
    `<VirtualHost ${where}>`,
    ...names(site),
    ...visited(site),
    `  DocumentRoot ${root}`,
    // An encoded slash is part of a name. By default Apache answers 404 and does not ask the application.
    '  AllowEncodedSlashes NoDecode',
    `  DirectoryIndex ${release.kind === 'php' ? 'index.php ' : ''}index.html`,
    ...logsOf(site),
    ...more,
    `  Alias ${releaseWordPath} ${paths.applications}/words/${release.id}`,
    ...maintenance(root),
    ...notHere(release),
    ...(release.kind === 'php' ? streaming(site, release) : []),
    ...hiddenFiles,
    `  <Directory ${root}>`,
    '    Options FollowSymLinks',
    '    Require all granted',
    ...(release.kind === 'php' ? php(site, release) : []),
    ...htaccessOf(release),
    ...readSnippet(release.manifest.apache).lines.map((line) => `    ${line}`),
    ...notFor(release),
    '  </Directory>',
    ...notRun(site, release),
    ...folders(site, release),
    ...others.flatMap((other) => [...assets(site, other), ...notRun(site, other), ...folders(site, other)]),
    '</VirtualHost>',
  ];
}

/**
 * The answer while the application is stopped: its own page or a sentence. The rules apply before those of the application,
 * which does not run.
 */
function maintenance(root: string): string[] {
  const page = `${root}/maintenance.html`;
  const isStopped = `  RewriteCond %{HTTP:${stoppedHeader}} .`;
  return [
    '  RewriteEngine On',
    isStopped,
    `  RewriteCond ${page} -f`,
    `  RewriteRule ^ ${page} [END]`,
    isStopped,
    `  RewriteRule ^ ${stoppedPagePath} [END]`,
  ];
}

/** Whether a worker answers all requests of a release. */
function answersAll(release: Release): boolean {
  return httpWorkersOf(release).some(({ path }) => path === '/');
}

/**
 * Balancers send the requests for these paths to the HTTP workers. Apache would show the files there, which may be the code
 * of the workers. The answer 502 tells a balancer that it should ask another node.
 */
function notHere(release: Release): string[] {
  return httpWorkersOf(release).map(({ path }) =>
    path === '/'
      ? '  RedirectMatch 502 "^/(?!\\.well-known/muster/)"'
      : `  RedirectMatch 502 "^${path.replaceAll('.', '\\.')}(/|$)"`,
  );
}

function publicPath({ application: { name } }: Site, { id, manifest }: Release): string {
  return manifest.public === '.' ? releasePath(name, id) : `${releasePath(name, id)}/${manifest.public}`;
}

/** The directives of the `.htaccess` file in one folder. The default is the public folder. */
function htaccessOf({ htaccess = [] }: Release, folder = ''): string[] {
  return htaccess
    .filter((one) => one.folder === folder)
    .flatMap(({ text }) => readHtaccess(text).lines.map((line) => `    ${line}`));
}

/** The folders below the public folder that have a `.htaccess` file. */
function folders(site: Site, release: Release): string[] {
  const below = (release.htaccess ?? []).filter(({ folder }) => folder !== '');
  return below.flatMap(({ folder }) => folderSection(site, release, folder));
}

/**
 * One such folder. Its file cannot open what `notRun` closes: of two sections, the one for the deeper folder comes last.
 */
function folderSection(site: Site, release: Release, folder: string): string[] {
  const { id, manifest } = release;
  const path = manifest.public === '.' ? folder : `${manifest.public}/${folder}`;
  return [
    `  <Directory "${pattern(`${releasePath(site.application.name, id)}/${path}`)}">`,
    ...htaccessOf(release, folder),
    ...(isWithin(path, site.writable[id] ?? []) ? denied(programNames) : []),
    '  </Directory>',
  ];
}

/**
 * When PHP pauses, Apache sends what it has, so that an answer can arrive in parts. `retry=0`: Apache connects again at once
 * after PHP was not available.
 */
function streaming({ application: { name } }: Site, release: Release): string[] {
  return [
    `  <Proxy "fcgi://${poolName(name, release)}">`,
    '    ProxySet flushpackets=auto retry=0',
    '  </Proxy>',
  ];
}

function php({ application: { name }, visitedAs }: Site, release: Release): string[] {
  return [
    '    CGIPassAuth On',
    `    ProxyFCGISetEnvIf "true" REQUEST_SCHEME "%{reqenv:${clientVariables.REQUEST_SCHEME}}"`,
    `    ProxyFCGISetEnvIf "true" SERVER_PORT "%{reqenv:${clientVariables.SERVER_PORT}}"`,
    ...(visitedAs === undefined ? [] : ['    ProxyFCGISetEnvIf "true" SERVER_NAME "%{HTTP_HOST}"']),
    '    <FilesMatch "\\.(php|phtml)$">',
    // For a missing file, `FallbackResource` and `ErrorDocument` apply. But the fallback must not replace a missing
    // index.php of a folder, which Apache looks for with a subrequest: the folder may have an index.html.
    `      <If "-f %{REQUEST_FILENAME} || %{IS_SUBREQ} == 'true'">`,
    `        SetHandler "proxy:unix:${poolSocket(name, release)}|fcgi://${poolName(name, release)}"`,
    '      </If>',
    '    </FilesMatch>',
    ...denied(otherPrograms),
  ];
}

/**
 * A visitor who can upload a file must not be able to run it as a program. So PHP files are neither run nor shown in
 * folders where the application writes. Apache follows no link there (`safeMountOptions`).
 */
function notRun({ application: { name }, writable }: Site, { id }: Release): string[] {
  const paths = (writable[id] ?? []).map((path) => `${releasePath(name, id)}/${path}`);
  return [
    ...paths.flatMap((path) => [
      `  <Directory "${pattern(path)}">`,
      ...denied(programNames),
      ...privateFolders(path),
      '  </Directory>',
    ]),
    ...paths.filter((path) => new RegExp(`\\.(${programEndings})$`, 'i').test(path)).flatMap(deniedFile),
  ];
}

/** Denies a link to a single file. For Apache it is not a directory. */
function deniedFile(path: string): string[] {
  const name = path.lastIndexOf('/') + 1;
  return [
    `  <Directory "${pattern(path.slice(0, name))}">`,
    `    <Files "${pattern(path.slice(name))}">`,
    '      Require all denied',
    '    </Files>',
    '  </Directory>',
  ];
}

/**
 * A path as a pattern for Apache. `?` replaces each byte that could have a meaning in Apache's configuration, and
 * matches any byte. Letters and spaces stay, because mod_rewrite does not work in a folder with `?`.
 */
function pattern(path: string): string {
  return path.replaceAll(/[^\w\p{L}\p{M} ./@+-]/gu, (character) => '?'.repeat(Buffer.byteLength(character)));
}

function denied(names: string): string[] {
  return [`    <FilesMatch "${names}">`, '      Require all denied', '    </FilesMatch>'];
}

/** Denies files that are only for muster and for package managers, if the whole application is public. */
function notFor({ manifest }: Release): string[] {
  if (manifest.public !== '.') return [];
  return denied('^(muster\\.app\\.yml|composer\\.(json|lock)|package(-lock)?\\.json)$');
}

/**
 * Serves static files that only another release has, because pages in visitors' browsers still request them. Programs
 * of another release are never run.
 */
function assets(site: Site, other: Release): string[] {
  const root = publicPath(site, other);
  return [
    `  <Directory ${root}>`,
    '    Options FollowSymLinks',
    '    Require all granted',
    ...htaccessOf(other),
    ...denied(notAssets),
    '  </Directory>',
    '  RewriteEngine On',
    '  # These pages never come from another release.',
    '  RewriteCond %{REQUEST_URI} !^/\\.well-known/muster/',
    '  RewriteCond %{DOCUMENT_ROOT}%{REQUEST_URI} !-f',
    `  RewriteCond %{REQUEST_URI} !${notAssets}`,
    `  RewriteCond ${root}%{REQUEST_URI} -f`,
    `  RewriteRule ^ ${root}%{REQUEST_URI} [END]`,
  ];
}
