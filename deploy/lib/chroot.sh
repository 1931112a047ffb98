# shellcheck shell=bash
# Whoever joins a container's mount namespace, as 'runc exec' does for health checks, gets that namespace's root. In a system that was entered with
# chroot this is the machine outside. So labs and tests run in a namespace of their own there, whose root is this system's.

# leave_chroot ARGUMENTS…: in a chroot, runs this script again in that namespace, the same one every time; returns otherwise.
leave_chroot() {
    local namespace=/run/cluster-lab.root/mnt outside here_and_there
    [[ $EUID -eq 0 && -z ${CLUSTER_LAB_ROOT:-} ]] || return 0
    find_outside
    here_and_there=$("${outside[@]}" ".$(realpath "$(command -v stat)")" -c %d:%i / . 2>/dev/null | sort -u | wc -l) || here_and_there=unknown
    # Scripts that this one starts need not look again.
    [[ $here_and_there == 2 ]] || { export CLUSTER_LAB_ROOT=1; return 0; }
    [[ -e $namespace ]] || make_own_root "$namespace" ||
        die "this is a chroot, where containers work only when its directory is a mount point:" \
            "run 'mount --bind DIR DIR' outside it, then try again"
    # shellcheck disable=SC2016 # expanded by the inner shell
    CLUSTER_LAB_ROOT=1 exec nsenter --mount="$namespace" -- bash -c 'cd "$1" && shift && exec "$@"' - "$PWD" "$here/${0##*/}" "$@"
}

# Sets $outside to what runs a program, whose path begins with a dot, from this system's root in that of the mount namespace. Libraries are looked for
# there, so it is started with this system's loader.
find_outside() {
    local loader
    loader=$(realpath /lib*/ld-linux*.so.* | head -n 1)
    outside=(nsenter --mount=/proc/self/ns/mnt --wd=/ ".$loader" --library-path ".${loader%/*}")
}

# Only who is outside can change a root. Pinned here, not by 'unshare --mount=FILE', which in Debian 12 may look before there is a namespace.
# A namespace can be pinned in older ones only, and newer kernels count them for each CPU: one made on ours is newer, so all have their turn.
make_own_root() {
    local directory=${1%/*} made= processor
    mkdir -p "$directory"
    mount --bind "$directory" "$directory"
    mount --make-private "$directory"
    : >"$1"
    for ((processor = 0; processor < $(nproc --all); processor++)); do
        # shellcheck disable=SC2016 # expanded by the inner shell
        coproc own_root {
            exec taskset --cpu-list "$processor" \
                unshare --mount --propagation private bash -ec '"$@" . mnt; umount --lazy /mnt; echo made; read -r' - \
                "${outside[@]}" ".$(realpath "$(command -v pivot_root)")"
        }
        # shellcheck disable=SC2154 # set by coproc
        read -r made <&"${own_root[0]}" && mount --bind "/proc/$own_root_PID/ns/mnt" "$1" 2>/dev/null && return
        kill "$own_root_PID" 2>/dev/null || true
        wait "$own_root_PID" 2>/dev/null || true
    done
    umount "$directory"
    rm -r "$directory"
    return 1
}
