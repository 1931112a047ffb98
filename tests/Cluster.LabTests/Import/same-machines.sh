#!/usr/bin/env bash
# Imports the shop with one command where Swarm and Cluster share two machines, and undoes that. Then does the same with
# a Compose project. Needs CLUSTER_PROGRAMS.
# shellcheck source=tests/Cluster.LabTests/Import/shop.sh
source "${0%/*}/shop.sh"

# import_and_undo HOST STACK: HOST serves the stack's port before and after.
import_and_undo() {
    local import=(cluster import "ssh://root@$1" "$2" --yes) said
    : >"$acknowledged"
    start_writer "$1"
    takes_writes "$1"
    cp "$acknowledged" before-import
    "${import[@]}"
    takes_writes "$1"
    has_all_rows "$1"
    expect 'Welcome to the shop' get "$1" /
    expect '' on "$1" "docker ps --quiet --filter name=$2"
    stop_writer

    step "undoing the import of $2"
    said=$("${import[@]}" --undo 2>&1) || fail "the undo failed: $said"
    [[ $said == *lack*"$2"_* ]] || fail "the undo does not say which writes the old stack lacks: $said"
    cp before-import "$acknowledged"
    has_all_rows "$1"
    expect '' cluster service ls --quiet
    [[ $(cluster volume ls --quiet) == *"$2"_* ]] || fail "the newer writes are gone"
}

step "making the Swarm and the cluster"
make_docker_host a 1
make_docker_host b 2
make_swarm a b
deploy_shop a b
make_cluster a b

step "importing a Swarm stack"
import_and_undo a shop

step "importing a Compose project"
on a 'docker swarm leave --force' >/dev/null
on a 'cd /srv/shop && cat >db_password.txt && docker-compose --file compose.yml --project-name store up --detach' <<<"$secret"
soon get a /rows
import_and_undo a store
step "done"
