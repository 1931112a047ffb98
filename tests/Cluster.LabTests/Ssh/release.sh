#!/usr/bin/env bash
# Upgrades a cluster of the last release that was set up by hand, from one of its nodes.
# Needs CLUSTER_PROGRAMS and CLUSTER_PROGRAMS_RELEASED.
# shellcheck source=tests/Cluster.LabTests/Ssh/hosts.sh
source "${0%/*}/hosts.sh"

# as_ann ARGUMENT…: runs today's command line on the manager, as a user who needs a password for sudo.
as_ann() {
    ssh -F "$work/shared/ssh_config" a "CLUSTER_SSH=/srv/ssh /srv/programs/cluster $* --sudo-password-file /srv/password"
}

step "a manager with autolock and a worker, by hand"
old=$(make_package "$CLUSTER_PROGRAMS_RELEASED" "$work/shared/old")
new=$(make_package "$CLUSTER_PROGRAMS" "$work/shared/new")
cp -r "$CLUSTER_PROGRAMS" "$work/shared/programs"
make_host a 1
make_host b 2
for host in a b; do
    on $host 'dpkg --force-confold --install /srv/old/*.deb >/dev/null 2>&1 && gpasswd --add ann cluster'
    soon on $host 'cluster info >/dev/null 2>&1'
done
on a 'cluster node init --advertise-addr eth1 --autolock >/dev/null && install -o ann -m 600 /srv/key /home/ann/key'
install /dev/stdin "$work/shared/ssh" <<<$'#!/bin/sh\nexec ssh -F /srv/ssh_config -i /home/ann/key "$@"'
refused 'ssh://b is not a node of a cluster' as_ann upgrade --package /srv/new --plain ssh://b
on a 'cluster node join-token -q worker' | on b 'cluster node join --token - 192.168.50.11'

step "a context for the old version"
cluster context create old ssh://a ssh://b
soon prints "a $old Ready b $old Ready" cluster --context old node ls --format '{{.Hostname}} {{.EngineVersion}} {{.Status}}'

step "the upgrade"
refused 'node b has no SSH address' as_ann upgrade --package /srv/new --plain
as_ann upgrade --package /srv/new --plain ssh://b
expect "a $new Ready b $new Ready" cluster --context old node ls --format '{{.Hostname}} {{.EngineVersion}} {{.Status}}'
on a 'cluster backup inspect /home/ann/cluster-*.backup'
as_ann upgrade --package /srv/new --plain | grep 'No node needs an upgrade' || fail "a second upgrade found work"

step "what cannot work"
refused "feature level 4, which version $old cannot read" \
    cluster upgrade ssh://root@a ssh://root@b --package "$work/shared/old" --allow-downgrade --no-backup
refused 'this command runs on a' as_ann node reboot a
step "done"
