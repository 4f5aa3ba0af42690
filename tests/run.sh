# Sourced by ./ha test: builds what the chosen test projects need, runs them and counts the results.
tests_log=$artifacts/test-results
in_process=(Net Proxy Actors Config Import Host Architecture Embedded Engine Cluster Sim)
declare -A filters=()
filter= mode= earlier_build=
priority=()
test_options=(--results-directory "$tests_log" --blame-hang-timeout 30min --logger 'console;verbosity=minimal')
if [ $# -ge 2 ] && [ "${*: -2:1}" = --filter ]; then
    filter=${*: -1}
    set -- "${@:1:$#-2}"
fi
case "${1:-}" in
quick)
    no_more "$@"
    mode=quick
    filters=([Net]='Tests.Wire&FullyQualifiedName!~HpackPeerTests|Tests.Redundancy|Tests.Proxy.Rules|Tests.Proxy.Matching')
    set -- Net Actors Config Import Architecture Embedded
    ;;
counterparts)
    no_more "$@"
    mode=counterparts
    set -- Lab
    ;;
coverage)
    mode=coverage
    shift
    [ $# -gt 0 ] || set -- "${in_process[@]}"
    test_options+=(--collect 'XPlat Code Coverage;SingleHit=true')
    ;;
'') set -- "${in_process[@]}" Lab ;;
esac
for name in "$@"; do
    [ -f "tests/$name/HaActors.$name.Tests.csproj" ] || die "no such test project: $name (${in_process[*]} Lab)"
done
chosen=" $* "
is_chosen() { [[ $chosen == *" $1 "* ]]; }

# Without root the namespace tests skip themselves and say why.
install_packages() {
need_debian "the tests in namespaces and against real services" ip=iproute2 '/usr/lib/*/libpcap.so.0.8=libpcap0.8' tcpdump=tcpdump keepalived=keepalived ucarp=ucarp bird=bird2 nft=nftables iptables-legacy=iptables /usr/lib/frr/vrrpd=frr \
    nginx=nginx-light haproxy=haproxy wrk=wrk h2load=nghttp2-client nghttpd=nghttp2-server curl=curl openssl=openssl redis-server=redis-server postfix=postfix '/usr/lib/dovecot/imap=dovecot-imapd' '/usr/lib/dovecot/pop3=dovecot-pop3d' \
    '/usr/lib/dovecot/lmtp=dovecot-lmtpd' slapd=slapd unbound=unbound dnsmasq=dnsmasq-base mariadbd=mariadb-server-core '/usr/lib/*/faketime/libfaketimeMT.so.1=libfaketime' \
    '/usr/lib/postgresql/*/bin/postgres=postgresql' /usr/lib/python3/dist-packages/hpack/__init__.py=python3-hpack /usr/lib/python3/dist-packages/grpc/__init__.py=python3-grpcio \
    conntrack=conntrack pebble=pebble hatop=hatop prometheus=prometheus prometheus-haproxy-exporter=prometheus-haproxy-exporter script=bsdutils logrotate=logrotate systemd-analyze=systemd wget=wget \
    chromium=chromium debootstrap=debootstrap /usr/share/keyrings/debian-archive-keyring.gpg=debian-archive-keyring || true
}
# A shallow clone lacks the commit. The upgrade test then skips itself.
has_previous_release() { git cat-file -e "$previous_release^{commit}" 2>/dev/null; }
need_sdk
choose_packages
if [ "$mode" = counterparts ]; then
    . "$root/tests/Lab/Counterparts/install.sh"
    build_programs
    build_lab
elif is_chosen Lab; then
    # The build of the previous release would install this package itself, and only one apt-get can run at a time.
    need_debian "the programs" '/usr/lib/*/libpcap.so.0.8=libpcap0.8' || true
    # The installation mostly waits for the network and the disk, so it runs during the build.
    install_packages &
    installation=$!
    mkdir -p "$artifacts"
    # Only the Lab tests need the previous release and the Debian tree, so both are prepared with the CPU time that the steps before them
    # leave. The shared compiler process would not have that low priority. A failed preparation is repeated where its result is needed.
    if has_previous_release; then
        build_earlier "$previous_release" env UseSharedCompilation=false nice -n 19 >"$artifacts/earlier.log" 2>&1 &
        earlier_build=$!
    fi
    build_programs
    build_lab
    wait "$installation"
    if [ -z "$filter" ] && [ -x /usr/sbin/debootstrap ]; then
        nice -n 19 sh tests/Lab/Install/tree.sh "$artifacts/debian-12" >"$artifacts/debian-12.log" 2>&1 </dev/null &
    fi
elif [ "$mode" != quick ] && { is_chosen Net || is_chosen Host; }; then
    need_debian "the tests" ip=iproute2 '/usr/lib/*/libpcap.so.0.8=libpcap0.8' nft=nftables openssl=openssl \
        /usr/lib/python3/dist-packages/hpack/__init__.py=python3-hpack || true
fi

rm -rf "$tests_log"
mkdir -p "$tests_log"
# A solution filter builds the common references of the chosen projects once.
projects=$(for name in "$@"; do echo "\"tests/$name/HaActors.$name.Tests.csproj\""; done | paste -sd,)
echo "{ \"solution\": { \"path\": \"../../HaActors.sln\", \"projects\": [$projects] } }" >"$tests_log/chosen.slnf"
patiently "building the tests" "$tests_log/build.log" dotnet build "$tests_log/chosen.slnf" "${build_options[@]}" \
    || { cat "$tests_log/build.log" >&2; die "building the tests failed"; }

# isolated NAME COMMAND...: runs a project in its own network namespace if possible, so that it shares no ports with other programs.
# Lab creates its own namespaces, and downloads packages.
isolated() {
    if [ "$1" != Lab ] && unshare --net ip link set lo up 2>/dev/null; then
        unshare --net sh -c 'ip link set lo up && exec "$@"' "$@"
    else "${@:2}"; fi
}

# run NAME...: those of the projects that were chosen, one after the other.
run() {
    local name only
    for name in "$@"; do
        is_chosen "$name" || continue
        say "testing $name"
        only=${filter:-${filters[$name]:-}}
        if [ "$mode" = counterparts ]; then only="${only:+($only)&}FullyQualifiedName~Tests.Counterparts"
        elif [ "$name" = Lab ]; then only="${only:+($only)&}FullyQualifiedName!~Tests.Counterparts"; fi
        isolated "$name" "${priority[@]}" dotnet test "tests/$name/HaActors.$name.Tests.csproj" -c Release --no-build "${test_options[@]}" \
            --logger "trx;LogFileName=$name.trx" ${only:+--filter "$only"} </dev/null || touch "$tests_log/$name.failed"
    done
}
# run_beside_lab NAME...: for projects that only compute, and so do not mind waiting while the Lab tests need the processors.
run_beside_lab() {
    ! is_chosen Lab || priority=(env VSTEST_CONNECTION_TIMEOUT=1800 "$root/tests/spare-time")
    run "$@"
}

# Net keeps two cores busy, and measures. Cluster mostly waits.
run Net Proxy
# Pipelines, so that Ctrl-C ends both sides. Cluster does not run beside Host, whose load would delay its nodes' heartbeats.
run Actors Import >"$tests_log/Actors.log" | run Host
run Cluster >"$tests_log/Cluster.log" | run Embedded Engine
cat "$tests_log/Actors.log" "$tests_log/Cluster.log"
if [ -n "$earlier_build" ]; then
    say "waiting for the build of the previous release"
    wait "$earlier_build" || true
    build_earlier "$previous_release"
    export HA_PREVIOUS_RELEASE=$earlier
fi
run_beside_lab Architecture Config Sim >"$tests_log/Sim.log" | run Lab
cat "$tests_log/Sim.log"

if [ "$mode" = coverage ]; then
    dotnet tool restore >/dev/null
    dotnet reportgenerator "-reports:$tests_log/*/coverage.cobertura.xml" "-targetdir:$artifacts/coverage" \
        '-reporttypes:Html;TextSummary' '-filefilters:-*.g.cs' -verbosity:Error
    grep -E '^[^ ].*%|(Line|Branch) coverage' "$artifacts/coverage/Summary.txt" | tr -s ' '
    say "wrote artifacts/coverage/index.html"
fi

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
