#!/usr/bin/env bash
# Follows docs/guide on three empty machines, and checks what its reader gets. Needs CLUSTER_PROGRAMS, and in GUIDE_PAGES a directory with the
# commands of each page. internet.sh lists what stands in for the outside world. The one step in a browser, WordPress's form, is sent with curl.
# shellcheck source=tests/Cluster.LabTests/Tour/internet.sh
source "${0%/*}/internet.sh"

# follow PAGE: runs its commands, and keeps what they print in PAGE.log.
follow() {
    step "docs/guide/$1.md"
    bash -eux -o pipefail "$GUIDE_PAGES/$1" </dev/null 2>&1 | tee "$1.log" >&2
    rm "$GUIDE_PAGES/$1"
}

# printed PAGE PATTERN
printed() { grep -qE -- "$2" "$1.log" || fail "the commands of $1.md did not print '$2'"; }

# visit CURL-ARGUMENT…: as a browser that trusts only the CA of Let's Encrypt.
visit() { get --cacert "$work/pebble-root.pem" "$@"; }

check_site() {
    local address
    for address in 192.168.50.1{1,2,3}; do
        soon visit --resolve "blog.example.org:443:$address" --output page.html https://blog.example.org/
        grep -q 'Notes from the guide' page.html || fail "the page from $address lacks the site's title"
        grep -q 'Hello world!' page.html || fail "the page from $address lacks the first post"
        expect 'https://blog.example.org/?p=1' \
            visit --resolve "blog.example.org:80:$address" --output /dev/null --write-out '%{redirect_url}' 'http://blog.example.org/?p=1'
    done
}

count_posts() {
    # shellcheck disable=SC2016 # expanded in the task
    cluster exec blog_db sh -c 'MYSQL_PWD=$(cat /run/secrets/db_password) mariadb -u wordpress -Nse "select count(*) from wp_posts" wordpress'
}

# The machines share their CPUs and their disk with other tests, which may fill both.
list_problems() {
    { cluster status --format json || true; } | /usr/bin/python3 -c 'import json, sys
kinds = {problem["Kind"] for problem in json.load(sys.stdin)["Problems"]}
print(sorted(kinds - {"high-cpu", "node-pressure", "disk-filling"}))'
}

follow machines
expect 'Ready Manager Ready Manager Ready Manager' cluster node ls --format '{{.Status}} {{.Role}}'
expect on cluster info --format '{{.TrafficEncryption}}'

follow backups

follow alerts
get --output notifications.json 'https://ntfy.sh/YOUR-TOPIC/json?poll=1'
grep -qF '[blog] TEST' notifications.json || fail "ntfy has no test message of this cluster: $(<notifications.json)"
grep -q 'hc-ping.com/YOUR-CHECK 200' "$work/internet.log" || fail "no heartbeat has arrived"
expect 'ok ok' cluster alert ls --format '{{.State}}'

follow deploy
soon visit --output /dev/null https://blog.example.org/wp-admin/install.php
visit --output installed.html --data 'weblog_title=Notes from the guide&user_name=ann&admin_email=ann@example.org' \
    --data 'admin_password=a-long-password&admin_password2=a-long-password&pw_weak=on' 'https://blog.example.org/wp-admin/install.php?step=2'
check_site
posts=$(count_posts)

follow verify
printed verify "^$posts\$"
printed verify 'Result: .*: passed'
printed verify 'Nothing is unprotected'
on backup 'ls /home/restic/cluster/snapshots' | grep -q . || fail "the backup server has no snapshot"

follow update
printed update 'WORDPRESS_DB_HOST=db:3306'
# shellcheck disable=SC2016 # expanded in the task
expect db cluster exec blog_web sh -c 'echo "$WORDPRESS_DB_HOST"'
check_site

follow operate
expect '[]' list_problems
expect blog cluster --identity alice.cluster.pem --host node1.example.org stack ls --format '{{.Name}}'

expect '' ls "$GUIDE_PAGES"
cluster doctor --production
step "done"
