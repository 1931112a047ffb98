# shellcheck shell=bash
# shellcheck disable=SC2154 # shares its variables with the scripts of deploy/lab
# Runs the dockerd of Debian testing on a host of a lab, without installing it and without letting it write outside the lab.

# Links Docker's programs, with its containerd and runc, and iptables into the lab's program directory, and the libraries of iptables into
# $lab_state/lib.
unpack_docker() {
    local docker iptables package directory name
    docker=$(unpack_debian_testing docker)
    iptables=$(unpack_package iptables)

    mkdir -p "$lab_state"/{bin,lib}
    echo "$lab_state/bin" >"$lab_state/programs"
    ln -s "$docker"/bin/* "$lab_state/bin/"
    ln -s /usr/bin/tini-static "$lab_state/bin/docker-init"
    for name in iptables ip6tables; do
        ln -s "$iptables/usr/sbin/xtables-nft-multi" "$lab_state/bin/$name"
    done
    ln -s "$iptables"/usr/lib/*/xtables "$lab_state/lib/"
    for package in "${docker_libraries[@]}"; do
        directory=$(unpack_package "$package")
        find "$directory" -name '*.so.*' -exec ln -s -t "$lab_state/lib" {} +
    done
}

# dockerd and containerd write to fixed paths in /etc, /opt, /run and, despite --data-root, /var/lib/docker. So each host
# gets its own in a mount namespace. Its /sys must show its own network devices, or dockerd pauses for each endpoint
# instead of reading the state of the bridge. The arguments are $node_state, $node_run, $lab_state, and the command.
# shellcheck disable=SC2016 # expanded by the inner shell
with_private_directories='
    mount --no-mtab -t sysfs sysfs /opt
    mount --no-mtab --rbind /sys/fs/cgroup /opt/fs/cgroup
    mount --no-mtab --move /opt /sys
    mount --no-mtab -t overlay overlay -o "lowerdir=/etc,upperdir=$1/etc,workdir=$1/etc.work" /etc
    mount --no-mtab -t tmpfs tmpfs /opt
    mount --no-mtab --bind "$2" /run
    mount --no-mtab --bind "$3" "$1$3"
    mount --no-mtab --rbind "$1/var/lib" /var/lib
    shift 3
    exec "$@"'

# Starts the current node's dockerd with default settings, and waits until it responds. It starts its own containerd.
start_dockerd() {
    local environment=(
        "PATH=$program_path" "LD_LIBRARY_PATH=$lab_state/lib" "XTABLES_LIBDIR=$lab_state/lib/xtables"
        DOCKER_SERVICE_PREFER_OFFLINE_IMAGE=1 # otherwise every task tries to pull, even if the node has the image
        container=swarm-lab                   # otherwise dockerd loads an AppArmor profile into this machine's kernel
    )
    mkdir -p "$node_state"/{etc/docker,etc.work} "$node_state$lab_state" "$node_run"
    # These hide this machine's own settings.
    echo '{}' >"$node_state/etc/docker/daemon.json"
    echo 'nameserver 127.0.0.1' >"$node_state/etc/resolv.conf"

    # The lab finds a host's containers by their cgroup, which the systemd driver would name differently.
    with_standard_files on_node env -i "${environment[@]}" setsid -f \
        unshare --mount --propagation private \
        bash -ec "$with_private_directories" - "$node_state" "$node_run" "$lab_state" \
        dockerd --group root --exec-opt native.cgroupdriver=cgroupfs --cgroup-parent "/$container_namespace" \
        </dev/null >>"$node_log" 2>&1
    if ! wait_until 120 dockerd_responds; then
        tail -n 20 "$node_log" >&2
        die "dockerd on $node did not respond within 120 seconds: see its log above"
    fi
}

dockerd_responds() {
    [[ -S $node_run/docker.sock ]] && on_node docker version >/dev/null 2>&1
}
