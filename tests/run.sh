# Sourced by ./ha test: builds what the chosen tier and projects need, runs the tests and counts the results. See CONTRIBUTING.md, "Tiers".
. "$root/tests/prepare.sh"
. "$root/tests/results.sh"

tests_log=$artifacts/test-results
in_process=(Net Proxy Actors Config Import Host Architecture Embedded Engine Cluster Sim)
tier= filter= coverage=
priority=()
test_options=(--blame-hang-timeout 30min --logger 'console;verbosity=minimal')
if [ $# -ge 2 ] && [ "${*: -2:1}" = --filter ]; then
    filter=${*: -1}
    set -- "${@:1:$#-2}"
fi
case "${1:-}" in
'') tier=quick ;;
quick | full | rest | release)
    tier=$1
    shift
    ;;
counterparts)
    no_more "$@"
    tier=release filter="${filter:+($filter)&}FullyQualifiedName~Tests.Counterparts"
    set -- Lab
    ;;
coverage)
    tier=full coverage=yes
    shift
    [ $# -gt 0 ] || set -- "${in_process[@]}"
    test_options+=(--collect 'XPlat Code Coverage;SingleHit=true')
    ;;
*) tier=full ;;
esac
if [ $# -eq 0 ]; then
    set -- "${in_process[@]}"
    if [ "$(id -u)" -eq 0 ] || [ $tier != quick ]; then set -- "$@" Lab
    else say "not root: leaving out the tests in network namespaces"; fi
fi
for name in "$@"; do
    [ -f "tests/$name/HaActors.$name.Tests.csproj" ] \
        || die "no such tier or test project: $name (quick full rest release; ${in_process[*]} Lab)"
done
chosen=" $* "
is_chosen() { [[ $chosen == *" $1 "* ]]; }

# Without a trait, a Lab test belongs to the full tier and any other test to the quick one.
tier_filter() {
    case $tier:$1 in
    quick:Lab) echo 'Tier=Quick' ;;
    quick:*) echo 'Tier!=Full&Tier!=Release' ;;
    rest:Lab) echo 'Tier!=Quick&Tier!=Release' ;;
    rest:*) echo 'Tier=Full&Tier!=Release' ;;
    full:*) echo 'Tier!=Release' ;;
    release:*) echo 'Tier=Release|Tier=Timed' ;;
    esac
}

# isolated NAME COMMAND...: runs a project in its own network namespace if possible, so that it shares no ports with other programs.
# Lab creates its own namespaces, and downloads packages.
isolated() {
    if [ "$1" != Lab ] && unshare --net ip link set lo up 2>/dev/null; then
        unshare --net sh -c 'ip link set lo up && exec "$@"' "$@"
    else "${@:2}"; fi
}

# run NAME...: those of the projects that were chosen, one after the other.
run() {
    local name
    for name in "$@"; do
        is_chosen "$name" || continue
        # Starting a project without a matching test would only cost time.
        [[ $tier =~ quick|full ]] || [ "$name" = Lab ] || grep -rqE 'Trait\("Tier"' "tests/$name" || continue
        say "testing $name"
        isolated "$name" "${priority[@]}" dotnet test "tests/$name/HaActors.$name.Tests.csproj" -c Release --no-build "${test_options[@]}" \
            --results-directory "$tests_log" --logger "trx;LogFileName=$name.trx" --filter "${filter:+($filter)&}($(tier_filter "$name"))" \
            </dev/null && [ -f "$tests_log/$name.trx" ] || touch "$tests_log/$name.failed"
    done
}

# run_in_spare_time NAME...: for projects that only compute, and so do not mind waiting while other tests need the processors.
run_in_spare_time() {
    priority=(env VSTEST_CONNECTION_TIMEOUT=1800 "$root/tests/spare-time")
    run "$@"
}

run_tests_that_wait() {
    run Net Proxy
    # Cluster does not run beside Host, whose load would delay its nodes' heartbeats.
    run ${beside_host:-} >"$tests_log/Actors.log" | run Host
    cat "$tests_log/Actors.log"
    run Cluster Engine Lab
}

need_sdk
choose_packages
rm -rf "$tests_log"
mkdir -p "$tests_log"
prepare_tests "$@"

# The tests of Actors that the quick tier leaves out only compute.
if [ $tier = rest ]; then in_spare_time=Actors; else beside_host=Actors; fi
# A pipeline, so that Ctrl-C ends both sides.
run_in_spare_time Import Embedded Config Architecture Sim ${in_spare_time:-} >"$tests_log/spare-time.log" | run_tests_that_wait
cat "$tests_log/spare-time.log"

[ -z "$coverage" ] || report_coverage
report_results
