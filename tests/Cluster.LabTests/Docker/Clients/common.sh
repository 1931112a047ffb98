# shellcheck shell=bash
# The start of each script here and in Long/Clients.
# A script runs on the manager of a lab, in an empty directory that is also its home.
# Each line is shown, and must succeed. All containers, volumes and networks of the manager are removed at the end.
set -eo pipefail
scripts=$(cd "$(dirname "$0")" && pwd -P)
HOME=$(mktemp -d)
cd "$HOME"
mkdir .docker
ln -s "$CLUSTER_TEST_CLIENTS/cli-plugins" .docker/
export PATH=$CLUSTER_TEST_CLIENTS/bin:$PATH LC_ALL=C.UTF-8
started=()

finish() {
    set +ex
    ((${#started[@]} == 0)) || kill "${started[@]}"
    docker service ls -q | xargs -r docker service rm
    docker ps -aq | xargs -r docker rm -f -v
    docker network prune -f
    docker volume prune -af
    docker images -f label=tried --format '{{.Repository}}:{{.Tag}}' | grep -v '<none>' | xargs -r docker rmi -f
    docker image prune -f
    docker builder prune -f
    rm -rf "$HOME"
} &>/dev/null
trap finish EXIT

# on NODE COMMAND…: on another host of the lab, with the same clients.
on() {
    "$scripts/../../../../deploy/lab" exec "$1" bash -c 'PATH=$0:$PATH && exec "$@"' "$CLUSTER_TEST_CLIENTS/bin" "${@:2}"
}

# is EXPECTED COMMAND…: the command prints exactly this.
is() { [[ $("${@:2}") == "$1" ]]; }

# says PATTERN COMMAND…: the command succeeds, and prints a line that matches.
says() { local said && said=$("${@:2}" 2>&1) && grep -E -e "$1" <<<"$said"; }

# fails PATTERN COMMAND…: the command fails, and prints a line that matches.
fails() { local said && ! said=$("${@:2}" 2>&1) && grep -E -e "$1" <<<"$said"; }

# soon COMMAND…: repeats it until it succeeds. The limit only ends a broken test.
soon() {
    local until=$((SECONDS + 300))
    until "$@"; do
        ((SECONDS < until)) || return 1
        sleep 0.3
    done
}

# typed LINES COMMAND: the command on a terminal, where somebody types the lines.
typed() { script -qec "$2" /dev/null <<<"$1"; }

# small_image NAME…: busybox without an entry point, in place of images such as alpine.
small_image() {
    local directory
    directory=$(mktemp -d -p "$HOME")
    printf 'FROM lab/web:1\nLABEL tried=yes\nWORKDIR /\nENTRYPOINT []\nCMD ["sh"]\n' >"$directory/Dockerfile"
    cluster image build -q "${@/#/--tag=}" "$directory"
}

# start_registry: an empty registry at 127.0.0.1:5000 of this host.
start_registry() {
    printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: %s}}\nhttp: {addr: 127.0.0.1:5000}\n' \
        "$HOME/.registry" >"$HOME/.registry.yml"
    "$CLUSTER_TEST_REGISTRY" serve "$HOME/.registry.yml" &>/dev/null &
    started+=($!)
    soon curl -sf http://127.0.0.1:5000/v2/
}

PS4='+ ${BASH_SOURCE##*/}:$LINENO: '
set -x
