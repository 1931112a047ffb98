# shellcheck shell=bash
# Hosts as namespaces of this machine. machines.sh has the same functions for hosts that are machines of their own.

usual_managers=3
usual_workers=2
cable_in=(up)
cable_out=(down)

# What hosts of this form need beside the lab's packages.
prepare_form() { :; }

# Sets $reach to what a command line begins with to run where the current node is.
reach_node() { reach=(); }

# there FUNCTION…: runs a function of these scripts where the current node's processes are.
there() { "$@"; }

host_is_up() { network_exists "$netns"; }

# What a host is that is not up, and what helps.
host_is_down() { echo "gone, as after a restart of this machine: '$lab_command up' creates it again"; }

make_host() { make_namespaces; }

# Gives the current node's network its cable, as eth0. Its hardware address is the same after a reboot.
plug_in() {
    ip -n "$switch" link add "$node" type veth peer name eth0 address "$(hardware_address "$address")" netns "$netns"
    ip -n "$switch" link set "$node" master br0 up
}

# The machine's kernel outlives the host, and must not answer its peers' path probes. The next daemon creates the devices again.
end_host() {
    local probes
    kill_node_processes
    for probes in "$node_run"/paths/{plain,encrypted}; do
        nsenter --net="$probes" ip link delete tunnel 2>/dev/null || true
    done
}

# What a machine has no more after its power was gone, beside its processes.
forget_host() {
    remove_cgroups
    unmount_below "$node_state"
    unmount_below "$node_run"
    ! mountpoint -q "$node_uts" || umount "$node_uts"
    rm -rf --one-file-system "${node_run:?}" "/run/containerd/runc/$container_namespace"
    # The cable first: with the network alone, the kernel would take its time with it.
    ip -n "$switch" link delete "$node" 2>/dev/null || true
    ! network_exists "$netns" || ip netns delete "$netns"
}
