# Sourced by ./ha package. Builds a self-contained Debian package and a tar.gz with the same files, or .NET tool packages.
number=$(sed -n 's/.*<Version>\(.*\)<\/Version>.*/\1/p' Directory.Build.props)
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}

if [ "${2:-}" = tool ]; then
    need_sdk
    choose_packages
    folder=$artifacts/package
    mkdir -p "$folder"
    rm -f "$folder"/*.nupkg
    log=$(mktemp)
    for project in src/Host src/Pbm; do
        # NuGet ignores everything after a +, so the commit time becomes a fourth version number.
        patiently "packing $project" "$log" sdk pack "$project" "${build_options[@]}" -p:HaTool=true -p:PackageVersion="$number.$SOURCE_DATE_EPOCH" -o "$folder" \
            || { cat "$log" >&2; die "packing $project failed"; }
    done
    rm -f "$log"
    for made in "$folder"/*.nupkg; do say "made ${made#"$root"/}, $(($(stat -c %s "$made") / 1000000)) MB"; done
    exit
fi

kind=debian
if [ "${2:-}" = image ]; then kind=image; shift; fi
architecture=${2:-$(dpkg --print-architecture 2>/dev/null || uname -m)}
case $architecture in
amd64 | x86_64) architecture=amd64 runtime=linux-x64 ;;
arm64 | aarch64) architecture=arm64 runtime=linux-arm64 ;;
*) die "no package for $architecture: use amd64, arm64 or tool" ;;
esac
if [ $kind = image ]; then
    need_debian "the image" mmdebstrap=mmdebstrap /usr/share/keyrings/debian-archive-keyring.gpg=debian-archive-keyring || exit 1
else
    need_debian "the package" dpkg-deb=dpkg xz=xz-utils || exit 1
fi

# A version that grows with every commit, so that apt sees each one as newer.
revision=$(git log -1 --format=%cd.%h --date=format:%Y%m%d%H%M%S 2>/dev/null) || revision=$(date -u +%Y%m%d%H%M%S)
version=$number+$revision

# The maintainer, from Debian's environment variables.
maintainer="${DEBFULLNAME:-HaActors} <${DEBEMAIL:-haactors@$(hostname -f 2>/dev/null || hostname).invalid}>"

need_sdk
choose_packages
work=$artifacts/package/$architecture
rm -rf "$work"
files=$work/deb/usr/lib/haactors/files
mkdir -p "$files"
log=$work/log

# publish_whole PROJECT SWITCH...: with the runtime.
publish_whole() {
    patiently "compiling $1 for $runtime" "$log" sdk publish "$@" "${build_options[@]}" -r "$runtime" -o "$files" \
        || { cat "$log" >&2; die "compiling $1 failed"; }
}
publish_whole src/Pbm --self-contained true -p:PublishReadyToRun=true
# Both programs share the node's runtime, part of which is in its composite image (src/Host/Precompiled.props).
rm "$files"/System.*.dll "$files"/netstandard.dll
publish_whole src/Host -p:HaReadyToRun=true
# For debuggers, profilers and other garbage collectors only.
rm -f "$files"/*.pdb "$files"/*.xml "$files"/libmscordbi.so "$files"/libmscordaccore.so "$files"/libcoreclrtraceptprovider.so "$files"/createdump "$files"/libclrgc*.so
dotnet run packaging/prune.cs "$files" haactors haactors.r2r pbm System.Private.CoreLib >"$log" 2>&1 </dev/null || { cat "$log" >&2; die "prune.cs failed"; }
# A lookup in the composite image can load any of its assemblies. Without its list of dependencies, pbm finds all that are in its folder.
rm "$files/pbm.deps.json"
find "$files" -type f -exec chmod 644 {} +
chmod 755 "$files/haactors" "$files/pbm"
if [ $kind = image ]; then . "$root/packaging/image.sh"; exit; fi

place() { install -D -m "$1" "$2" "$work/deb/$3"; }
sed 's#/usr/local/bin/#/usr/bin/#g' systemd/haactors.service >"$work/unit"
place 644 "$work/unit" lib/systemd/system/haactors.service
place 644 systemd/strict.conf usr/share/haactors/strict.conf
for program in packaging/dns/*; do place 755 "$program" "usr/share/haactors/dns/${program##*/}"; done
place 644 packaging/logrotate etc/logrotate.d/haactors
place 644 packaging/example.conf etc/haactors/example.conf
place 644 packaging/completion usr/share/bash-completion/completions/haactors
ln -s haactors "$work/deb/usr/share/bash-completion/completions/pbm"
place 644 hocon/reference.conf usr/share/doc/haactors/reference.conf
# The manual with the alert rules, the dashboard and the examples, laid out as in the repository so that their links work.
while IFS= read -r file; do
    place 644 "$file" "usr/share/doc/haactors/$file"
done < <(find ./*.md docs hocon -type f)
place 644 packaging/debian/copyright usr/share/doc/haactors/copyright
place 644 packaging/debian/overrides usr/share/lintian/overrides/haactors
for page in haactors.8 pbm.1; do
    place 644 "packaging/man/$page" "usr/share/man/man${page##*.}/$page"
    gzip -9n "$work/deb/usr/share/man/man${page##*.}/$page"
done
mkdir -p "$work/deb/usr/share/doc/haactors" "$work/deb/usr/bin" "$work/deb/DEBIAN"
printf 'haactors (%s) stable; urgency=medium\n\n  * See CHANGELOG.md.\n\n -- %s  %s\n' \
    "$version" "$maintainer" "$(date -uR -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$work/deb/usr/share/doc/haactors/changelog.gz"
# Each version runs from its own folder of hard links; see postinst.
ln -s ../lib/haactors/current/haactors ../lib/haactors/current/pbm "$work/deb/usr/bin/"

sed -e "s/@VERSION@/$version/" -e "s/@MAINTAINER@/$maintainer/" -e "s/@ARCHITECTURE@/$architecture/" -e "s/@SIZE@/$(du -sk "$work/deb" | cut -f1)/" packaging/debian/control >"$work/deb/DEBIAN/control"
(cd "$work/deb" && find etc -type f | sed 's#^#/#') >"$work/deb/DEBIAN/conffiles"
(cd "$work/deb" && find . -path ./DEBIAN -prune -o -type f -printf '%P\0' | LC_ALL=C sort -z | xargs -0 md5sum) >"$work/deb/DEBIAN/md5sums"
for script in postinst prerm postrm; do
    sed "s/@VERSION@/$version/" "packaging/debian/$script" >"$work/deb/DEBIAN/$script"
    chmod 755 "$work/deb/DEBIAN/$script"
done
deb=$artifacts/package/haactors_${version}_$architecture.deb
# Keep only one version, so that haactors_*.deb matches one file.
rm -f "$artifacts"/package/haactors*"_$architecture.deb" "$artifacts"/package/haactors*"-$architecture.tar.gz"
# Set the compression explicitly: Debian 12 may not read the default of other distributions.
patiently "packing" "$log" dpkg-deb --root-owner-group -Z"${DPKG_DEB_COMPRESSOR_TYPE:-xz}" --build "$work/deb" "$deb" || { cat "$log" >&2; die "dpkg-deb failed"; }

# The archive's top folder has the same name as the archive.
whole=haactors-$version-$architecture tarball=$artifacts/package/$whole.tar.gz
mkdir "$work/$whole"
cp -al "$files" "$work/$whole/haactors"
cp -r hocon systemd packaging/dns "$work/$whole/"
tar --owner=0 --group=0 --mtime="@$SOURCE_DATE_EPOCH" --sort=name -C "$work" -czf "$tarball" "$whole"
rm -rf "$work"
for made in "$deb" "$tarball"; do say "made ${made#"$root"/}, $(($(stat -c %s "$made") / 1000000)) MB"; done
