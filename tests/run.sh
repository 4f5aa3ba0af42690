# Sourced by ./ha test: runs the test projects and counts what ran. Actors and Cluster mostly wait, so they run beside the small
# projects. Net and Lab have the machine to themselves: they keep two cores busy, or measure.
tests_log=$artifacts/test-results
declare -A filters=()
quick=
if [ "$*" = quick ]; then
    # The tests that need no root, no services and no published programs.
    quick=1
    filters=([Net]='Tests.Wire&FullyQualifiedName!~HpackPeerTests|Tests.Redundancy|Tests.Proxy.Rules|Tests.Proxy.Matching' [Host]=Tests.Config)
    set -- Net Actors Config Import Host Embedded
fi
if [ $# -eq 0 ]; then set -- Net Actors Config Import Host Embedded Engine Cluster Lab; fi
for name in "$@"; do
    [ -f "tests/$name/HaActors.$name.Tests.csproj" ] || die "no such test project: $name (Net, Actors, Host, Embedded, Engine, Cluster, Lab)"
done
# Without root the namespace tests skip themselves and say why.
install_packages() {
need_debian "the tests in namespaces and against real services" ip=iproute2 '/usr/lib/*/libpcap.so.0.8=libpcap0.8' tcpdump=tcpdump keepalived=keepalived ucarp=ucarp bird=bird2 nft=nftables iptables-legacy=iptables /usr/lib/frr/vrrpd=frr \
    nginx=nginx-light haproxy=haproxy wrk=wrk h2load=nghttp2-client nghttpd=nghttp2-server curl=curl openssl=openssl redis-server=redis-server postfix=postfix '/usr/lib/dovecot/imap=dovecot-imapd' '/usr/lib/dovecot/pop3=dovecot-pop3d' \
    '/usr/lib/dovecot/lmtp=dovecot-lmtpd' slapd=slapd unbound=unbound dnsmasq=dnsmasq-base mariadbd=mariadb-server-core '/usr/lib/*/faketime/libfaketimeMT.so.1=libfaketime' \
    '/usr/lib/postgresql/*/bin/postgres=postgresql' /usr/lib/python3/dist-packages/hpack/__init__.py=python3-hpack /usr/lib/python3/dist-packages/grpc/__init__.py=python3-grpcio \
    pebble=pebble hatop=hatop prometheus=prometheus prometheus-haproxy-exporter=prometheus-haproxy-exporter script=bsdutils logrotate=logrotate systemd-analyze=systemd wget=wget \
    chromium=chromium debootstrap=debootstrap /usr/share/keyrings/debian-archive-keyring.gpg=debian-archive-keyring || true
}
need_sdk
choose_packages
if [ -z "$quick" ]; then
    # The installation mostly waits for the network and the disk, so it runs during the build.
    install_packages &
    installation=$!
    build_programs
    publish lab lab
fi

rm -rf "$tests_log"
mkdir -p "$tests_log"
chosen=" $* "
# For several projects one build of the solution is faster, because it checks their common references once.
target=HaActors.sln
[ $# -gt 1 ] || target=tests/$1/HaActors.$1.Tests.csproj
patiently "building the tests" "$tests_log/build.log" dotnet build "$target" -c Release -v quiet \
    || { cat "$tests_log/build.log" >&2; die "building the tests failed"; }
[ -n "$quick" ] || wait "$installation"

# run NAME...: those of the projects that were chosen, one after the other.
run() {
    local name
    for name in "$@"; do
        [[ $chosen == *" $name "* ]] || continue
        say "testing $name"
        dotnet test "tests/$name/HaActors.$name.Tests.csproj" -c Release --no-build --logger "trx;LogFileName=$name.trx" --results-directory "$tests_log" \
            ${filters[$name]:+--filter "${filters[$name]}"} \
            --blame-hang-timeout 15min --logger 'console;verbosity=minimal' </dev/null || touch "$tests_log/$name.failed"
    done
}
run Net
# Pipelines, so that Ctrl-C ends both sides. Cluster does not run beside Host, whose load would delay its nodes' heartbeats.
run Actors >"$tests_log/Actors.log" | run Config Import Host
run Cluster >"$tests_log/Cluster.log" | run Embedded Engine
cat "$tests_log/Actors.log" "$tests_log/Cluster.log"
run Lab

failed_projects=()
for name in "$@"; do
    [ ! -f "$tests_log/$name.failed" ] || failed_projects+=("$name")
    [ -f "$tests_log/$name.trx" ] || failed_projects+=("$name (did not run)")
done

# count OUTCOME: from the counters of every result file.
count() {
    local total=0 n
    for n in $(sed -n "s/.*<Counters .*$1=\"\([0-9]*\)\".*/\1/p" "$tests_log"/*.trx 2>/dev/null); do total=$((total + n)); done
    echo "$total"
}
total=$(count total)
passed=$(count passed)
failed=$(count failed)
skipped=$((total - passed - failed))
if [ "$skipped" -gt 0 ]; then
    echo "skipped:"
    sed -n '/outcome="NotExecuted"/{s/.*testName="\([^"]*\)".*/  \1/p;}; s/.*<Message>\(.*\)<\/Message>.*/      \1/p' "$tests_log"/*.trx | head -60
fi
[ "$passed" -gt 0 ] || failed_projects+=("no test ran")
status=0
if [ ${#failed_projects[@]} -gt 0 ]; then
    status=1
    [ "$failed" -gt 0 ] || failed=1
    echo "failed: ${failed_projects[*]}"
fi
echo "$passed passed, $failed failed, $skipped skipped"
exit "$status"
