#!/bin/sh
# former-rpm.sh REPOSITORY PACKAGE VERSION FOLDER COMMIT: packs the programs of an RPM below /usr/lib, with the scripts of that commit.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$1" archive "$5" packaging | tar -x -C "$work"
mkdir "$work/tree"
rpm2archive -n - <"$2" | tar -x -C "$work/tree"
mv "$work/tree/usr/libexec/haactors" "$work/tree/usr/lib/"
ln -sf ../lib/haactors/current/haactors ../lib/haactors/current/pbm "$work/tree/usr/bin/"
HA_RPM_PAYLOAD=w0.ufdio sh "$work/packaging/rpm/pack.sh" "$work/tree" "$3" "$(uname -m)" "$4"
