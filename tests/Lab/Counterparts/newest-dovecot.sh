#!/usr/bin/env bash
# newest-dovecot.sh FOLDER: unpacks Debian 13's Dovecot 2.4 and its libraries into FOLDER, for use with chroot.
# Installs nothing, and does nothing if it is there.
set -euo pipefail
. "$(dirname "$0")/../Platforms/debian.sh"
folder=$(realpath -m "${1:?which folder?}")
[ ! -x "$folder/usr/sbin/dovecot" ] || exit 0
work=$(mktemp -d "$folder.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
use_suite trixie "$(dpkg --print-architecture)"
mkdir -p archives/partial tree/{usr/lib,usr/lib64,dev,proc,run,tmp}
ln -s usr/lib usr/lib64 tree
apt-get "${apt_options[@]}" -qq -y install --download-only --no-install-recommends dovecot-imapd dovecot-pop3d
for package in archives/*.deb; do dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C tree; done
touch tree/etc/passwd tree/etc/group
rm -rf "$folder"
mv tree "$folder"
