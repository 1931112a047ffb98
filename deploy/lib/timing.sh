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

# end_phase NAME: the time since the end of the previous phase was spent on this one.
end_phase() {
    phase_times+=("$(printf '%6d s  %-10s  %s' $((SECONDS - phase_began)) "$1" "$(describe_machine)")")
    phase_began=$SECONDS
    read -r phase_cpu_times </proc/stat
}

# print_phase_times [BUDGET_SECONDS]
print_phase_times() {
    echo "Time of each phase:"
    printf '%s\n' "${phase_times[@]}"
    printf '%6d s  in all%s\n' "$SECONDS" "${1:+, of a budget of $1 s}"
    ((SECONDS <= ${1:-SECONDS})) || echo "That is over the budget. A test that enters the gate displaces others of equal time."
}
