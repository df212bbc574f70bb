import { ensureFiles, ensurePackages, ensureService } from '../model/ensure.ts';
import type { Details } from '../model/facts.ts';
import { listen } from '../model/listen.ts';
import { collectedLogs, logNodesOf, logsMark } from '../model/logs.ts';
import { nodeHostname } from '../model/node.ts';
import type { Answer, Observed } from '../model/observed.ts';
import { paths } from '../model/paths.ts';
import type { ServiceSpec } from '../model/service.ts';
import type { FileSpec, Step } from '../model/step.ts';
import { lines, ownedBy } from '../model/text.ts';
import { type NodeView, selfOf, type View } from '../model/view.ts';
import { hasSystemd } from './standing.ts';

const configPath = '/etc/muster/logs.conf';
/** The lines that wait for a log node, and how far each source was read. */
const queueFolder = `${paths.log}/queue`;

/** An rsyslog of muster's own. It does not read or change the configuration of the machine's rsyslog. */
export const logForwarder: ServiceSpec = {
  unit: 'muster-logs.service',
  label: 'the forwarding of logs',
  foreground: ['/usr/sbin/rsyslogd', '-n', '-iNONE', '-f', configPath],
  stopSignal: 'SIGTERM',
  independent: true,
};

const packaged: ServiceSpec = {
  unit: 'rsyslog.service',
  label: 'rsyslog.service',
  foreground: ['/bin/true'],
  stopSignal: 'SIGTERM',
};

const unitPath = `/etc/systemd/system/${logForwarder.unit}`;
const packages = ['rsyslog', 'rsyslog-relp'];

/** apt would remove these to install rsyslog. */
const otherDaemons = ['syslog-ng-core', 'busybox-syslogd', 'inetutils-syslogd'];

/** What the agent observes for the forwarding. */
export const forwardingWants = {
  packages: [...packages, ...otherDaemons],
  files: [configPath, unitPath, paths.certificate, paths.authority],
  services: [logForwarder, packaged],
  questions: { queued: { kind: 'directory', path: queueFolder } },
} as const;

function forwards(view: View, observed: Observed): boolean {
  const hasOther = otherDaemons.some((name) => observed.packages[name] !== undefined);
  return hasSystemd(view) && selfOf(view).record.witness !== true && !hasOther;
}

/** Tells the other nodes that this one can be a log node. */
export function forwardingDetails(view: View, observed: Observed): Details {
  return forwards(view, observed) ? { [logsMark.name]: logsMark.value } : {};
}

/** Sends the journal and the log files of this node to the log nodes. The roles get their packages first. */
export function ensureForwarding(view: View, observed: Observed): Step[] {
  if (!forwards(view, observed) || logNodesOf(view).length === 0) return [];
  const { roles, facts } = selfOf(view);
  const install = ensurePackages(observed, packages, 'muster logs');
  const isStarting = roles.some((role) => (facts?.health[role]?.state ?? 'starting') === 'starting');
  if (install.length > 0 && isStarting) return [];
  const common = { mode: 0o644, owner: 'root:root', unit: logForwarder.unit };
  const files: FileSpec[] = [
    { ...common, path: configPath, content: forwardingText(view, observed) },
    { ...common, path: unitPath, content: unitText() },
  ];
  return [
    ...install,
    ...disablePackaged(observed),
    ...ensureFiles(observed, files),
    ...ensureService(observed, logForwarder, files, 'restart'),
  ];
}

/** Disables the service of the package, once. If it runs, the operator has installed it, and it stays. */
function disablePackaged({ services, written }: Observed): Step[] {
  const { installed, enabled, active } = services[packaged.unit] ?? {};
  const isOff = installed === true && enabled === false;
  if (written[configPath] !== undefined || isOff || active === 'active') return [];
  const why = 'its package enabled it, and it would write the journal to the disk a second time';
  return [
    {
      kind: 'service',
      id: 'stray-service-disabled',
      action: 'disable',
      service: packaged,
      fingerprint: '',
      why,
    },
  ];
}

/** The files that services write themselves, and the source that their lines get. Without one, it is the name of the file. */
const logFiles: readonly (readonly [string, string?])[] = [
  ...['access', 'error', 'command', 'mail'].map((kind) => [`/var/log/apache2/site-*-${kind}.log`] as const),
  ['/var/log/apache2/error.log', 'apache2'],
  ['/var/log/nginx/error.log', 'nginx'],
  ['/var/log/glusterfs/shared.log', 'muster-shared'],
];

/** Both sides accept only nodes of the cluster. The firewall refuses removed nodes. */
function tls(peer: string): string[] {
  return [
    `  tls="on" tls.authMode="name" tls.permittedPeer="${peer}" tls.caCert="${paths.authority}"`,
    `  tls.myCert="${paths.certificate}" tls.myPrivKey="${paths.certificateKey}"`,
  ];
}

/** The configuration of rsyslog. RELP repeats each line until the receiver has confirmed it. */
function forwardingText(view: View, { files, answers }: Observed): string {
  const logNodes = logNodesOf(view);
  const others = logNodes.filter(({ record }) => record.id !== view.self);
  const keeps = others.length < logNodes.length;
  return lines(
    ownedBy('node'),
    '# rsyslog reads the certificates only at its start. So this file changes with them.',
    [paths.authority, paths.certificate].map((path) => `# ${path}: ${files[path]?.sha256 ?? 'missing'}`),
    `global(workDirectory="${queueFolder}" umask="0077" maxMessageSize="16k" parser.escapeControlCharacterTab="off")`,
    'main_queue(queue.size="10000" queue.timeoutShutdown="5000")',
    'module(load="omrelp" tls.tlslib="openssl")',
    'module(load="imjournal" StateFile="journal" PersistStateInterval="1000" Fsync="on" Ratelimit.Interval="60" Ratelimit.Burst="1000000")',
    '# With inotify, each request of a visitor would wake rsyslog on three nodes.',
    'module(load="imfile" mode="polling" PollingInterval="1")',
    logFiles.map(
      ([path, source = 'file']) =>
        `input(type="imfile" File="${path}" Tag="${source}" addMetadata="on" reopenOnTruncate="on" persistStateAfterSubmission="on")`,
    ),
    'template(name="made" type="list") {',
    '  property(name="timereported" dateFormat="rfc3339" date.inUTC="on")',
    `  constant(value=" ${selfOf(view).record.name} ")`,
    '  property(name="$.source" securePath="replace")',
    '  constant(value=" ")',
    '  property(name="$.text" controlCharacters="space")',
    '}',
    'template(name="sent" type="string" string="%$.line%")',
    keeps ? keeping(view) : [],
    'if $inputname == "imfile" and $syslogtag == "file" then set $.source = re_extract($!metadata!filename, "([^/]+)[.]log\\$", 0, 1, "file");',
    'else if $inputname == "imfile" then set $.source = $syslogtag;',
    '# Any program can choose its own name in the journal, but not its unit.',
    'else if $!_SYSTEMD_UNIT == "init.scope" and $!UNIT != "" then set $.source = replace($!UNIT, ".service", "");',
    'else if $!_SYSTEMD_UNIT != "" then set $.source = replace($!_SYSTEMD_UNIT, ".service", "");',
    'else if $!_TRANSPORT == "kernel" then set $.source = "kernel";',
    'else set $.source = "other";',
    '# The other nodes test the port of the database in this way, every few seconds.',
    'if $.source == "mariadb" and $msg contains "(This connection closed normally without authentication)" then stop',
    '# A variable has no null bytes. After one, controlCharacters would read the memory of other lines.',
    'set $.text = $msg;',
    'set $.line = exec_template("made");',
    'unset $.text;',
    'unset $!;',
    keeps && 'call keep',
    others.flatMap((node) => sending(node, answers['queued'])),
  );
}

/** The name of a file comes from the line. A sender can choose no other folder: its slashes are replaced. */
function keeping({ nodes }: View): string[] {
  const input = [
    'module(load="imrelp" tls.tlslib="openssl")',
    'ruleset(name="received") {',
    '  set $.line = $rawmsg;',
    '  call keep',
    '}',
    `input(type="imrelp" port="${String(listen.logs)}" ruleset="received" maxDataSize="32k" flowControl="full" KeepAlive="on"`,
    ...tls('*.muster'),
    ')',
  ];
  return [
    `template(name="file" type="string" string="${collectedLogs}/%$.line:1:13:secpath-replace%.%$.line:F,32:2:secpath-replace%.log")`,
    'template(name="kept" type="string" string="%$.line%\\n")',
    'ruleset(name="keep") {',
    '  action(type="omfile" dynaFile="file" template="kept" dynaFileCacheSize="100" closeTimeout="1")',
    '}',
    ...(nodes.length > 1 ? input : []),
  ];
}

/** The queue for one log node has at most this many files of this size. */
const [queueFiles, queueFileMiB] = [64, 16];

/**
 * Lines wait on the disk while a log node is away. If the queue takes no line, rsyslog waits, and reads no log meanwhile. That
 * is right during a flood. But with a full queue the other log node would get nothing either, so lines are dropped then.
 */
function sending({ record }: NodeView, queued: Answer | undefined): string[] {
  const files =
    queued?.ok === true ? queued.text.split('\n').filter((name) => name.startsWith(record.id)) : [];
  return [
    `action(type="omrelp" target="${record.address}" port="${String(listen.logs)}" template="sent" timeout="10" windowSize="256"`,
    ...tls(nodeHostname(record.id)),
    '  action.resumeRetryCount="-1" action.resumeInterval="2" action.reportSuspensionContinuation="off"',
    `  queue.type="LinkedList" queue.size="10000" queue.filename="${record.id}" queue.saveOnShutdown="on" queue.checkpointInterval="1000"`,
    `  queue.maxFileSize="${String(queueFileMiB)}m" queue.maxDiskSpace="${String(queueFiles * queueFileMiB)}m"`,
    `  queue.timeoutEnqueue="${files.length >= queueFiles ? '0' : '2000'}"`,
    ')',
  ];
}

/** It reads the logs of all users and the key of the node, but can write only to its own two folders. */
function unitText(): string {
  return lines(
    ownedBy('node'),
    '[Unit]',
    'Description=muster: forwards the logs of this node, and keeps those of others',
    'Documentation=man:rsyslogd(8)',
    'After=muster-firewall.service',
    '',
    '[Service]',
    '# After a power loss, an empty index would keep the queue in memory for good.',
    `ExecStartPre=-/usr/bin/find ${queueFolder} -name *.qi -empty -delete`,
    `ExecStart=${logForwarder.foreground.join(' ')}`,
    'Restart=always',
    'RestartSec=5s',
    'TimeoutStopSec=15s',
    '# With a full disk rsyslog leaks memory, and after a refused certificate it loops until it is restarted.',
    '# See github.com/rsyslog/rsyslog/issues/1863 and 5423.',
    'MemoryMax=256M',
    'CPUQuota=50%',
    'RuntimeMaxSec=1d',
    'OOMScoreAdjust=300',
    'LogsDirectory=muster/nodes muster/queue',
    'LogsDirectoryMode=0700',
    'ProtectSystem=strict',
    'NoNewPrivileges=yes',
    'CapabilityBoundingSet=CAP_DAC_READ_SEARCH',
    '',
    '[Install]',
    'WantedBy=multi-user.target',
  );
}
