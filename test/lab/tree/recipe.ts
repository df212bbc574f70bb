import { createHash } from 'node:crypto';

/** Increase this when trees are built differently, but from the same packages. */
const RECIPE_VERSION = 3;

/** The packages of a small Debian server, in addition to the required and important ones. No curl, python or sudo. */
export const BARE_PACKAGES = [
  'systemd',
  'systemd-sysv',
  'libpam-systemd',
  'dbus',
  'ca-certificates',
  'wget',
  'iproute2',
  'procps',
  'less',
  'bash-completion',
  'bzip2',
  'xz-utils',
  'lsof',
] as const;

/** For machines with curl. */
export const CURL_PACKAGES = ['curl'] as const;

/** The packages of all roles, and tools for inspection. */
export const ROLE_PACKAGES = [
  'haproxy',
  'keepalived',
  'nginx',
  'libnginx-mod-http-cache-purge',
  'libnginx-mod-http-brotli-filter',
  'memcached',
  'apache2',
  'php-fpm',
  'php-memcached',
  'php-mysql',
  'php-apcu',
  'php-curl',
  'php-gd',
  'php-intl',
  'php-mbstring',
  'php-xml',
  'php-zip',
  'mariadb-server',
  'mariadb-backup',
  'restic',
  'glusterfs-server',
  'rsyslog',
  'rsyslog-relp',
  'glusterfs-client',
  'nfs-common',
  'nfs-kernel-server',
  'attr',
  'pebble',
  'xfsprogs',
  'etcd-server',
  'nftables',
  'curl',
  'socat',
  'tcpdump',
  'iputils-ping',
  'iputils-arping',
  'strace',
] as const;

/** For machines with their own kernel: the kernel and SSH. */
export const KERNEL_PACKAGES = [
  'linux-image-cloud-amd64',
  'initramfs-tools',
  'zstd',
  'openssh-server',
] as const;

/** The initrd has only the drivers for the disk of an emulated machine, because it is unpacked at each boot. */
export const KERNEL_FILES = {
  'usr/share/initramfs-tools/conf.d/lab': 'MODULES=list\n',
  'usr/share/initramfs-tools/modules.d/lab': 'virtio_pci\nvirtio_blk\n',
} as const;

/** The name of a tree. It changes with everything that the tree is built from. */
export const keyOf = (kind: string, ingredients: unknown): string => {
  const text = JSON.stringify([RECIPE_VERSION, ingredients]);
  return `${kind}-${createHash('sha256').update(text).digest('hex').slice(0, 12)}`;
};
