import type { LabMachine } from './machine.ts';

const publish = `set -e
suffix=$0; mkdir -p /srv/source; cd /srv/source
apt-get update -qq
for name; do
  rm -rf new "$name"_*.deb
  apt-get download -qq "$name"; mv "$name"_*.deb old.deb
  dpkg-deb -R old.deb new; rm old.deb
  sed -i "s/^Version: .*/&$suffix/" new/DEBIAN/control
  dpkg-deb -Zgzip -b new "$name.deb"
done
rm -r new; : >Packages
for file in *.deb; do
  dpkg-deb -f "$file" >>Packages
  printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' "$file" "$(stat -c %s "$file")" \\
    "$(sha256sum "$file" | cut -d ' ' -f 1)" >>Packages
done
echo 'deb [trusted=yes] file:/srv/source ./' >/etc/apt/sources.list.d/source.list
apt-get update -qq`;

/** Publishes the installed version of these packages with a higher number, in a source that only this machine has. */
export async function publishUpdates(
  machine: LabMachine,
  suffix: string,
  names: readonly string[],
): Promise<void> {
  await machine.exec(['sh', '-c', publish, suffix, ...names]);
}
