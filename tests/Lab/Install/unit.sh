# Runs with bash -e on a machine whose node is active, and tests the packaged unit. The node stays in the strict sandbox until it restarts.
set -x
config=/etc/haactors/node.conf
cp -p $config /tmp/node.conf
await() {
    for _ in $(seq 120); do
        if eval "$1"; then return; fi
        sleep 0.5
    done
    return 1
}

# The node has a worker with its own account, no capabilities and a system call filter.
assert_confined() {
    worker=$(grep -lx haactors-worker /proc/[0-9]*/comm | head -1)
    status=$(dirname "$worker")/status
    grep "^Uid:.$(id -u haactors_worker)\b" "$status"
    grep '^CapPrm:.0*$' "$status"
    grep '^Seccomp:.2' "$status"
    node=/proc/$(systemctl show --property=MainPID --value haactors)/status
    test "$(grep Seccomp_filters "$status")" != "$(grep Seccomp_filters "$node")"
}
assert_confined

# A file that passes check, but needs a restart.
echo 'ha.cluster.down-after = 7s' >>$config
if systemctl reload haactors; then exit 1; fi
await "pbm status | grep 'reload was rejected'"

# Sockets of other accounts.
cp -p /tmp/node.conf $config
perl -MIO::Socket::UNIX -e '$s = IO::Socket::UNIX->new(Local => "/run/app.sock", Listen => 999); sleep 300' >/dev/null 2>&1 &
server=$!
await 'test -S /run/app.sock'
chown www-data: /run/app.sock
chmod 660 /run/app.sock
cat >>$config <<'END'
ha.backends.local { servers.s1.address = "unix:/run/app.sock", check.type = tcp }
ha.admin.haproxy-socket { bind = "/run/stats.sock", group = www-data }
END
systemctl reload haactors
test "$(stat -c %G /run/stats.sock)" = www-data
await "pbm lb show | grep -w local | grep -w up"
await "! pbm status | grep 'reload was rejected'"
kill $server

cp -p /tmp/node.conf $config
mkdir -p /etc/systemd/system/haactors.service.d
cp /usr/share/haactors/strict.conf /etc/systemd/system/haactors.service.d/
systemctl daemon-reload
systemctl restart haactors
systemctl reload haactors
grep 'NoNewPrivs:.1' "/proc/$(systemctl show --property=MainPID --value haactors)/status"
assert_confined
rm -r /etc/systemd/system/haactors.service.d
systemctl daemon-reload
