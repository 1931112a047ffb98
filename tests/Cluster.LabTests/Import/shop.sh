# shellcheck shell=bash
# The application in shop/, and a client that keeps writing to it.
# shellcheck source=tests/Cluster.LabTests/Import/docker-hosts.sh
source "${BASH_SOURCE[0]%/*}/docker-hosts.sh"

secret=$(</proc/sys/kernel/random/uuid)
acknowledged=$work/acknowledged
: >"$acknowledged"

# get HOST PATH
get() { curl --silent --fail --noproxy '*' --max-time 30 "http://$(address_of "$1"):8080$2"; }

build_shop() { on "$1" 'docker build --quiet --tag shop/web:1 /srv/shop' >/dev/null; }

# deploy_shop MANAGER WORKER: the web service runs on the Swarm's manager, and the database on its worker.
deploy_shop() {
    build_shop "$1"
    on "$1" "docker secret create db_password - &&
        docker config create greeting /srv/shop/greeting.txt &&
        docker network create --driver overlay proxy &&
        docker node update --label-add db=true $2 &&
        docker stack deploy --resolve-image never -c /srv/shop/stack.yml shop" <<<"$secret" >/dev/null
    soon get "$1" /rows
}

# start_writer HOST…
start_writer() {
    local host addresses=()
    for host; do addresses+=("$(address_of "$host")"); done
    python3 "$import_tests/writer.py" "${addresses[@]}" >>"$acknowledged" &
    writer=$!
}

stop_writer() {
    kill "$writer"
    wait "$writer" || true
}

count_writes() { grep -cF " $(address_of "$1") " "$acknowledged" || true; }
has_writes() { (($(count_writes "$1") >= $2)); }

# takes_writes HOST: waits until it has acknowledged more rows.
takes_writes() { soon has_writes "$1" $(($(count_writes "$1") + 5)); }

read_rows() { get "$1" /rows | sort >"$work/stored"; }

# has_all_rows HOST: its shop must have every row that any shop has acknowledged.
has_all_rows() {
    local lost
    cut -d ' ' -f 1 "$acknowledged" | sort >"$work/expected"
    [[ -s $work/expected ]] || fail "no row was acknowledged"
    soon read_rows "$1"
    lost=$(comm -23 "$work/expected" "$work/stored" | wc -l)
    ((lost == 0)) || fail "$1 lacks $lost of $(wc -l <"$work/expected") acknowledged rows"
}
