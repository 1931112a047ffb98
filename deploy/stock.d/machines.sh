# shellcheck shell=bash
# Boots and stops the machines of deploy/stock, and connects them.
# shellcheck disable=SC2154 # $cache, $tools and $image come from images.sh

name=${STOCK_NAME:-stock}
[[ $name =~ ^[a-z][a-z0-9]*$ ]] || bad_usage "STOCK_NAME must be lowercase letters and digits, not '$name'"
directory=/var/lib/cluster-stock/$name
namespace=cluster-stock-$name
boot_timeout_seconds=1200

# These spare an emulated CPU work and timeouts. They switch off nothing that containers use.
kernel_options=(
    root=/dev/vda rw quiet mitigations=off nowatchdog cryptomgr.notests init_on_alloc=0 net.ifnames=0
    systemd.default_timeout_start_sec=900 systemd.ssh_auto=no systemd.getty_auto=no
)

create_network() {
    [[ ! -e /run/netns/$namespace ]] || return 0
    mkdir -p "$directory/bin"
    ip netns add "$namespace"
    ip -n "$namespace" link set lo up
    ip -n "$namespace" link add machines up type bridge
    ip -n "$namespace" address add 192.168.77.254/24 dev machines
    configure_ssh
}

# ssh finds its configuration in the user's real home, so a wrapper on the PATH names this one.
configure_ssh() {
    local number
    for number in {1..9}; do
        printf 'Host vm%s\n    HostName 192.168.77.%s\n' "$number" "$number"
    done >"$directory/ssh_config"
    cat >>"$directory/ssh_config" <<TEXT
Host *
    User admin
    IdentityFile $cache/key
    UserKnownHostsFile $directory/known_hosts
    StrictHostKeyChecking accept-new
    LogLevel ERROR
    ConnectTimeout 60
    ServerAliveInterval 30
TEXT
    printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$directory/ssh_config" |
        install -m 755 /dev/stdin "$directory/bin/ssh"
}

exec_in_network() {
    [[ -e /run/netns/$namespace ]] || die "there is no machine: boot one with 'sudo $program up 1'"
    PATH=$directory/bin:$PATH exec nsenter --net="/run/netns/$namespace" -- "$@"
}

is_running() {
    local pid
    pid=$(cat "$directory/vm$1.pid" 2>/dev/null) && grep -qsF "$directory/vm$1.pid" "/proc/$pid/cmdline"
}

answers() { (exec_in_network ssh "root@vm$1" true </dev/null 2>/dev/null); }

# boot_machine NUMBER ARCHITECTURE
boot_machine() {
    local deadline=$((SECONDS + boot_timeout_seconds))
    mkdir -p "$directory"
    (flock 9; create_network) 9>"$directory/lock" # several machines may boot at once
    is_running "$1" || start_qemu "$1" "$2"
    until answers "$1"; do
        is_running "$1" || die "QEMU of vm$1 has ended: see '$program console $1'"
        ((SECONDS < deadline)) || die "vm$1 does not answer after $boot_timeout_seconds s: see '$program console $1'"
        sleep 3
    done
}

start_qemu() {
    local number=$1 machine=$directory/vm$1 emulator options=("${kernel_options[@]}" "systemd.hostname=vm$1")
    if [[ $2 == amd64 ]]; then
        emulator=(qemu-system-x86_64 -cpu Nehalem)
        # A busy host spoils the guest's own measurement of its clock rate.
        options+=(console=ttyS0 no_timer_check tsc=reliable)
        options+=("$(awk '/MHz/ { print "tsc_early_khz=" int($4 * 1000); exit }' /proc/cpuinfo)")
    else
        emulator=(qemu-system-aarch64 -machine virt -cpu cortex-a72)
        options+=(console=ttyAMA0)
    fi
    [[ -e $machine.img ]] || cp --sparse=always "$image/disk.img" "$machine.img"
    if ! ip -n "$namespace" link show "vm$number" &>/dev/null; then
        ip -n "$namespace" tuntap add "vm$number" mode tap
        ip -n "$namespace" link set "vm$number" master machines up
    fi
    with_standard_files run_qemu "${emulator[@]}" -accel tcg -m 2G -nodefaults -display none \
        -daemonize -pidfile "$machine.pid" -serial "file:$machine.console" \
        -kernel "$image/vmlinuz" -initrd "$image/initrd.img" -append "${options[*]}" \
        -drive "file=$machine.img,format=raw,if=virtio,cache=unsafe" -device virtio-rng-pci \
        -netdev user,id=nat,restrict=on -device virtio-net-pci,netdev=nat,romfile=,mac=52:54:00:00:76:15 \
        -netdev "tap,id=lan,ifname=vm$number,script=no,downscript=no" \
        -device "virtio-net-pci,netdev=lan,romfile=,mac=52:54:00:00:77:0$number" </dev/null
}

# run_qemu PROGRAM ARGUMENT…: in its own root directory, which sees the machines' files at their usual paths.
run_qemu() {
    # shellcheck disable=SC2016 # for the inner shell
    nsenter --net="/run/netns/$namespace" -- unshare --mount bash -ec '
        root=$1
        for shared in /dev /proc "$2" "$3"; do
            mkdir -p "$root$shared"
            mount --rbind "$shared" "$root$shared"
        done
        shift 3
        exec chroot "$root" "$@"' - "$tools" "$directory" "$image" "$@"
}

stop_machine() {
    is_running "$1" || return 0
    kill -KILL "$(<"$directory/vm$1.pid")"
    wait_until 60 is_stopped "$1" || die "QEMU of vm$1 does not end"
}

is_stopped() { ! is_running "$1"; }

remove_machines() {
    local number
    for number in {1..9}; do stop_machine "$number"; done
    [[ ! -e /run/netns/$namespace ]] || ip netns delete "$namespace"
    rm -rf "$directory"
}
