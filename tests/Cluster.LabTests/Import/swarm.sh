#!/usr/bin/env bash
# Imports the shop from the Swarm on a and b into the cluster on c and d, and kills the import at several steps. Needs CLUSTER_PROGRAMS.
# shellcheck source=tests/Cluster.LabTests/Import/shop.sh
source "${0%/*}/shop.sh"
import=(cluster import ssh://a shop --map a=c --map b=d --sudo-password-file "$work/shared/password")
steps=(
    'labeling nodes' 'creating networks' 'creating configs' 'creating secrets' 'copying images' 'copying volumes'
    'stopping the old services' 'copying the last changes' 'starting the new services' 'waiting for the new services'
)

# The step with the most to undo, and the one in which both sides could run. LAB_IMPORT_KILLS=10 kills at all of them.
kills=('copying the last changes' 'waiting for the new services')
((${LAB_IMPORT_KILLS:-2} <= 2)) || kills=("${steps[@]}")

# kill_at STEP: on a busy machine the import may get further, even to its end. The next one then skips steps.
kill_at() {
    local line importing status=0
    "${import[@]}" --yes >lines 2> >(tee -a import.log >&2) &
    importing=$!
    while read -r line; do
        [[ $line != "shop: $1" ]] || kill -KILL $importing 2>/dev/null || true
        echo "$line" >>import.log
    done <lines
    wait $importing || status=$?
    ((status == 0 || status == 137)) || fail "the import failed before '$1': $(tail -n 30 import.log)"
}

# The source's objects and specs, which an import that is undone must leave as they were.
swarm_state() {
    # shellcheck disable=SC2016 # expanded on the host
    on a 'for kind in service network secret config; do docker $kind ls --quiet | sort; done
        docker service inspect --format "{{json .Spec}}" shop_db shop_web'
    on b 'docker volume ls --quiet'
}

step "making the Swarm and the cluster"
make_docker_host a 1
make_docker_host b 2
make_swarm a b
deploy_shop a b
make_disk_host c 3
make_disk_host d 4
make_cluster c d
mkfifo lines
before=$(swarm_state)
start_writer a

step "the plan changes nothing"
"${import[@]}" --dry-run | tee import.log
for name in shop_web shop_db shop_data db_password greeting proxy shop/web:1 db=true; do
    grep -qF "$name" import.log || fail "the plan does not name $name"
done
refused --yes "${import[@]}" </dev/null
refused nosuch "${import[@]}" nosuch --yes
for kind in service secret config volume; do expect '' cluster $kind ls --quiet; done

for name in "${kills[@]}"; do
    step "killed at '$name', and undone"
    kill_at "$name"
    grep -qxF "shop: $name" import.log || fail "the import has no step '$name'"
    "${import[@]}" --undo --yes 2>&1 | tee -a import.log
    takes_writes a
    has_all_rows a
    expect '' cluster service ls --quiet
    diff <(echo "$before") <(swarm_state) || fail "the Swarm has changed"
done

# From here on both sides get writes, so rows are also lost if both ever run at once.
stop_writer
start_writer a c
for name in "${kills[@]}"; do
    step "resumed, and killed at '$name'"
    kill_at "$name"
done

step "the last resume keeps what the new stack has written"
takes_writes c
"${import[@]}" --yes 2>&1 | tee -a import.log
has_all_rows c
expect 'Welcome to the shop' get c /
expect d cluster service ps shop_db --filter desired-state=running --format '{{.Node}}'
expect '' on a 'docker ps --quiet'
expect '' on b 'docker ps --quiet'
[[ $(cluster volume snapshot ls shop_data) == *before-import-* ]] || fail "the data of the undone import is gone"

step "a finished import is not repeated"
tasks=$(cluster stack ps shop --quiet)
[[ $("${import[@]}" --yes) == *'shop: already imported'* ]] || fail "the import does not know that it has finished"
[[ $(cluster stack ps shop --quiet) == "$tasks" ]] || fail "it has replaced tasks"

step "a stack that the cluster has lost starts again on its newer data"
cluster stack rm shop
soon cluster secret rm db_password
cluster node update --label-rm db d
"${import[@]}" --yes
takes_writes c
has_all_rows c

step "an old service that runs again is noticed"
on a 'docker service scale --detach shop_db=1' >/dev/null
soon on b 'docker ps --quiet | grep -q .'
refused 'shop_db was started again' "${import[@]}" --yes
on a 'docker service scale --detach shop_db=0' >/dev/null

step "a second import at the same time is refused"
refused 'another import is in progress' flock "$disk/a/docker/cluster-import/lock" "${import[@]}" --undo --yes

step "the original file deploys onto the imported stack"
cluster stack deploy --quiet -c "$work/shared/shop/stack.yml" shop
takes_writes c
has_all_rows c

step "bind mounts are copied, or must exist before the stop"
build_shop b
on b 'mkdir -p /opt/notes/sub /opt/given && cd /opt && touch given/ready && echo deep >notes/sub/note &&
    echo settings >conf && chown 7:8 conf && echo first >state'
on a "docker service create --detach --no-resolve-image --stop-signal KILL --restart-delay 1h --name notes \
    --constraint node.hostname==b --mount type=bind,src=/opt/conf,dst=/conf,readonly \
    $(printf -- '--mount type=bind,src=/opt/%s,dst=/%s ' notes notes notes/sub sub state state given given) \
    shop/web:1 sh -c 'test -e /given/ready && exec sleep 9999'" >/dev/null
notes_run() { on b 'docker ps --quiet --filter name=notes | grep -q .'; }
soon notes_run
import_notes=("${import[@]/#shop/notes}" --accept-bind /opt/given --yes)
refused '/opt/given, which does not exist on d' "${import_notes[@]}"
notes_run || fail "the old service was stopped"

step "an interrupted import shows in the status, and its resume waits for no restart delay"
status_says() { [[ $(cluster status) == *$1* ]]; }
has_failed() { [[ $(cluster service ps notes 2>&1) == *Failed* ]]; }
on d 'mkdir -p /opt/given'
"${import_notes[@]}" &
importing=$!
soon has_failed
kill $importing
wait $importing || true
soon status_says 'CRITICAL*import of notes was interrupted*--undo*next: cluster import ssh://a notes'
on d 'touch /opt/given/ready'
"${import_notes[@]}"
expect 'deep first settings 7:8 shared' cluster task exec notes.1 sh -c \
    'cat /sub/note /state /conf; stat -c %u:%g /conf; echo second >/state && echo shared >/sub/new; cat /notes/sub/new'
expect first on b 'cat /opt/state'
[[ $(cluster config ls) != *cluster-import* ]] || fail "a finished import has left its mark"

step "the secret is on no disk and in no log"
stop_writer
cmp <(cluster task exec shop_db.1 cat /run/secrets/db_password) <<<"$secret"
found=$(grep -rlsF -D skip -e "$secret" -e "$(printf %s "$secret" | base64)" \
    "$disk" "$work"/?/{upper,console} "$work"/{home,ssh.log}) || true
[[ -z $found ]] || fail "the secret is in $found"
step "done"
