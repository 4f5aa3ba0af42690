#!/bin/sh
# tree.sh SUITE FOLDER [PACKAGE]: creates a minimal Debian tree, and downloads the packages that the tests need and the dependencies of
# PACKAGE into it, without installing them. Its mounts are in a private namespace that ends with this script. A second call for the same
# folder waits for the first.
set -eu
suite=$1 folder=$2 package=${3:-}
[ -n "${TREE_MOUNTS:-}" ] || TREE_MOUNTS=own exec flock --close "$folder.lock" unshare --mount --propagation private sh "$0" "$@"
if [ ! -d "$folder" ]; then
    # Use this machine's first Debian mirror, or the default one.
    mirror=$(cat /etc/apt/sources.list /etc/apt/sources.list.d/* 2>/dev/null | grep -Eo 'https?://[^ ]*/debian/?( |$)' | head -n 1) || true
    mirror=${mirror% }
    mirror=${mirror:-http://deb.debian.org/debian}
    wget -q --spider "$mirror/dists/$suite/InRelease" || { echo "needs a mirror of Debian: $mirror does not answer"; exit 75; }
    # In memory, where dpkg does not wait for the disk.
    making=$(mktemp -d "$folder.XXXXXX")
    trap 'umount -l "$making" 2>/dev/null; rm -rf --one-file-system "$making" "$folder.new"' EXIT
    mount -t tmpfs -o mode=755 tree "$making"
    debootstrap --variant=minbase --include=systemd "$suite" "$making" "$mirror"
    rm -f "$making"/var/cache/apt/archives/*.deb
    umount "$making/proc" "$making/sys" 2>/dev/null || true
    mkdir "$folder.new"
    cp -a "$making/." "$folder.new"
    mv "$folder.new" "$folder"
fi
[ -n "$package" ] || exit 0

mount -t proc proc "$folder/proc"
mount --rbind /dev "$folder/dev"
cp /etc/resolv.conf "$folder/etc/resolv.conf"
cp "$package" "$folder/package.deb"
download() {
    chroot "$folder" apt-get install -qq -y --download-only /package.deb curl nano \
        && chroot "$folder" apt-get install -qq -y --download-only --no-install-recommends --reinstall \
            keepalived haproxy rpm firewalld netbase needrestart python3 python3-apt '?installed?name(^libssl3)'
}
download || { chroot "$folder" apt-get update -qq; download; }
rm "$folder/package.deb"
