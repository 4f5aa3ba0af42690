#!/bin/sh
# Runs in new mount and UTS namespaces of a lab host, and holds them. The host gets private system folders, and stand-ins for the programs
# that the guides use besides ours. Arguments: the host name.
set -e
hostname "$1"
mount -t tmpfs -o mode=755 none /run
for folder in /etc /srv /var/lib; do
    mkdir -p "/run/upper$folder" "/run/work$folder"
    mount -t overlay -o "lowerdir=$folder,upperdir=/run/upper$folder,workdir=/run/work$folder" none "$folder"
done
rm -rf /etc/haactors /var/lib/haactors /srv/docs
mkdir /run/bin
cd /run/bin

printf '#!/bin/sh\nmkdir -p /etc/haactors\n' >apt
printf '#!/bin/sh\ncat /run/typed >>"$1"\n' >editor
cat >systemctl <<'END'
#!/bin/sh
[ "$*" = "enable --now haactors" ] || exit 1
mkdir -p /run/haactors /var/lib/haactors
: >/run/node.log
STATE_DIRECTORY=/var/lib/haactors RUNTIME_DIRECTORY=/run/haactors \
    setsid haactors node --config /etc/haactors/node.conf >>/run/node.log 2>&1 </dev/null &
echo $! >/run/node.pid
until grep -q 'serves [0-9]* VIPs' /run/node.log; do
    kill -0 $! || exit 1
    sleep 0.2
done
END
chmod +x ./*
touch /run/guide-ready
exec sleep 1800
