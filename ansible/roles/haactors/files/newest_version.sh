#!/bin/sh
# newest_version.sh URL: prints the newest version in that repository, whose key is on standard input. It leaves apt's state as it is.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# apt downloads as the account _apt.
umask 022
chmod 755 "$work"
mkdir -p "$work/lists/partial"
cat >"$work/key.asc"
echo "deb [signed-by=$work/key.asc] $1 stable main" >"$work/sources.list"
set -- -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work"
apt-get "$@" -qq --error-on=any update >&2
apt-cache "$@" madison haactors | awk 'NR == 1 { print $3 }'
