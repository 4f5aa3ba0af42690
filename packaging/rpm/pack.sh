#!/bin/sh
# pack.sh TREE NUMBER+REVISION MACHINE FOLDER: packs the files of TREE as an RPM in FOLDER. Both paths are absolute.
set -eu
tree=$1 version=$2 machine=$3 folder=$4
here=$(dirname "$0")
top=$(mktemp -d)
trap 'rm -rf "$top"' EXIT
sh "$here/../expand.sh" "$here/haactors.spec" "$version" /usr/libexec/haactors >"$top/haactors.spec"
rpmbuild -bb --target "$machine-linux" --dbpath "$top/db" --define "_topdir $top" --define "tree $tree" \
    --define "number ${version%+*}" --define "revision ${version#*+}" --define "_binary_payload ${HA_RPM_PAYLOAD:-w6.xzdio}" \
    "$top/haactors.spec"
mv "$top/RPMS/$machine"/*.rpm "$folder"
