# Sourced by ./ha package repository [--key ID] [--into FOLDER] [PACKAGE...]. Adds Debian packages to an apt repository, and signs it.
key=${HA_REPOSITORY_KEY:-} folder=$artifacts/repository packages=()
while [ $# -gt 0 ]; do
    case $1 in
    --key) key=${2:-} ;;&
    --into) folder=$(cd "$caller" && realpath -m -- "${2:-.}") ;;&
    --key | --into) [ -n "${2:-}" ] || { say "$1 needs a value"; exit 2; }; shift ;;
    -*) say "package repository has no option $1"; exit 2 ;;
    *) packages+=("$(cd "$caller" && realpath -m -- "$1")") ;;
    esac
    shift
done
if [ ${#packages[@]} -eq 0 ]; then
    mapfile -t packages < <(compgen -G "$artifacts/package/haactors_*.deb")
    [ ${#packages[@]} -gt 0 ] || die "there is no package in artifacts/package: run ./ha package first, or name the files"
fi
need_debian "the repository" apt-ftparchive=apt-utils dpkg-deb=dpkg gpg=gnupg || exit 1

# fingerprints: prints those of the primary keys in gpg's listing on standard input.
fingerprints() { awk -F: '$1 == "sec" || $1 == "pub" { is_primary = 1 } $1 == "fpr" && is_primary { print $10; is_primary = 0 }'; }

signer=$(gpg --batch --with-colons --list-secret-keys -- ${key:+"$key"} 2>/dev/null | fingerprints) || true
[ -n "$signer" ] || die "gpg has no secret key${key:+ $key}. Create one with: gpg --quick-generate-key NAME ed25519 sign never"
[ "$(wc -l <<<"$signer")" -eq 1 ] || die "gpg has several such secret keys: choose one with --key FINGERPRINT"
if [ -f "$folder/haactors.asc" ] && ! grep -qx "$signer" <(gpg --batch --with-colons --show-keys "$folder/haactors.asc" | fingerprints); then
    die "$folder is signed with another key, which its clients trust. Choose that one with --key, or delete haactors.asc to replace it"
fi

# Everything is prepared in a copy, so that a failure leaves the served folder as it is.
umask 022
pool=pool/main/h/haactors suite=dists/stable architectures="amd64 arm64"
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
mkdir -p "$stage/$pool"
[ ! -d "$folder/$pool" ] || find "$folder/$pool" -name '*.deb' -exec ln -s -t "$stage/$pool" {} +
added=()
for package in "${packages[@]}"; do
    name=$(dpkg-deb --show --showformat='${Package}_${Version}_${Architecture}.deb' "$package" 2>/dev/null) || true
    [[ $name =~ ^haactors_.*_(amd64|arm64)\.deb$ ]] || die "$package: must be a Debian package of haactors"
    if [ -e "$stage/$pool/$name" ]; then
        cmp -s "$package" "$stage/$pool/$name" || die "$package: the repository has another $name, and a released version must not change"
    else
        ln -s "$package" "$stage/$pool/$name"
        added+=("$name")
    fi
done

for architecture in $architectures; do
    index=$stage/$suite/main/binary-$architecture
    mkdir -p "$index"
    (cd "$stage" && apt-ftparchive --arch "$architecture" --no-md5 --no-sha1 --no-sha512 packages pool) >"$index/Packages"
    gzip -9nk "$index/Packages"
done
fields=(Origin=HaActors Label=HaActors Suite=stable Codename=stable Components=main "Architectures=$architectures" Acquire-By-Hash=yes)
apt-ftparchive --no-md5 --no-sha1 --no-sha512 "${fields[@]/#/-oAPT::FTPArchive::Release::}" release "$stage/$suite" >"$stage/Release"
gpg --yes --local-user "$signer" --digest-algo SHA512 --clearsign --output "$stage/InRelease" "$stage/Release" || die "gpg could not sign"
gpg --batch --armor --export-options export-minimal --export "$signer" >"$stage/haactors.asc"

# InRelease goes last, and the earlier indexes stay under their hashes, so that a client never sees half an update.
for name in "${added[@]}"; do
    install -D -m 644 "$stage/$pool/$name" "$folder/$pool/.new"
    mv "$folder/$pool/.new" "$folder/$pool/$name"
done
for index in $(cd "$stage" && echo $suite/main/*/Packages*); do
    install -D -m 644 "$stage/$index" "$folder/${index%/*}/by-hash/SHA256/$(sha256sum <"$stage/$index" | cut -d' ' -f1)"
    install -m 644 "$stage/$index" "$folder/$index"
done
install -m 644 "$stage/haactors.asc" "$folder/"
install -m 644 "$stage/InRelease" "$folder/$suite/.new"
mv "$folder/$suite/.new" "$folder/$suite/InRelease"
say "signed ${folder#"$root"/} with the key $signer; its packages are:"
ls "$folder/$pool" >&2
