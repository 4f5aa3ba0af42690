#!/bin/sh
# machine.sh TREE FOLDER NAME: boots systemd on a Debian tree without changing it. Writes go to memory, mounted in FOLDER. The machine runs
# in the network namespace NAME and in other private namespaces, and disappears when its processes exit.
set -eu
tree=$1 folder=$2 name=$3
if [ -z "${MACHINE_GROUPS:-}" ]; then
    # Give the machine its own root control group. With version 1, systemd also mounts the other hierarchies, and two machines with the
    # same root there would share the group of each unit. A new cpu group has no real-time budget, and no unit here needs one.
    MACHINE_GROUPS=/sys/fs/cgroup
    if [ -d $MACHINE_GROUPS/systemd ]; then
        MACHINE_GROUPS=$MACHINE_GROUPS/systemd
        groups=$(sed -nE 's/^0::/unified/p; s/^[0-9]+:(name=)?(systemd|pids|memory|devices|blkio|freezer):/\2/p' /proc/self/cgroup)
    else
        groups=.
    fi
    for group in $groups; do
        [ -d "/sys/fs/cgroup/$group" ] || continue
        mkdir -p "/sys/fs/cgroup/$group/$name"
        echo $$ >"/sys/fs/cgroup/$group/$name/cgroup.procs"
    done
    export MACHINE_GROUPS
    exec ip netns exec "$name" unshare --mount --propagation private --pid --fork --kill-child --cgroup --ipc --uts sh "$0" "$@"
fi

# The caller mounts the folder of a machine that has to survive a reboot.
mountpoint -q "$folder" || mount -t tmpfs -o mode=755 machine "$folder"
mkdir -p "$folder/upper" "$folder/work" "$folder/root"
mount -t overlay -o "lowerdir=$tree,upperdir=$folder/upper,workdir=$folder/work" machine "$folder/root"
cd "$folder/root"
# Use the lab's name for the machine as its host name.
echo "${name#*-}" >etc/hostname
# Avoid interactive prompts.
echo 'APT::Get::Assume-Yes "true";' >etc/apt/apt.conf.d/yes
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net
# The machine must not change kernel-wide settings.
mount -o remount,bind,ro proc/sys
# Ansible recognizes a reboot by this file.
cat /proc/sys/kernel/random/uuid >"$folder/boot_id"
mount --bind "$folder/boot_id" proc/sys/kernel/random/boot_id
mount -t sysfs -o ro sysfs sys
if [ "$MACHINE_GROUPS" = /sys/fs/cgroup/systemd ]; then
    mount -t tmpfs groups sys/fs/cgroup
    mkdir sys/fs/cgroup/systemd
    mount -t cgroup -o none,name=systemd groups sys/fs/cgroup/systemd
else
    mount -t cgroup2 groups sys/fs/cgroup
fi
mount -t tmpfs -o mode=755 run run
mount -t tmpfs -o mode=755 dev dev
mkdir dev/shm dev/pts
mount -t devpts -o newinstance,ptmxmode=666 pts dev/pts
ln -s pts/ptmx dev/ptmx
mknod -m 666 dev/null c 1 3
mknod -m 666 dev/zero c 1 5
mknod -m 666 dev/full c 1 7
mknod -m 666 dev/random c 1 8
mknod -m 666 dev/urandom c 1 9
mknod -m 666 dev/tty c 5 0
exec env -i container=test PATH=/usr/sbin:/usr/bin:/sbin:/bin chroot . /lib/systemd/systemd --system --unit=multi-user.target
