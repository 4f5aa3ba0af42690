#!/usr/bin/env bash
# vm.sh CACHE SUITE ARCHITECTURE [FOLDER COMMAND...]
# Boots the stock kernel of a Debian release under emulation, without a network device, and runs COMMAND in a copy of FOLDER as root.
# Exits with the command's status, or with 2 if the guest did not report one. Without a command, it only fills CACHE.
# The guest has the programs and libraries of Debian 12. Its clock counts instructions, so a busy host causes no timeouts in it.
set -euo pipefail
. "$(dirname "$0")/debian.sh"
cache=$(realpath -m "$1") suite=$2 architecture=$3
shift 3
kernel=$cache/kernel-$suite-$architecture
root=$cache/root-$architecture.img
case $architecture in
amd64) image=linux-image-amd64 console=ttyS0 qemu=(qemu-system-x86_64 -cpu Westmere) ;;
arm64) image=linux-image-cloud-arm64 console=ttyAMA0 qemu=(qemu-system-aarch64 -M virt -cpu neoverse-n1) ;;
*) echo "unknown architecture $architecture" >&2; exit 2 ;;
esac
mkdir -p "$cache"
work=$(mktemp -d "$cache/run.XXXXXX")
trap 'rm -rf "$work"' EXIT

make_disk() { mke2fs -q -t ext4 -O ^has_journal -d "$1/" "$2" 2G >/dev/null; }

make_kernel() (
    cd "$work"
    mkdir -p tree kernel initrd/{bin,dev,new,modules}
    use_suite "$suite" "$architecture"
    package=$(apt-cache "${apt_options[@]}" depends "$image" | awk '/Depends: linux-/ { print $2 }')
    apt-get "${apt_options[@]}" -qq download busybox-static $package
    for package in *.deb; do
        dpkg-deb --fsys-tarfile "$package" | tar -x -C tree --exclude={sound,gpu,media,wireless,ethernet,infiniband,staging,iio}
    done
    [ -d tree/lib ] || ln -s usr/lib tree/lib
    version=$(ls tree/lib/modules)
    depmod -b tree "$version"
    cp tree/boot/vmlinuz-* kernel/vmlinuz
    cp "$(find tree -type f -path '*bin/busybox')" initrd/bin/
    modprobe -d tree -S "$version" -a --show-depends virtio_pci virtio_blk crc32c_generic ext4 |
        awk '$1 == "insmod" && !seen[$2]++ { print 100 + NR, $2 }' |
        while read -r number file; do xz -dcf "$file" >"initrd/modules/$number.ko"; done
    cat >initrd/init <<'INIT'
#!/bin/busybox sh
/bin/busybox --install -s /bin
for module in /modules/*; do insmod $module 2>/dev/null; done
mount -t devtmpfs none /dev
mount -t ext4 /dev/vda /new
mkdir -p /new/lib/modules /new/opt /new/dev
mount -t ext4 /dev/vdb /new/lib/modules
mount -t ext4 /dev/vdc /new/opt
mount --move /dev /new/dev
exec switch_root /new /bin/bash /opt/init
INIT
    chmod +x initrd/init
    (cd initrd; find . | cpio --quiet -o -H newc) >kernel/initrd
    make_disk tree/lib/modules kernel/modules.img
    mv kernel "$kernel"
)

# The packages are only unpacked, so no program of the guest runs on the host.
make_root() {
    local packages=base-files,base-passwd,bash,dash,coreutils,grep,sed,mount,util-linux,kmod,libc-bin,libstdc++6,python3
    packages+=,iproute2,nftables,ipvsadm,libpcap0.8,libssl3,libcrypt1,openssl
    mmdebstrap --quiet --variant=extract --architectures="$architecture" --include="$packages" bookworm "$work/system" "$(source_of bookworm)"
    for file in passwd group; do cp "$work/system/usr/share/base-passwd/$file.master" "$work/system/etc/$file"; done
    # Compiling Python's library under emulation would take longer than the test.
    if [ -x /usr/bin/python3.11 ]; then /usr/bin/python3.11 -m compileall -q -l "$work"/system/usr/lib/python3.11/{,re,json,collections,encodings,ctypes,importlib}; fi
    make_disk "$work/system" "$work/system.img"
    mv "$work/system.img" "$root"
}

[ -d "$kernel" ] || make_kernel
[ -e "$root" ] || make_root
[ $# -gt 0 ] || exit 0

mkdir "$work/opt"
cp -a "$1/." "$work/opt/test"
shift
cat >"$work/opt/init" <<INIT
export PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root
mkdir -p /dev/shm
ln -s /proc/self/fd /dev/fd
mount -t proc none /proc
mount -t sysfs none /sys
mount -t cgroup2 none /sys/fs/cgroup
mount -t tmpfs none /run
mount -t tmpfs none /dev/shm
echo guest >/proc/sys/kernel/hostname
stty -onlcr
cd /opt/test
$(printf '%q ' "$@")
echo "vm: exit status \$?"
echo o >/proc/sysrq-trigger
sleep 60
INIT
make_disk "$work/opt" "$work/opt.img"
for disk in "$root" "$kernel/modules.img" "$work/opt.img"; do qemu+=(-drive "file=$disk,format=raw,if=virtio,snapshot=on"); done
TMPDIR=$work timeout --foreground 3000 "${qemu[@]}" -accel tcg -icount shift=0,sleep=off -nodefaults -nic none -display none \
    -serial stdio -no-reboot -m 1024 -device virtio-rng-pci -kernel "$kernel/vmlinuz" -initrd "$kernel/initrd" \
    -append "console=$console quiet panic=-1 mitigations=off cryptomgr.notests norandmaps nokaslr init_on_alloc=0" </dev/null |
    tee "$work/console" || true
status=$(sed -n 's/^vm: exit status \([0-9]*\).*/\1/p' "$work/console")
exit "${status:-2}"
