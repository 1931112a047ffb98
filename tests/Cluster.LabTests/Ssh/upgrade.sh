#!/usr/bin/env bash
# Upgrades a cluster of the last release that was set up by hand, under load. The upgrade begins through a context, stops,
# and is resumed from one of the nodes. Needs CLUSTER_PROGRAMS and CLUSTER_PROGRAMS_RELEASED.
# shellcheck source=tests/Cluster.LabTests/Ssh/hosts.sh
source "${0%/*}/hosts.sh"
with_sudo=(--sudo-password-file "$work/shared/password")

requests() { cluster service logs --raw app | grep -c "$1" || true; }

# as_ann ARGUMENT…: runs today's command line on the manager a, as a user who needs a password for sudo.
as_ann() {
    ssh -F "$work/shared/ssh_config" a "CLUSTER_SSH=/srv/ssh /srv/programs/cluster $* --sudo-password-file /srv/password"
}

step "three managers with autolock and a worker, by hand"
old=$(make_package "$CLUSTER_PROGRAMS_RELEASED" "$work/shared/old")
new=$(make_package "$CLUSTER_PROGRAMS" "$work/shared/new")
cp -r "$CLUSTER_PROGRAMS" "$work/shared/programs"
number=0
for host in a b c d; do
    make_host $host $((++number))
    on $host 'dpkg --force-confold --install /srv/old/*.deb >/dev/null 2>&1 && gpasswd --add ann cluster'
    soon on $host 'cluster info >/dev/null 2>&1'
done
on a 'cluster node init --advertise-addr eth1 --autolock >/dev/null && install -o ann -m 600 /srv/key /home/ann/key'
install /dev/stdin "$work/shared/ssh" <<<$'#!/bin/sh\nexec ssh -F /srv/ssh_config -i /home/ann/key "$@"'
refused 'ssh://b is not a node of a cluster' as_ann upgrade --package /srv/new --plain ssh://b
for host in b:manager c:manager d:worker; do
    on a "cluster node join-token -q ${host#*:}" | on "${host%:*}" 'cluster node join --token - --advertise-addr eth1 192.168.50.11'
done
refused 'has no SSH address' as_ann upgrade --package /srv/new --plain

step "a context for the old version, and requests"
cluster context create old ssh://a ssh://b ssh://c ssh://d
cluster context use old
soon prints "$old Ready $old Ready $old Ready $old Ready" nodes '{{.EngineVersion}} {{.Status}}'
build_app_image
cluster network create inner
cluster service create --quiet --name db --network inner --constraint node.hostname==c test/app:1 httpd -f -h /
# Each request resolves the name, and a query is not repeated. The tasks stop asking when the database says so.
# shellcheck disable=SC2016 # expanded in the tasks
cluster service create --quiet --name app --network inner --mode global --dns-option attempts:1 --dns-option timeout:30 test/app:1 sh -c '
    until wget -q -O /dev/null http://db/; do sleep 1; done 2>/dev/null
    echo started
    while [ "$rows" != stop ]; do rows=$(wget -q -O - http://db/) || echo lost; sleep 0.2; done
    echo ended
    sleep 3600'
soon prints 4 requests started

step "an upgrade that stops at its second node"
upgrade=(cluster upgrade --package "$work/shared/new" --passphrase-file "$work/shared/password" "${with_sudo[@]}")
containers=$(cluster service ps app db --quiet)
leader=$(nodes '{{.ManagerStatus}} {{.Hostname}}' | sed -n 's/^Leader //p')
follower=$(nodes '{{.ManagerStatus}} {{.Hostname}}' | sed -n 's/^Reachable //p' | head -n 1)
plan=$("${upgrade[@]}" --dry-run | cut -d ' ' -f 1 | xargs)
[[ $plan == "d $follower "?" $leader" ]] || fail "the plan does not begin with the worker and end with the leader: $plan"
expect "$old $old $old $old" nodes '{{.EngineVersion}}'
on "$follower" 'touch /etc/refuse-restart'
refused "stopped at node $follower, after 1 of 4" "${upgrade[@]}"
expect "$old $old $old $new" nodes '{{.EngineVersion}}'
cluster backup inspect --passphrase-file "$work/shared/password" cluster-*.backup | grep -qF "$(cluster info --format '{{.Cluster}}')" ||
    fail "the backup is not of this cluster"
expect cluster-maintenance-baseline cluster config ls --format '{{.Name}}'
on "$follower" 'rm /etc/refuse-restart'

step "its resume, from a node"
# As if the installation of an interrupted upgrade were still running. The next one waits for it, with the cluster's lock.
on "$follower" 'flock /run/cluster-install.lock sh -c "touch /srv/busy; while [ -e /srv/busy ]; do sleep 0.2; done"' &
soon test -e "$work/shared/busy"
as_ann upgrade --package /srv/new --plain ssh://b ssh://c ssh://d &
upgrading=$!
soon cluster config inspect cluster-maintenance-lock >/dev/null
refused "'cluster upgrade' by * is in progress" cluster node reboot b "${with_sudo[@]}"
rm "$work/shared/busy"
wait $upgrading
expect "$new Ready $new Ready $new Ready $new Ready" nodes '{{.EngineVersion}} {{.Status}}'
expect '' cluster config ls --quiet
on a 'cluster backup inspect /home/ann/cluster-*.backup'
# Both words have the same length, because httpd reads the size of a file before it opens it.
cluster task exec -i db.1 sh -c 'cat >/next && busybox mv /next /index.html' <<<stop
soon prints 4 requests ended
[[ $(cluster service ps app db --quiet) == "$containers" ]] || fail "the upgrade replaced tasks: $(cluster service ps app db)"
prints 0 requests lost || fail "the upgrade lost requests: $(cluster service logs --timestamps --tail 5 app 2>&1)"
as_ann upgrade --package /srv/new --plain | grep 'No node needs an upgrade' || fail "a second upgrade found work"

step "what cannot work"
refused "feature level 5, which version $old cannot read" \
    cluster upgrade --package "$work/shared/old" --allow-downgrade --no-backup "${with_sudo[@]}"
refused 'this command runs on a' as_ann node reboot a
step "done"
