#!/bin/bash
# Takes the place of ssh for Ansible. The last two arguments are the machine's address and the command. The file of that name in the folder
# MACHINES has the process ID of the machine's systemd.
init=$(cat "$MACHINES/${*: -2:1}" 2>/dev/null)
[ -n "$init" ] && [ -d "/proc/$init" ] || { echo "ssh: connect to host ${*: -2:1} port 22: No route to host" >&2; exit 255; }
exec nsenter --target "$init" --mount --net --pid --ipc --uts --cgroup --root --wd \
    env -i -C /root HOME=/root LANG=C.UTF-8 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin sh -c "${*: -1}"
