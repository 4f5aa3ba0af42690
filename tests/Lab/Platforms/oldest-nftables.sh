#!/usr/bin/env bash
# oldest-nftables.sh FOLDER: unpacks the oldest supported libnftables, 0.9.8 of Debian 11, into FOLDER, for use in LD_LIBRARY_PATH.
# Installs nothing, and does nothing if the library is there.
set -euo pipefail
. "$(dirname "$0")/debian.sh"
folder=$(realpath -m "${1:?which folder?}")
mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock 9
[ ! -e "$folder/libnftables.so.1" ] || exit 0
work=$(mktemp -d "$folder.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
use_suite bullseye "$(dpkg --print-architecture)"
apt-get "${apt_options[@]}" -qq download libnftables1 libnftnl11
for package in *.deb; do dpkg-deb -x "$package" tree; done
rm -rf "$folder"
mv tree/usr/lib/*-linux-gnu "$folder"
