#!/usr/bin/env bash
# life.sh PACKAGE IMAGE ARCHIVE: installs the package, runs a service, installs it again, removes and purges it, on a machine of its own: a bare
# Debian in memory, in namespaces that end with the script. Then the same with the archive. Fails, and says why, when something is missing, or
# left that should not be.
set -euo pipefail

if [[ -z ${INSIDE:-} ]]; then
    root=$(mktemp -d)
    trap 'rmdir "$root"' EXIT
    export root
    unshare --mount --propagation private --net --uts --pid --fork --kill-child bash -euc '
        mount -t tmpfs -o size=3g tmpfs "$root"
        "${0%/*}/bare.sh" "$1" "$root"
        install -D "$1" "$root/root/life/cluster.deb"
        install "$2" "$root/root/life/image.tar"
        install "$3" "$root/root/life/cluster.tar.gz"
        install "$0" "$root/root/life/life.sh"
        cd "$root"
        mkdir mnt
        mount -t proc proc proc
        mount --rbind /sys sys
        mount --rbind /dev dev
        mount -t tmpfs tmpfs run
        pivot_root . mnt
        exec env -i INSIDE=1 HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive /root/life/life.sh' "$0" "$@"
    exit
fi

cd /root/life
fail() { echo "life.sh: $*" >&2; exit 1; }
apt() { apt-get -yqq -o Dpkg::Use-Pty=0 "$@" </dev/null; }
processes() { pgrep -fa 'clusterd|containerd' || true; }

# soon COMMAND…: until it succeeds. The limit only ends a broken test.
soon() { for _ in {1..1000}; do ! "$@" || return 0; sleep 0.3; done; fail "in vain for five minutes: $*"; }
start() { setsid -f clusterd "$@" >>clusterd.log 2>&1 </dev/null; soon test -S /run/cluster/clusterd.sock; }
runs() { [[ $(cluster service ls --filter name=web --format '{{.Replicas}}' 2>/dev/null) == 2/2 ]]; }
reports_version() { [[ -n $(cluster node ls --format '{{.EngineVersion}}') ]]; }
check_purged() {
    left=$(find / /run -xdev -name '*cluster*' -not -path '/root/*' -not -path '/etc/alternatives/*')
    [[ -z $left ]] || fail "purging left $left"
}
has_fast_path() { [[ $(tc filter show dev eth0 ingress) == *cluster-fast-path* ]]; }

mkdir archive
tar --extract --file cluster.tar.gz --directory archive --strip-components 1
apt install ./cluster.deb
! archive/install 2>refusal || fail "the archive was installed over the package"
grep -qF 'the Debian package is installed' refusal || fail "the archive is refused for another reason: $(cat refusal)"
zcat /usr/share/man/man1/cluster-service-create.1.gz | grep -qxF '.B \-\-replicas <replicas>' || fail "the manual has no --replicas"
for page in man1/cluster-service-ls.1 man7/cluster-manual.7 man7/cluster-networks.7 man7/cluster-guide.7 man7/cluster-runbooks-dead-node.7; do
    zcat "/usr/share/man/$page.gz" | grep -q '^.SH NAME' || fail "the manual has no page $page"
done
for file in quickstart.md guide/deploy.md runbooks/dead-node.md images/dashboard.png; do
    [[ -e /usr/share/doc/cluster/$file ]] || fail "the package lacks docs/$file"
done
grep -q '^npm package @xterm/xterm ' /usr/share/doc/cluster/npm-licences.txt || fail "the package lacks the licence of xterm.js"
[[ -e /usr/share/man/man8/clusterd.8.gz ]] || fail "the unit names a manual that is not there"
grep -qx 'LimitCORE=0:infinity' /lib/systemd/system/clusterd.service || fail "the unit lets a process that holds keys leave core dumps"
# systemd is not here, but on the machine outside, which sees this one's programs for that.
mount -t overlay -o lowerdir=/usr:/mnt/usr overlay /mnt/usr
[[ ! -x /mnt/usr/bin/systemd-analyze ]] || chroot /mnt systemd-analyze verify --man=no --recursive-errors=no clusterd.service
umount --lazy /mnt

ip link set lo up
ip link add eth0 type veth peer name cable
ip link set cable up
ip address add 192.0.2.1/24 dev eth0
ip link set eth0 up
ip route add default dev eth0
start --fast-path
cluster node init --advertise-addr 192.0.2.1
version=$(dpkg-deb --field cluster.deb Version)
[[ $(cluster version --format '{{.Client.Version}} {{.Server.Version}}') == "$version $version" ]] || fail "'cluster version' does not say $version"
soon reports_version
[[ $(cluster node ls --format '{{.EngineVersion}}') == "$version" ]] || fail "'node ls' does not say $version: $(cluster node ls)"
useradd --groups cluster ann
useradd ben
as() { setpriv --reuid "$1" --regid "$1" --init-groups "${@:2}"; }
as ann cluster node ls >/dev/null || fail "a member of the group cluster may not use the daemon's socket"
! as ben cluster node ls 2>refusal || fail "the daemon's socket is open to everybody"
grep -qF 'sudo usermod -aG cluster $USER' refusal || fail "who may not use the socket is told no way: $(cat refusal)"
cluster image load -i image.tar
cluster service create --timeout 5m --name web --replicas 2 --init lab/busybox:1 sh -c 'trap exit TERM; while :; do sleep 1; done'
cluster service create --name yearly --mode replicated-job --schedule '0 0 1 1 *' --timezone Europe/Berlin lab/busybox:1 true
command -v wg >/dev/null || fail "encrypted networks need wg"
before=$(pgrep -f containerd-shim)
apt install --reinstall ./cluster.deb
[[ $(pgrep -f containerd-shim) == "$before" ]] || fail "an upgrade touched containers"

cluster service create --detach --name door --replicas 0 --publish 8080:80 lab/busybox:1
soon has_fast_path
apt remove cluster
! has_fast_path || fail "removal left the fast path on eth0"
[[ -z $(processes) ]] || fail "still runs after removal: $(processes)"
[[ ! -e /usr/bin/clusterd && ! -e /lib/systemd/system/clusterd.service && ! -e /run/cluster ]] || fail "removal left files"
left=$(nft list tables; ip -br link | grep -vE '^(lo|eth0@cable|cable@eth0) ') && fail "removal left $left"
[[ -d /var/lib/cluster/node ]] || fail "removal took the node's state"

apt install ./cluster.deb
start
soon runs
cluster volume create kept
echo precious >"$(cluster volume inspect --format '{{.Mountpoint}}' kept)/row"
node=$(cluster info --format '{{.NodeID}}')
said=$(apt purge cluster)
[[ $said == *'has not left its cluster'* ]] || fail "purging a member does not say what stays: $said"

apt install ./cluster.deb
start
soon runs
[[ $(cluster info --format '{{.NodeID}}') == "$node" ]] || fail "purging a member took its identity"
cluster node leave --force
said=$(apt purge cluster)
[[ -z $(processes) ]] || fail "still runs after purging: $(processes)"
[[ $said == *'stay in /var/lib/cluster/volumes'* ]] || fail "purging does not say where volumes are: $said"
left=$(find /var/lib/cluster -type f -printf '%P\n' | LC_ALL=C sort | paste -sd ' ')
[[ $left == 'volumes/.identity-kept volumes/kept/row' ]] || fail "purging left other things than the volume and its id: $left"

apt install ./cluster.deb
start
[[ $(cluster volume ls --quiet) == kept ]] || fail "volumes are not found again: $(cluster volume ls)"
cluster volume rm kept
apt purge cluster
check_purged

groupdel cluster
echo s390x >archive/architecture
! archive/install 2>refusal || fail "an archive for another architecture was installed"
grep -qF 'this archive is for s390x' refusal || fail "the archive is refused for another reason: $(cat refusal)"
dpkg --print-architecture >archive/architecture
touch archive/root/usr/share/doc/cluster/obsolete.md
archive/install
rm archive/root/usr/share/doc/cluster/obsolete.md
[[ -e /lib/systemd/system/clusterd.service && -e /usr/share/man/man1/cluster-service-ls.1.gz ]] || fail "the archive lacks the unit or the manual"
getent group cluster >/dev/null || fail "the archive's installer made no group"
start
cluster node init --advertise-addr 192.0.2.1
cluster image load -i image.tar
cluster service create --timeout 5m --name web --replicas 2 --init lab/busybox:1 sh -c 'trap exit TERM; while :; do sleep 1; done'

mv archive/root/usr/bin/clusterd clusterd.good
install /usr/bin/false archive/root/usr/bin/clusterd
! archive/install || fail "a daemon that does not run was installed"
cmp clusterd.good /usr/bin/clusterd || fail "a failed upgrade changed the daemon"
[[ -z $(find /usr /lib/ -name '*cluster*.new') ]] || fail "a failed upgrade left files"
mv clusterd.good archive/root/usr/bin/clusterd

before=$(pgrep -f containerd-shim)
echo '# mine' >/etc/default/clusterd
archive/install
[[ $(pgrep -f containerd-shim) == "$before" ]] || fail "an upgrade from the archive touched containers"
[[ $(cat /etc/default/clusterd) == '# mine' ]] || fail "an upgrade from the archive replaced the options"
[[ ! -e /usr/share/doc/cluster/obsolete.md ]] || fail "an upgrade from the archive left a file of the old version"

cluster-uninstall
[[ -z $(processes) ]] || fail "still runs after uninstalling: $(processes)"
[[ ! -e /usr/bin/clusterd && -d /var/lib/cluster/node ]] || fail "uninstalling left the daemon, or took the node's state"
archive/install
cluster-uninstall --purge
check_purged
