# shellcheck shell=bash
# Runs a suite and counts its results.
# shellcheck disable=SC2154 # deploy/test and common.sh set the other variables

results=$top/out/test-results
passed=0 failed=0 skipped=0
failed_suites=()

# A suite in which no test starts or ends for this long is aborted, and names the tests that were running.
# It is longer than the limit of any single test.
hang_timeout=35min

# run_tests SUITE: prints a line for each test.
run_tests() (
    local project filter run=dotnet_as_caller watch=(--blame-hang-timeout "$hang_timeout" --blame-hang-dump-type none)
    project=$(project_of "$1")
    filter=$(filter_of "$1")
    "prepare_$1"
    provide_programs "$1"
    ! needs_root "$1" || run=$DOTNET_ROOT/dotnet
    [[ $project == Cluster.LabTests ]] || tune_runtime_for_tests
    # One test of these may take hours.
    [[ $1 != stock && ! -v LAB_SOAK_MINUTES ]] || watch=()
    # CLUSTER_DEPLOY_TEST turns off skipping (see tests/Cluster.UnitTests/Skipping).
    CLUSTER_DEPLOY_TEST=1 "$run" test "$top/tests/$project/bin/Release/net10.0/$project.dll" --nologo "${watch[@]}" \
        --filter "($filter)${expression:+&($expression)}" --results-directory "$results" \
        --logger "trx;LogFileName=$1.trx" --logger "console;verbosity=normal" </dev/null
)

# count_tests LOG Passed|Failed|Skipped: that number in the runner's summary.
count_tests() {
    local count
    count=$(sed -nE "/^Total tests: /,\$s/^ +$2: ([0-9]+)\$/\\1/p" "$1" | tail -n 1)
    echo "${count:-0}"
}

# Of the tests that pass, only those of ten seconds or more are worth a line.
hide_quick_tests() {
    grep --line-buffered -avE '^  Passed .*\[(< 1 ms|[0-9]+ ms|[0-9] s)\]$|^\[xUnit\.net |^$' || true
}

# run_suite SUITE: adds to the totals.
run_suite() {
    local log=$results/$1.log status=0 good bad left_out
    step "suite $1"
    # As a job: on the left of ||, bash would go on after a step that fails.
    { trap - ERR; run_tests "$1" 2>&1 | as_caller tee "$log" | hide_quick_tests; } &
    wait $! || status=$?
    good=$(count_tests "$log" Passed)
    bad=$(count_tests "$log" Failed)
    left_out=$(count_tests "$log" Skipped)

    if ((bad == 0 && status != 0)); then
        warn "$1: the suite ended with code $status: see the messages above"
        bad=1
    elif ((good + bad == 0)) && [[ -z $expression ]]; then
        warn "$1: the suite has no test"
        bad=1
    elif ((bad == 0 && left_out > 0)) && [[ $1 != long ]]; then
        warn "$1: tests were skipped, which only the suite long allows"
        bad=1
    fi

    passed=$((passed + good)) failed=$((failed + bad)) skipped=$((skipped + left_out))
    ((bad == 0)) || failed_suites+=("$1")
}

choose_fresh_seeds() {
    # Eight digits keep the simulation below the seeds that select special scenarios (see SimulationWorld).
    local base=$((SRANDOM % 100000000))
    fresh_seeds=(
        "SIMULATION_SEED=${SIMULATION_SEED:-$((base * 1000))}" "COMPOSE_FUZZ_SEED=${COMPOSE_FUZZ_SEED:-$((base * 1000000))}"
        "RAFT_SEEDS=${RAFT_SEEDS:-$base-$((base + 249))}" "LAB_SEED=${LAB_SEED:-$base}")
    export "${fresh_seeds[@]}"
    step "seeds: ${fresh_seeds[*]}"
}

# For somebody who has only the last lines: each failed test with the start of its message.
print_verdict() {
    local suite
    for suite in "${failed_suites[@]}"; do
        grep -a -A 12 '^  Failed ' "$results/$suite.log" | cut -c 1-400 || true
    done
    ((failed == 0)) || echo "To repeat what failed: sudo ${fresh_seeds[*]:+${fresh_seeds[*]} }deploy/test ${failed_suites[*]}"
    printf '%d passed, %d failed, %d skipped\n' "$passed" "$failed" "$skipped"
}
