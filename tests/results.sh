# Sourced by tests/run.sh: summarizes the result files in $tests_log.

report_coverage() {
    dotnet tool restore >/dev/null
    dotnet reportgenerator "-reports:$tests_log/*/coverage.cobertura.xml" "-targetdir:$artifacts/coverage" \
        '-reporttypes:Html;TextSummary' '-filefilters:-*.g.cs' -verbosity:Error
    grep -E '^[^ ].*%|(Line|Branch) coverage' "$artifacts/coverage/Summary.txt" | tr -s ' '
    say "wrote artifacts/coverage/index.html"
}

all_results() { cat "$tests_log"/*.trx 2>/dev/null || true; }

# count OUTCOME: from the counters of every result file.
count() { all_results | sed -n "s/.*<Counters .*$1=\"\([0-9]*\)\".*/\1/p" | awk '{ total += $1 } END { print total + 0 }'; }

print_slowest_classes() {
    echo "slowest classes:"
    all_results | sed -nE 's/.*<UnitTestResult .*testName="HaActors\.([[:alnum:]_.]+)\.\w+["(<&].*duration="([0-9:.]+)".*/\1 \2/p' \
        | awk '{ split($2, time, ":"); seconds[$1] += time[1] * 3600 + time[2] * 60 + time[3] }
               END { for (class in seconds) printf "%6.0f s  %s\n", seconds[class], class }' \
        | sort -rn | sed -n 1,10p
}

# A failed test's output can have thousands of lines, so the summary repeats the start of its message and stack trace.
print_failures() {
    all_results | sed -nE '/<UnitTestResult .*outcome="Failed"/,/<\/UnitTestResult>/{
            s/.*testName="([^"]*)".*/failed test: \1/p
            /<Message>/,/<\/StackTrace>/{ s/<[^>]*>//g; s/^ */    /p; }
        }' | awk '/^failed test:/ { lines = 0; tests++ } tests <= 10 && lines++ < 10' | cut -c 1-300
}

# Prints the closing line, and exits with 0 only if tests ran and none failed.
report_results() {
    local total passed failed skipped marker broken=()
    total=$(count total) passed=$(count passed) failed=$(count failed)
    skipped=$((total - passed - failed))
    [ "$total" -eq 0 ] || print_slowest_classes
    if [ "$skipped" -gt 0 ]; then
        echo "skipped:"
        all_results | sed -nE '/outcome="NotExecuted"/,/<\/UnitTestResult>/s/.*<Message>([^<]*).*/\1/p' | sort | uniq -c | sort -rn
    fi
    print_failures
    for marker in "$tests_log"/*.failed; do
        [ ! -f "$marker" ] || broken+=("$(basename "$marker" .failed)")
    done
    [ "$total" -gt 0 ] || broken+=("no test ran")
    if [ ${#broken[@]} -gt 0 ]; then
        [ "$failed" -gt 0 ] || failed=1
        echo "failed: ${broken[*]}"
    fi
    say "the $tier tier took $((SECONDS / 60)) min $((SECONDS % 60)) s"
    echo "$passed passed, $failed failed, $skipped skipped"
    exit $((failed > 0))
}
