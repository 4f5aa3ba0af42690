#!/bin/sh
# renumber.sh PACKAGE VERSION FOLDER [PROGRAM]: writes the package with another version to FOLDER/haactors_VERSION.deb. PROGRAM is the
# self-contained haactors of another release, which then replaces the package's programs.
set -eu
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
dpkg-deb --raw-extract "$1" "$tree"
sed -i "s/^Version: .*/Version: $2/" "$tree/DEBIAN/control"
sed -i "s/^version=.*/version=$2/" "$tree/DEBIAN/postinst"
if [ -n "${4:-}" ]; then
    files=$tree/usr/lib/haactors/files
    rm -r "$files" "$tree/DEBIAN/md5sums"
    cp -r "$(dirname "$(realpath "$4")")" "$files"
    # The pbm of a checkout needs the SDK, and haactors has the same commands.
    printf '#!/bin/sh\nexec haactors "$@"\n' >"$files/pbm"
    chmod 755 "$files/pbm" "$files/haactors"
fi
dpkg-deb --root-owner-group -Znone --build "$tree" "$3/haactors_$2.deb"
