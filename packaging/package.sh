# Sourced by ./ha package. Builds a self-contained Debian or RPM package and a tar.gz with the same files, or .NET tool packages.
if [ "${2:-}" = repository ]; then shift 2; . "$root/packaging/repository.sh"; exit; fi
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
case ${2:-} in image | rpm) kind=$2; shift ;; esac
architecture=${2:-$(dpkg --print-architecture 2>/dev/null || uname -m)}
case $architecture in
amd64 | x86_64) architecture=amd64 runtime=linux-x64 machine=x86_64 ;;
arm64 | aarch64) architecture=arm64 runtime=linux-arm64 machine=aarch64 ;;
*) die "no package for $architecture: use amd64, arm64, rpm, image, tool or repository" ;;
esac
programs=lib/haactors
if [ $kind = image ]; then
    need_debian "the image" mmdebstrap=mmdebstrap /usr/share/keyrings/debian-archive-keyring.gpg=debian-archive-keyring || exit 1
elif [ $kind = rpm ]; then
    units=usr/lib/systemd/system
    # SELinux labels this folder bin_t. A service from /usr/lib would stay in the domain init_t, which has no executable memory.
    programs=libexec/haactors
    need_debian "the package" rpmbuild=rpm || exit 1
else
    units=lib/systemd/system
    need_debian "the package" dpkg-deb=dpkg || exit 1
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
tree=$work/deb
files=$tree/usr/$programs/files
mkdir -p "$files"
log=$work/log

# publish_whole PROJECT SWITCH...: with the runtime.
publish_whole() {
    patiently "building $1 for $runtime" "$log" sdk publish "$@" "${build_options[@]}" -r "$runtime" -o "$files" \
        || { cat "$log" >&2; die "building $1 failed"; }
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

# The files that both packages have.
place() { install -D -m "$1" "$2" "$tree/$3"; }
sed 's#/usr/local/bin/#/usr/bin/#g' systemd/haactors.service >"$work/unit"
place 644 "$work/unit" "$units/haactors.service"
place 644 packaging/firewalld/haactors.xml usr/lib/firewalld/services/haactors.xml
place 644 systemd/strict.conf usr/share/haactors/strict.conf
for program in packaging/dns/*; do place 755 "$program" "usr/share/haactors/dns/${program##*/}"; done
place 644 packaging/logrotate etc/logrotate.d/haactors
place 644 packaging/example.conf etc/haactors/example.conf
place 644 packaging/lua/haactors.lua usr/share/haactors/lua/haactors.lua
place 644 packaging/completion usr/share/bash-completion/completions/haactors
ln -s haactors "$tree/usr/share/bash-completion/completions/pbm"
place 644 hocon/reference.conf usr/share/doc/haactors/reference.conf
# The manual with the alert rules, the dashboard and the examples, laid out as in the repository so that their links work.
while IFS= read -r file; do
    place 644 "$file" "usr/share/doc/haactors/$file"
done < <(find ./*.md docs hocon -type f)
place 644 packaging/debian/copyright usr/share/doc/haactors/copyright
for page in haactors.8 pbm.1; do
    place 644 "packaging/man/$page" "usr/share/man/man${page##*.}/$page"
    gzip -9n "$tree/usr/share/man/man${page##*.}/$page"
done
# Each version runs from its own folder of hard links; see activate.sh.
mkdir "$tree/usr/bin"
ln -s "../$programs/current/haactors" "../$programs/current/pbm" "$tree/usr/bin/"

# Keep only one version of each kind, so that haactors_*.deb matches one file.
if [ $kind = rpm ]; then
    sed -i "s#usr/lib/haactors#usr/$programs#g" "$tree/usr/share/doc/haactors/copyright"
    place 644 LICENSE usr/share/licenses/haactors/LICENSE
    package=$artifacts/package/haactors-$number-$revision.$machine.rpm
    rm -f "$artifacts"/package/haactors-*".$machine.rpm"
    patiently "packing" "$log" sh packaging/rpm/pack.sh "$tree" "$version" $machine "$artifacts/package" \
        || { cat "$log" >&2; die "rpmbuild failed"; }
else
    package=$artifacts/package/haactors_${version}_$architecture.deb
    rm -f "$artifacts"/package/haactors*"_$architecture.deb"
    . "$root/packaging/debian/pack.sh"
fi

# The archive's top folder has the same name as the archive.
whole=haactors-$version-$architecture tarball=$artifacts/package/$whole.tar.gz
rm -f "$artifacts"/package/haactors*"-$architecture.tar.gz"
mkdir "$work/$whole"
# SELinux labels a folder named bin as bin_t.
cp -al "$files" "$work/$whole/bin"
cp -r LICENSE ./*.md docs hocon systemd packaging/{completion,debian/copyright,dns,firewalld,logrotate,lua,man,needrestart} "$work/$whole/"
tar --owner=0 --group=0 --mtime="@$SOURCE_DATE_EPOCH" --sort=name -C "$work" -czf "$tarball" "$whole"
rm -rf "$work"
for made in "$package" "$tarball"; do say "made ${made#"$root"/}, $(($(stat -c %s "$made") / 1000000)) MB"; done
