#!/bin/sh
# renumber-rpm.sh REPOSITORY PACKAGE VERSION FOLDER: puts the same RPM into a folder as another version, with one more file.
set -eu
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
rpm2archive -n - <"$2" | tar -x -C "$tree"
touch "$tree/usr/libexec/haactors/files/obsolete"
HA_RPM_PAYLOAD=w0.ufdio sh "$1/packaging/rpm/pack.sh" "$tree" "$3" "$(uname -m)" "$4"
