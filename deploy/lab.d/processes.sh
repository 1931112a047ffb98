# shellcheck shell=bash
# Ends processes and waits until they have released their files, locks and mounts.
# A process is written as "PID START_TIME", because the kernel reuses process ids.

# living_processes PID…: prints those that have not ended, one per line.
living_processes() {
    local pid stat fields state threads start_time
    for pid; do
        read -r stat 2>/dev/null <"/proc/$pid/stat" || continue
        # The name in parentheses may contain spaces.
        read -ra fields <<<"${stat##*) }"
        state=${fields[0]} threads=${fields[17]:-0} start_time=${fields[19]:-}
        # The state is that of the main thread. Files stay open until the last thread has ended.
        if [[ $state != [ZX] ]] || ((threads > 1)); then
            echo "$pid $start_time"
        fi
    done
}

# have_ended PROCESSES: whether all lines of an earlier 'living_processes' have ended.
have_ended() {
    local process
    while read -r process; do
        [[ -z $process || $(living_processes "${process% *}") != "$process" ]] || return 1
    done <<<"$1"
}

# end_processes SIGNAL SECONDS PID…: sends the signal, and fails unless all end within that time.
end_processes() {
    local signal=$1 seconds=$2 processes
    shift 2
    processes=$(living_processes "$@")
    kill "-$signal" "$@" 2>/dev/null || true
    wait_until "$seconds" have_ended "$processes"
}

# kill_processes NAME PID…: ends them with SIGKILL. NAME is for the error message.
kill_processes() {
    end_processes KILL 60 "${@:2}" || die "$1 (process ${*:2}) is still there a minute after SIGKILL"
}
