# shellcheck shell=bash
# Records where the time of a test run goes.

phase_times=()
phase_began=0
read -r phase_cpu_times </proc/stat

# Prints the state of the machine during this phase, which tells a slow test from a slow or full machine.
describe_machine() {
    awk -v free="$(df --block-size=G --output=avail /var/lib | tr -dc 0-9)" '
        NR == 1 { split($0, before) }
        NR == 2 {
            for (column = 2; column <= 9; column++) total += spent[column] = $column - before[column]
            percent = total > 0 ? 100 / total : 0
            printf "CPUs %d%% idle, %d%% waiting for disks, %d%% stolen; %d GiB of disk free\n",
                spent[5] * percent, spent[6] * percent, spent[9] * percent, free
            exit
        }' - /proc/stat <<<"$phase_cpu_times"
}

# end_phase NAME [NOTE]: the time since the end of the previous phase was spent on this one.
end_phase() {
    phase_times+=("$(printf '%6d s  %-10s  %s%s' $((SECONDS - phase_began)) "$1" "$(describe_machine)" "${2:+ ($2)}")")
    phase_began=$SECONDS
    read -r phase_cpu_times </proc/stat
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
            result = $0 ~ /^[^>]* outcome="Failed"/ ? " (failed)" : ""
            match($0, /testName="[^"(]*/)
            name = substr($0, RSTART, RLENGTH)
            sub(/^[^.]*\.[^.]*\./, "", name)
            printf "%6d s  %s%s\n", time[1] * 3600 + time[2] * 60 + time[3], name, result
        }' "$1" | sort -rn | sed -n "1,$2p"
}
