# Sourced by ./ha test release: builds the packages for the kernel matrix, and downloads the guests into artifacts/vm.
need_debian "the kernel matrix" qemu-system-x86_64=qemu-system-x86 qemu-system-aarch64=qemu-system-arm mmdebstrap=mmdebstrap depmod=kmod \
    cpio=cpio mke2fs=e2fsprogs xz=xz-utils || return 0
build_package amd64
build_package arm64
for guest in "bullseye amd64" "bookworm amd64" "trixie amd64" "bookworm arm64"; do
    patiently "downloading the guest $guest" "$tests_log/vm.log" "$root/tests/Lab/Platforms/vm.sh" "$artifacts/vm" $guest \
        || tail -n 5 "$tests_log/vm.log" >&2
done
