# Sourced by package.sh: adds Debian's own files to $tree, and packs it as $package.
place 644 packaging/debian/overrides usr/share/lintian/overrides/haactors
sed 's#/usr/local/bin/#/usr/bin/#' packaging/needrestart >"$work/hook"
place 755 "$work/hook" etc/needrestart/restart.d/haactors.service
printf 'haactors (%s) stable; urgency=medium\n\n  * See CHANGELOG.md.\n\n -- %s  %s\n' \
    "$version" "$maintainer" "$(date -uR -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$tree/usr/share/doc/haactors/changelog.gz"

mkdir "$tree/DEBIAN"
sed -e "s/@VERSION@/$version/" -e "s/@MAINTAINER@/$maintainer/" -e "s/@ARCHITECTURE@/$architecture/" -e "s/@SIZE@/$(du -sk "$tree" | cut -f1)/" packaging/debian/control >"$tree/DEBIAN/control"
(cd "$tree" && find etc -type f | sed 's#^#/#') >"$tree/DEBIAN/conffiles"
(cd "$tree" && find . -path ./DEBIAN -prune -o -type f -printf '%P\0' | LC_ALL=C sort -z | xargs -0 md5sum) >"$tree/DEBIAN/md5sums"
for script in preinst postinst prerm postrm; do
    sh packaging/expand.sh "packaging/debian/$script" "$version" "/usr/$programs" >"$tree/DEBIAN/$script"
    chmod 755 "$tree/DEBIAN/$script"
done
# Set the compression explicitly: Debian 12 may not read the default of other distributions.
patiently "packing" "$log" dpkg-deb --root-owner-group -Z"${DPKG_DEB_COMPRESSOR_TYPE:-xz}" --build "$tree" "$package" || { cat "$log" >&2; die "dpkg-deb failed"; }
