# Sourced by package.sh for ./ha package image: packs a minimal Debian and the programs in $files as an OCI archive.
# It needs no container engine and no registry. The SDK's container publishing cannot add libpcap and nftables to its base images.
layout=$work/image
mkdir -p "$layout/blobs/sha256"

# The image stays on Debian 12, because a newer nftables writes sets that crash the nft of an older host. The libraries for HTTP/3 come from
# the backports, on the same mirror or in Debian's archive.
mirror=${HA_DEBIAN_ARCHIVE:-'\1'} options='check-valid-until=no signed-by=/usr/share/keyrings/debian-archive-keyring.gpg'
backports="1s#.* \([^ ]*\) bookworm .*#deb [$options] $mirror bookworm-backports main#p"
patiently "installing Debian" "$log" mmdebstrap --variant=essential --architectures="$architecture" \
    --include=libstdc++6,libssl3,libpcap0.8,iproute2,nftables,ca-certificates,passwd,curl,jq,bind9-dnsutils \
    --include=libngtcp2-16,libnghttp3-9,liblua5.4-0 \
    --setup-hook="sed -n '$backports' \"\$1/etc/apt/sources.list\" >\"\$1/etc/apt/sources.list.d/backports.list\"" \
    --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
    --customize-hook='chroot "$1" groupadd --system haactors' \
    --customize-hook='chroot "$1" useradd --system --home-dir /nonexistent --shell /usr/sbin/nologin haactors_script' \
    --customize-hook='chroot "$1" useradd --system --home-dir /nonexistent --shell /usr/sbin/nologin haactors_worker' \
    --customize-hook='rm -f "$1/etc/hostname" "$1/etc/resolv.conf" "$1/etc/apt/sources.list" "$1/etc/apt/sources.list.d/backports.list"' \
    bookworm "$work/debian.tar" ${HA_DEBIAN_MIRROR:+"$HA_DEBIAN_MIRROR"} || { cat "$log" >&2; die "mmdebstrap failed"; }

mkdir -p "$work"/deb/{usr/bin,etc/haactors,run/haactors,var/lib/haactors,var/log/haactors}
ln -s ../lib/haactors/files/haactors ../lib/haactors/files/pbm "$work/deb/usr/bin/"
install -D -m 644 -t "$work/deb/usr/share/doc/haactors" packaging/debian/copyright hocon/reference.conf
install -D -m 755 -t "$work/deb/usr/share/haactors/dns" packaging/dns/*
pack() { tar --owner=0 --group=0 --numeric-owner --mode=go=rX --mtime="@$SOURCE_DATE_EPOCH" --sort=name "$@"; }
pack -C "$work/deb" -cf "$work/programs.tar" etc run usr var

digest() { sha256sum "$1" | cut -d' ' -f1; }

# blob TYPE: stores its input, and prints the fields of the descriptor (OCI image specification, descriptor.md).
blob() {
    local sum
    cat >"$work/blob"
    sum=$(digest "$work/blob")
    printf '"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%d' "$1" "$sum" "$(stat -c %s "$work/blob")"
    mv "$work/blob" "$layout/blobs/sha256/$sum"
}

debian_layer=$(gzip -n <"$work/debian.tar" | blob layer.v1.tar+gzip)
programs_layer=$(gzip -n <"$work/programs.tar" | blob layer.v1.tar+gzip)
config=$(blob config.v1+json <<JSON
{
  "created": "$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)",
  "os": "linux",
  "architecture": "$architecture",
  "config": {
    "Entrypoint": ["/usr/bin/haactors"],
    "Cmd": ["node", "--config", "/etc/haactors/node.conf"],
    "Env": [$(sed -n 's/^Environment=\(.*\)/"\1",/p' systemd/haactors.service)
      "PATH=/usr/sbin:/usr/bin", "STATE_DIRECTORY=/var/lib/haactors"],
    "Labels": {"org.opencontainers.image.version": "$version"}
  },
  "rootfs": {"type": "layers", "diff_ids": ["sha256:$(digest "$work/debian.tar")", "sha256:$(digest "$work/programs.tar")"]}
}
JSON
)
manifest=$(blob manifest.v1+json <<JSON
{"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json",
 "config": {$config}, "layers": [{$debian_layer}, {$programs_layer}]}
JSON
)
name=localhost/haactors:latest
echo '{"imageLayoutVersion": "1.0.0"}' >"$layout/oci-layout"
cat >"$layout/index.json" <<JSON
{"schemaVersion": 2,
 "manifests": [{$manifest, "annotations": {"io.containerd.image.name": "$name", "org.opencontainers.image.ref.name": "$name"}}]}
JSON

# Docker's classic image store reads this file instead of the index.
path() { sed 's#.*sha256:\([0-9a-f]*\).*#"blobs/sha256/\1"#' <<<"$1"; }
cat >"$layout/manifest.json" <<JSON
[{"Config": $(path "$config"), "RepoTags": ["$name"], "Layers": [$(path "$debian_layer"), $(path "$programs_layer")]}]
JSON

image=$artifacts/package/haactors-$version-$architecture.oci.tar
rm -f "$artifacts"/package/haactors-*"-$architecture.oci.tar"
pack -C "$layout" -cf "$image" blobs index.json manifest.json oci-layout
rm -rf "$work"
say "made ${image#"$root"/}, $(($(stat -c %s "$image") / 1000000)) MB"
