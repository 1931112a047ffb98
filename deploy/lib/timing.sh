# shellcheck shell=bash
# Records where the time of a test run goes.

phase_times=()
phase_began=0

# end_phase NAME [NOTE]: the time since the end of the previous phase was spent on this one.
end_phase() {
    phase_times+=("$(printf '%6d s  %s%s' $((SECONDS - phase_began)) "$1" "${2:+ ($2)}")")
    phase_began=$SECONDS
}

print_phase_times() {
    echo "Time of each phase:"
    printf '%s\n' "${phase_times[@]}"
    printf '%6d s  in all\n' "$SECONDS"
}

# print_slowest_tests TRX_FILE COUNT
print_slowest_tests() {
    awk -v RS='<UnitTestResult ' '
        NR > 1 && match($0, / duration="[^"]*/) {
            split(substr($0, RSTART + 11, RLENGTH - 11), time, ":")
            match($0, /testName="[^"(]*/)
            name = substr($0, RSTART, RLENGTH)
            sub(/^[^.]*\.[^.]*\./, "", name)
            printf "%6d s  %s\n", time[1] * 3600 + time[2] * 60 + time[3], name
        }' "$1" | sort -rn | sed -n "1,$2p"
}
