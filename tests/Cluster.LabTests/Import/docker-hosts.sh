# shellcheck shell=bash
# Adds Debian's Docker to the hosts of ../Ssh/hosts.sh. Docker and Cluster keep their data on a real disk.
set -euo pipefail
import_tests=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)

# with_deploy_functions SCRIPT [ARGUMENT…]
with_deploy_functions() {
    # shellcheck disable=SC2016 # expanded by the inner shell
    here=$(realpath "$import_tests/../../../deploy") program=${0##*/} bash -ec '
        for part in "$here"/lib/*.sh "$here"/lab.d/{images,library}.sh; do . "$part"; done
        '"$1" - "${@:2}"
}

# Downloads need this machine's network, which hosts.sh leaves.
if [[ -z ${work:-} ]]; then
    docker_files=$(with_deploy_functions unpack_docker_engine)
    # shellcheck disable=SC2016 # expanded by the inner shell
    library=$(with_deploy_functions 'name_images library; make_images >&2; echo "$out/library/$image_key"')
    testing_docker=$(with_deploy_functions 'unpack_debian_testing docker')
    export docker_files library testing_docker
fi
# shellcheck source=tests/Cluster.LabTests/Ssh/hosts.sh
source "$import_tests/../Ssh/hosts.sh"

mkdir "$work/shared/docker"
xargs -d '\n' cp -a -t "$work/shared/docker" <<<"$docker_files"
cp -r "$import_tests"/{install-docker,shop} "$work/shared"
with_deploy_functions 'convert_image "$@"' "$library/postgres.tar" postgres:15 "$work/shared/postgres.tar"
with_deploy_functions 'convert_image "$@"' "$library/python.tar" python:3 "$work/shared/python.tar"
make_package "$CLUSTER_PROGRAMS" "$work/shared/package" >/dev/null

address_of() { ssh -F "$work/shared/ssh_config" -G "$1" </dev/null | sed -n 's/^hostname //p'; }

# make_docker_host NAME NUMBER [testing]: it has the images postgres:15 and python:3, and reaches no registry.
# Its Docker is that of Debian 12, or that of Debian testing with the containerd image store.
make_docker_host() {
    make_disk_host "$1" "$2"
    on "$1" "/srv/install-docker $run_name-$1-docker ${3:+$testing_docker}"
    soon on "$1" 'docker version' &>/dev/null
    on "$1" 'docker load -q -i /srv/postgres.tar && docker load -q -i /srv/python.tar' >/dev/null
}

# make_swarm MANAGER WORKER
make_swarm() {
    local manager token
    manager=$(address_of "$1")
    on "$1" "docker swarm init --advertise-addr $manager" >/dev/null
    token=$(on "$1" 'docker swarm join-token --quiet worker')
    on "$2" "docker swarm join --token $token --advertise-addr $(address_of "$2") $manager:2377" >/dev/null
}

# make_cluster MANAGER [WORKER…]: with the manual's ports for machines that also run Swarm. 'cluster' then manages it.
make_cluster() {
    local host manager token listen='--listen-addr 0.0.0.0:2477'
    for host; do
        on "$host" 'dpkg --force-confold --install /srv/package/*.deb' &>/dev/null
        soon on "$host" 'cluster info' &>/dev/null
    done
    manager=$(address_of "$1"):2477
    on "$1" "cluster node init --advertise-addr $manager $listen --data-path-port 7789 --default-addr-pool 172.28.0.0/16 &&
        cluster cert issue ann --role administrator --output /srv/ann.pem" >/dev/null
    token=$(on "$1" 'cluster node join-token --quiet worker')
    for host in "${@:2}"; do
        on "$host" "cluster node join --token $token --advertise-addr $(address_of "$host"):2477 $listen $manager" >/dev/null
    done
    cluster context create new --identity "$work/shared/ann.pem" --host "$manager" >/dev/null
    cluster context use new >/dev/null
}
