# shellcheck shell=bash
# What every script in deploy/ needs: messages, root, and the places in the tree. Sourced, never run.

top=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
program=${program:-$(basename "$0")}

# A command that fails unforeseen ends the script; say which, instead of ending in silence.
set -E
trap 'warn "unexpected failure in ${BASH_SOURCE[0]##*/} line $LINENO: $BASH_COMMAND"' ERR

# What these scripts build, out of git's sight. CLUSTER_OUT may name a directory that several clones share: whatever is
# kept there carries the hash of its sources in its name.
out=${CLUSTER_OUT:-$top/out}

step() { printf '==> %s\n' "$*" >&2; }
warn() { printf '%s: %s\n' "$program" "$*" >&2; }

# One line that says what to do; every error of these scripts goes through here.
die() { warn "$*"; exit 1; }

# bad_usage MESSAGE: like die, with the exit code of a wrong call.
bad_usage() { warn "$1 (see '$program --help')"; exit 2; }

require_root() {
    [[ $EUID -eq 0 ]] || die "needs root for namespaces and containers: run it as 'sudo $0'"
}

# Runs a command as the user who called sudo, so that a build leaves no files of root in that user's tree.
as_caller() {
    local home
    if [[ $EUID -eq 0 && -n ${SUDO_USER:-} && $SUDO_USER != root && $(stat -c %U "$top") == "$SUDO_USER" ]]; then
        home=$(getent passwd "$SUDO_USER" | cut -d: -f6)
        runuser -u "$SUDO_USER" -- env HOME="$home" "$@"
    else
        "$@"
    fi
}

# wait_until SECONDS COMMAND…: polls until the command succeeds; fails when the time is over.
wait_until() {
    local deadline=$((SECONDS + $1))
    shift
    until "$@"; do
        ((SECONDS < deadline)) || return 1
        sleep 0.1
    done
}

# Runs a command with nothing open but its standard files: what it leaves running (a daemon, a compiler server) must hold neither this
# script's locks nor the caller's pipes.
with_standard_files() (
    for entry in "/proc/$BASHPID/fd"/*; do
        entry=${entry##*/}
        ((entry <= 2)) || exec {entry}>&-
    done
    "$@"
)

# Before a command: it gets what others leave of the cores. The kernel divides these between sessions first, so it has one of its own.
# shellcheck disable=SC2016 # for the inner shell
giving_way=(setsid --wait sh -c '[ ! -w /proc/self/autogroup ] || echo 19 >/proc/self/autogroup; exec nice -n 19 "$@"' sh)

# Process ids on stdin; these and all below them on stdout, but never this script.
with_descendants() {
    local seeds
    seeds=$(tr '\n' ' ')
    ps -e -o pid=,ppid= | awk -v self=$$ -v seeds="$seeds" '
        { parent[$1] = $2 }
        END {
            count = split(seeds, seed, " ")
            for (i = 1; i <= count; i++) wanted[seed[i]] = 1
            for (pid in parent) {
                for (p = pid; p in parent && p != 1; p = parent[p]) if (p in wanted) { if (pid != self) print pid; break }
            }
        }'
}
