# shellcheck shell=bash
# What several suites need.
# shellcheck disable=SC2154 # lab.d/requirements.sh sets $lab_packages

# export_path VARIABLE SUFFIX COMMAND...: the command fetches something, and prints its path.
export_path() {
    local path
    path=$("${@:3}")
    export "$1=$path$2"
}

# need_lab [IMAGE_SET]...
need_lab() {
    local set
    install_packages "${lab_packages[@]}"
    for set in images "$@"; do
        name_images "$set"
        make_images
    done
}

# In Debian 13, docker is in another package.
need_docker_cli() { export_path CLUSTER_TEST_DOCKER /usr/bin/docker unpack_from_debian_12 docker.io; }

need_browser() { install_packages chromium chromium-driver libnss3-tools; }

need_ntfy() { export_path CLUSTER_TEST_NTFY /bin/ntfy alert_receivers; }

need_registry() { export_path CLUSTER_TEST_REGISTRY /usr/bin/docker-registry unpack_package docker-registry; }

# An ACME server. That of Debian 13 has other options.
need_pebble() { export_path PATH "/usr/bin:$PATH" unpack_from_debian_12 pebble; }

# Also the program that reaches DNS providers.
need_acme_programs() {
    install_packages curl
    need_pebble
    export_path PATH "/usr/bin:$PATH" unpack_package lego
}
