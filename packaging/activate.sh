@REMOVE_UNUSED@

# The package manager replaces the previous version's files while its node is running. Each version therefore runs from its own folder of
# hard links, so that a node keeps its files until it is upgraded or restarted, and a worker until its last connection ends.
cd @PROGRAMS@
version=@VERSION@
previous=$(readlink current) || true
if [ ! -d "$version" ]; then
    rm -rf new
    cp -al files new
    mv new "$version"
fi
ln -sfn "$version" current.new
mv -T current.new current
remove_unused @PROGRAMS@ "$version"

# Members of the group have full access through pbm. One account runs check, track and notify programs, the other the proxy.
getent group haactors >/dev/null || groupadd --system haactors
for account in haactors_script haactors_worker; do
    getent passwd $account >/dev/null || useradd --system --no-create-home --home-dir /nonexistent --shell /usr/sbin/nologin $account
done

# systemd would create it only at the first start, after haactors check has looked for it.
mkdir -p /var/log/haactors

if [ -d /run/systemd/system ]; then
    systemctl --system daemon-reload >/dev/null || true
    # The node may be older than the package that was replaced.
    node=$(systemctl show --property=MainPID --value haactors) || true
    running=$(readlink "/proc/$node/exe" | sed -n 's#.*/usr/lib[a-z]*/haactors/\([0-9][^/]*\)/haactors$#\1#p')
    if [ -n "$running" ] && [ "$running" != "$version" ]; then
        case $(($(echo "$version" | cut -d. -f2) - $(echo "$running" | cut -d. -f2))) in
        -1 | 0 | 1) echo "haactors: the node still runs version $running; haactors upgrade starts this one" ;;
        *)
            echo "haactors: the node still runs version $running, so this skips a release. On a single machine, run systemctl restart haactors."
            echo "haactors: upgrade a cluster one release at a time; see /usr/share/doc/haactors/docs/operations/upgrade.md"
            ;;
        esac
    fi
fi
[ -n "$previous" ] || [ -e /etc/haactors/node.conf ] || echo "haactors: write your sites into /etc/haactors/node.conf; see example.conf there"
