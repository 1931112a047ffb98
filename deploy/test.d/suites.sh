# shellcheck shell=bash
# The suites: which tests each has, and what it needs. A test names its suites with [Trait("Suite", "NAME")].
# 'prepare_SUITE' fetches what is missing, and exports the variables by which the tests find it.
# shellcheck disable=SC2034,SC2154 # shared with deploy/test

gate_suites=(unit pools seeds smoke)
gate_budget_seconds=900
# Without seeds and smoke, whose tests are also in others.
all_suites=(unit pools fuzzing simulation traefik hosts cluster clients data setup upgrade soak machines)

project_of() {
    case $1 in
        unit | pools | fuzzing | traefik) echo Cluster.UnitTests ;;
        seeds | simulation | planted) echo Cluster.Simulation ;;
        *) echo Cluster.LabTests ;;
    esac
}

# Most unit tests and simulations have no trait.
filter_of() {
    case $1 in
        unit) echo 'Suite=unit|(Suite!=pools&Suite!=traefik)' ;;
        simulation) echo 'Suite!=planted' ;;
        *) echo "Suite=$1" ;;
    esac
}

needs_root() { [[ $1 == pools || $(project_of "$1") == Cluster.LabTests ]]; }

# provide_programs SUITE: builds what its nodes run, unless that is cached, and exports where it is.
provide_programs() {
    [[ $(project_of "$1") == Cluster.LabTests ]] || return 0
    if [[ $1 == smoke && -z ${CLUSTER_PROGRAMS:-} ]]; then build_managed_programs; else build_programs; fi
    case $1 in
        # Its test would build the tool too, but while four labs need the cores.
        clients) [[ -n ${CLUSTER_PROGRAMS:-} ]] || build_tool "$("$programs/cluster" --version)" ;;
        upgrade)
            build_released_programs
            export CLUSTER_PROGRAMS_RELEASED=$released_programs
            ;;
        soak | long)
            build_next_programs "$programs"
            export CLUSTER_PROGRAMS_NEXT=$next_programs
            ;;
        stock)
            "$here/package" --arch amd64 --arch arm64 --output "$out/stock-packages" >/dev/null
            build_released_package
            export CLUSTER_TEST_PACKAGES=$out/stock-packages CLUSTER_TEST_RELEASED_PACKAGE=$released_package
            ;;
    esac
    export CLUSTER_PROGRAMS=$programs
}

prepare_unit() {
    # Another gRPC implementation, and the compiler of the protocol's files, to test against.
    install_packages python3 python3-grpcio python3-protobuf protobuf-compiler libprotobuf-dev \
        age xz-utils git openssh-client restic rsync acl attr
    need_acme_programs
    export COMPOSE_FUZZ_INPUTS=${COMPOSE_FUZZ_INPUTS:-1000}
}

prepare_pools() {
    install_packages xfsprogs e2fsprogs
    export CLUSTER_TEST_POOL=1
}

prepare_seeds() { :; }

prepare_smoke() {
    need_lab
    need_docker_cli
    need_browser
    install_packages restic
    export LAB_LEADER_KILLS=${LAB_LEADER_KILLS:-1}
}

prepare_fuzzing() { :; }

prepare_simulation() { export SIMULATION_REPORT=$results/simulation.txt; }

prepare_planted() { install_packages git; }

prepare_traefik() {
    local traefik
    install_packages iproute2
    need_acme_programs
    traefik=$(traefik_directory)
    PATH=${traefik:+$traefik:}$PATH
}

prepare_hosts() {
    # For the program that probes the seccomp filter, for readelf, for the watchdog, and for the program that is frozen.
    install_packages "${lab_packages[@]}" busybox-static gcc libc6-dev systemd python3
    export_path CLUSTER_TEST_FIREWALLS "" firewall_programs
    unpack_debian_testing >/dev/null
}

prepare_cluster() {
    need_lab library
    need_docker_cli
    need_ntfy
    need_browser
    install_packages busybox-static libfaketime restic
    install_sshd
}

prepare_clients() {
    need_lab
    need_docker_cli
    need_pebble
    need_registry
    need_browser
    install_packages busybox-static docker-compose python3-docker restic
    export_path CLUSTER_TEST_DEBIAN_CLIENTS "" debian_clients
    export_path CLUSTER_TEST_EMULATION "" emulation_files
    export_path CLUSTER_TEST_HAPROXY "" haproxy_program
    export_path CLUSTER_TEST_KEEPALIVED_IMAGE "" keepalived_image
    export_path CLUSTER_TEST_NODE_MODULES "" node_modules "$top/tests/Cluster.LabTests/Docker/dockerode"
    export_path CLUSTER_TEST_OIDC_MODULES "" node_modules "$top/tests/Cluster.LabTests/Login/provider"
    export_path CLUSTER_TEST_PROMTOOL /usr/bin/promtool unpack_from_debian_12 prometheus
}

prepare_data() {
    need_lab library
    need_browser
    install_packages restic
    install_sshd
    unpack_debian_testing restic >/dev/null
}

prepare_setup() {
    local name
    need_lab library wordpress
    need_ntfy
    need_pebble
    install_packages busybox-static docker-compose restic rsync
    install_sshd
    unpack_docker_engine >/dev/null
    for name in '' docker; do unpack_debian_testing "$name" >/dev/null; done
    for name in containerd libfaketime; do unpack_from_debian_12 "$name" >/dev/null; done
}

prepare_upgrade() {
    need_lab
    install_packages busybox-static restic
    install_sshd
}

prepare_soak() {
    need_lab library wordpress patroni rabbitmq
    install_packages restic
}

prepare_machines() {
    need_lab library
    install_packages busybox-static
    with_standard_files "$here/kernel/build" >/dev/null
}

prepare_long() {
    local name
    # How often its tests do what they do otherwise a few times (see tests/Cluster.LabTests/README.md).
    local -A repetitions=(
        [LAB_DATABASE_ROUNDS]=300 [LAB_ORDERS]=20 [LAB_MANAGER_KILLS]=50 [LAB_LEADER_KILLS]=50 [LAB_SCALE_CYCLES]=50
        [LAB_STACK_CYCLES]=50 [LAB_SOAK_MINUTES]=60 [LAB_IMPORT_KILLS]=10)
    for name in "${!repetitions[@]}"; do export "$name=${!name:-$((repetitions[$name] * times))}"; done

    prepare_soak
    prepare_setup
    need_registry
    need_browser
    export_path CLUSTER_TEST_CLIENT_MODULES "" node_modules "$top/tests/Cluster.LabTests/Long/Clients/node"
    export_path CLUSTER_TEST_CLIENTS "" newest_clients
    PATH=$PATH${CLUSTER_TEST_CLIENTS:+:$CLUSTER_TEST_CLIENTS/bin} # for Caddy: Debian's is too old to issue short-lived certificates
}

prepare_stock() {
    need_lab
    "$here/stock" images amd64
    "$here/stock" images arm64
    export CLUSTER_TEST_WEB_IMAGE=$out/images/$image_key/web.tar
}
