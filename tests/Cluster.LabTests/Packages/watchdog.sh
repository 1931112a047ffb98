#!/usr/bin/env bash
# usage: unshare --mount --net watchdog.sh UNIT PROGRAMS
# Runs the unit unchanged under a systemd user manager, freezes the daemon, and expects a new one with the same cluster.
set -euo pipefail
unit=$1 programs=$2

fail() { echo "watchdog.sh: $*" >&2; exit 1; }

# soon COMMAND...: repeats it until it succeeds. The limit only ends a broken test.
soon() {
    for _ in {1..600}; do
        ! "$@" || return 0
        sleep 0.5
    done
    fail "still failing after five minutes: $*"
}

if [[ $$ != 1 ]]; then
    # systemd takes over the cgroup in which it starts, so it gets a new one.
    mount -t tmpfs none /sys/fs/cgroup
    mount -t cgroup2 none /sys/fs/cgroup
    cgroup=$(mktemp -d /sys/fs/cgroup/cluster-watchdog-XXXXXX)
    trap 'soon find "$cgroup" -type d -delete' EXIT
    (
        echo 0 >"$cgroup/cgroup.procs"
        exec unshare --mount --pid --fork --kill-child --mount-proc "$0" "$@"
    )
    exit
fi

mount -t tmpfs none /run
mkdir -p /run/{systemd/system,user,units,bin}
ln -s "$programs"/{cluster,clusterd} /run/bin/
mount -t overlay -o lowerdir=/run/bin:/usr/bin none /usr/bin
mount -t tmpfs none /etc/default
echo 'CLUSTERD_OPTIONS=--state-dir /run/state' >/etc/default/clusterd
cp "$unit" /run/units/
for target in default basic; do echo '[Unit]' >"/run/units/$target.target"; done
ip link set lo up
export HOME=/run/user XDG_RUNTIME_DIR=/run/user SYSTEMD_UNIT_PATH=/run/units
unset DBUS_SESSION_BUS_ADDRESS CLUSTER_SOCKET

show() { systemctl --user show --value --property "$1" clusterd; }
differs() { [[ $(show "$1") != "$2" ]]; }

/lib/systemd/systemd --user --log-target console --default-standard-output inherit >/run/systemd.log 2>&1 &
trap 'cat /run/systemd.log >&2' EXIT
soon test -S /run/user/systemd/private
systemctl --user start clusterd
soon test -S /run/cluster/clusterd.sock
cluster node init --advertise-addr 127.0.0.1 >/dev/null
echo kept | cluster config create before-the-hang -

soon differs WatchdogTimestampMonotonic "$(show WatchdogTimestampMonotonic)"
[[ $(show NRestarts) == 0 ]] || fail "systemd restarted a daemon that worked"

kill -STOP "$(show MainPID)"
soon differs NRestarts 0
soon cluster config inspect before-the-hang
