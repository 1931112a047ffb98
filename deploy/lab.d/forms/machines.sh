# shellcheck shell=bash
# Hosts as virtual machines, each a process in the switch's namespace, on the kernel of deploy/kernel; namespaces.sh has the same functions for
# hosts that are namespaces. Inside, a host is a namespace as well, and these scripts, which a machine sees as all files of this one, do there what
# they do here ('there'). They get in over a cable of their own: it holds when the host's is cut, and is no part of the host. Whoever is in is out
# again a minute after the machine has stopped answering.

# The least that has something to lose: each costs as much as it has memory, and is slow.
usual_managers=1
usual_workers=2

# For its driver, a card is broken for good when what it is plugged into goes down.
cable_in=(master br0)
cable_out=(nomaster)

prepare_form() {
    install_packages "${machine_packages[@]}"
    "$here/kernel/build" >/dev/null
    make_login
}

# A terminal when there is one. The words are quoted for the shell there, whose home is read-only.
# shellcheck disable=SC2016 # expanded by the inner shell
reach_node() {
    reach=(nsenter --net="/run/netns/$switch" -- env "HOME=$lab_state/login" bash -c
        '[[ ! -t 0 ]] || terminal=-t; exec dbclient -K 20 ${terminal-} "root@$0" "HOME=/tmp ${*@Q}"' "$machine_address")
}

there() { "${reach[@]}" "$here/lab.d/forms/machine" call "$lab" "$node" "$@"; }

machine_pid() { recorded_process "$lab_run/$node.machine"; }

host_is_up() { machine_pid >/dev/null; }

host_is_down() { echo "off: '$lab_command start $node' starts it"; }

# Switches the machine on when it is off; what it has on its disk is still there.
make_host() {
    if host_is_up; then
        there shape_cable
        return
    fi
    make_disk
    make_cables
    # Rarely one stands still while it boots.
    for _ in 1 2; do
        switch_on
        if wait_until 120 machine_answers_or_died && host_is_up; then return; fi
        end_host
    done
    die "the virtual machine of $node does not start: see '$lab_command logs $node'"
}

machine_answers_or_died() { ! host_is_up || timeout 20 "${reach[@]}" true </dev/null 2>/dev/null; }

# The home of who gets in: a key for these scripts, and one for the machines, which they know them by.
make_login() {
    local login=$lab_state/login keys=$lab_state/login/.ssh key
    [[ ! -e $keys/known_hosts ]] || return 0
    mkdir -p "$keys"
    rm -f "$keys/id_dropbear" "$login/host_key"
    dropbearkey -t ed25519 -f "$keys/id_dropbear" 2>&1 | grep ^ssh- >"$keys/authorized_keys"
    key=$(dropbearkey -t ed25519 -f "$login/host_key" 2>&1 | grep ^ssh-)
    sed "s|^root:.*|root:x:0:0::$login:/bin/bash|" /etc/passwd >"$login/passwd"
    printf "%s ${key% *}\n" 10.98.0.{11..70} >"$keys/known_hosts"
}

# For all that outlives a power failure. It takes as much room as is used.
make_disk() {
    mkdir -p "$node_state"
    [[ ! -e $node_state.disk ]] || return 0
    (umask 077 && truncate --size 16G "$node_state.disk.new") # the keys of the node are in there
    mkfs.ext4 -q -E assume_storage_prezeroed=1 "$node_state.disk.new"
    mv "$node_state.disk.new" "$node_state.disk"
}

make_cables() {
    ! ip -n "$switch" link show "$node" >/dev/null 2>&1 || return 0
    ip -n "$switch" tuntap add dev "$node" mode tap
    ip -n "$switch" link set "$node" master br0 up
    ip -n "$switch" tuntap add dev "$node-own" mode tap
    ip -n "$switch" address add 10.98.0.1 peer "$machine_address" dev "$node-own"
    ip -n "$switch" link set "$node-own" up
}

# The machine's console goes to the node's log, and so does what clusterd says.
switch_on() {
    local memory netem number place
    source "$lab_state/machines"
    number=$(printf %02x "${address##*.}")
    place=$(lab_nodes | grep -nxF "$node" | cut -d: -f1)
    with_standard_files nsenter --net="/run/netns/$switch" -- env "MEMORY=$memory" "PROCESSOR=$place" \
        "KERNEL_OPTIONS=umid=$node uml_dir=$lab_run/machines ubda=$node_state.disk $(card 0 "$node" "$number") $(card 1 "$node-own" "$number")" \
        setsid -f bash -c "$record_process"'; exec "$@"' - "$lab_run/$node.machine" \
        "$here/kernel/boot" "$here/lab.d/forms/machine" run "$lab" "$node" </dev/null >>"$node_log" 2>&1
    wait_until 60 test -s "$lab_run/$node.machine" || die "the virtual machine of $node did not start: see '$lab_command logs $node'"
}

# card INDEX DEVICE NUMBER: a network card whose cable ends there, always with the same address.
card() { echo "vec$1:transport=tap,ifname=$2,depth=128,gro=1,mac=02:00:0a:6$1:00:$3"; }

# A power failure: the signal makes the kernel end its processes, and it writes nothing more to its disk.
end_host() {
    local pid
    pid=$(machine_pid) || return 0
    # shellcheck disable=SC2046 # a list
    end_processes TERM 10 "$pid" || kill_processes "the virtual machine of $node" $(with_descendants <<<"$pid")
    rm -f "$lab_run/$node.machine"
}

# Its memory was its own.
forget_host() { :; }
