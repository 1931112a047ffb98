#!/usr/bin/env bash
# Sets up four hosts over SSH, uses their context, and reboots two. Needs CLUSTER_PROGRAMS.
# shellcheck source=tests/Cluster.LabTests/Ssh/hosts.sh
source "${0%/*}/hosts.sh"
with_sudo=(--sudo-password-file "$work/shared/password")

# As a provider's firewall that drops WireGuard's packets for the host d, which d itself cannot see.
block_d() {
    nft -f - <<<'table bridge provider {
        chain through { type filter hook forward priority 0; oifname cable4 udp dport 4790-4792 drop; }
    }'
}
unblock_d() { nft delete table bridge provider; }

step "making the package and hosts"
make_package "$CLUSTER_PROGRAMS" "$work/current" >/dev/null

# a and b need a password for sudo, and b has tcsh. c is root behind a jump host. d needs no password, and is named by IPv6.
make_host a 1
make_host b 2
make_host c 3
echo "    ProxyJump a" >>"$work/shared/ssh_config"
make_host d 4
on b 'usermod --shell /usr/bin/tcsh ann'
on d 'echo "ann ALL=(ALL) NOPASSWD: ALL" >/etc/sudoers.d/ann'
init=(cluster node init ssh://a ssh://b ssh://root@c --context shop --package "$work/current")

step "checks that change nothing"
refused 'sudo needs a password' "${init[@]}" </dev/null
refused 'ssh://b: sudo does not accept the password' "${init[@]}" --sudo-password-file - <<<wrong
refused 'ssh://a and ssh://192.168.50.11:22 are the same machine' "${init[@]}" "${with_sudo[@]}" ssh://192.168.50.11:22
[[ -z $(find "$work"/?/upper/usr/bin -name 'cluster*') ]] || fail "a refused setup installed something"

step "a setup that fails at the last join, and its repetition"
refused 'ssh://root@c: *nosuch' "${init[@]}" "${with_sudo[@]}" --data-path-addr c=nosuch
first=$(on a 'cluster info --format {{.Cluster}}')
"${init[@]}" "${with_sudo[@]}"
expect "$first" on c 'cluster info --format {{.Cluster}}'
expect on cluster info --format '{{.TrafficEncryption}}'

step "a new node that gets no tasks until the others reach it"
block_d
cluster node add 'ssh://[fd00:50::14]' --package "$work/current" 2> >(tee add.log >&2) &
adding=$!
soon grep -qs 'cannot reach this node on 4790/udp' add.log
expect 'Active Active Active Pause' nodes '{{.Availability}}'
unblock_d
# On a busy machine it may have given up by now.
wait $adding || cluster node add 'ssh://[fd00:50::14]' --package "$work/current"
expect 'Active Active Active Active' nodes '{{.Availability}}'
expect 'a Ready Manager 192.168.50.11 b Ready Manager 192.168.50.12 c Ready Manager 192.168.50.13 d Ready Worker 192.168.50.14' \
    nodes '{{.Hostname}} {{.Status}} {{.Role}} {{.Address}}'
refused 'ssh://b is a node of cluster' cluster node init ssh://d ssh://b "${with_sudo[@]}"

step "the context, with port 2377 closed"
nft -f - <<<'table inet closed { chain out { type filter hook output priority 0; tcp dport 2377 reject; }; }'
build_app_image
cluster network create inner
cluster service create --quiet --name db --network inner --constraint node.hostname==c test/app:1 httpd -f -h /

step "a rolling reboot that is interrupted, and resumes"
cluster node update --availability pause d
reboot=(cluster node reboot c d "${with_sudo[@]}")
"${reboot[@]}" &
rebooting=$!
soon test -s "$work/reboots"
kill -TERM $rebooting
! wait $rebooting || fail "an interrupted reboot reported success"
expect 'Active Active Active Pause' nodes '{{.Availability}}'
soon on d 'cluster info >/dev/null'

step "it does not go on while the others cannot reach the rebooted node"
block_d
"${reboot[@]}" &> >(tee reboot.log) &
rebooting=$!
soon grep -qs 'waiting: d: .* cannot reach this node on 4790/udp' reboot.log
expect d cat "$work/reboots"
unblock_d
wait $rebooting
grep -q 'service db has no other node for its tasks on c' reboot.log || fail "the reboot did not warn about db"
expect 'd c' cat "$work/reboots"
expect 'Ready Active Ready Active Ready Active Ready Pause' nodes '{{.Status}} {{.Availability}}'
expect 1/1 cluster service ls --format '{{.Replicas}}'
! cluster node inspect c d | grep -F cluster.reboot || fail "the reboot left its label"

step "with a manager down"
on a 'systemctl stop clusterd'
soon prints db cluster service ls --format '{{.Name}}'
soon cluster node update --label-add elected=yes b
refused 'restarting b could lose the quorum: no response from a' cluster node reboot b "${with_sudo[@]}"
refused 'leave it out: --all --skip a' cluster node reboot --all --dry-run "${with_sudo[@]}"
expect 'Would reboot: d.' cluster node reboot --all --skip a --skip b --skip c --dry-run "${with_sudo[@]}"

! grep -F -e "$password" -e SWMTKN "$work/ssh.log" "$work"/[abd]/root/var/log/sudo.log || fail "a secret was in a command line"
step "done"
