# shellcheck shell=bash
# Hosts with a real sshd, sudo and apt, for the scripts beside this file. Each is this machine's system under an overlay,
# with its own processes, network and boot id. Sourcing this file restarts the script in namespaces that end with it.
set -euo pipefail
tests=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
deploy=$tests/../../../deploy
password="pass word\$1'"

if [[ -z ${work:-} ]]; then
    # shellcheck disable=SC2016,SC2086 # expanded by the inner shell; a list of words
    unpacked=$(here=$deploy program=${0##*/} bash -ec '
        . "$here/lib/common.sh"
        . "$here/lib/packages.sh"
        for name in sudo tcsh "$@"; do unpack_package "$name"; done' - ${more_packages:-})
    work=$(mktemp -d /tmp/ssh$$.XXXX)
    disk=$(mktemp -d /var/tmp/ssh$$.XXXX) # for what must not be in memory
    export work disk unpacked run_name=ssh$$
    # shellcheck disable=SC2317 # called by the trap
    clean_up() {
        rmdir "$work"
        rm -rf --one-file-system "$disk"
        find /sys/fs/cgroup -depth -type d -path "*/$run_name-*" -exec rmdir {} + 2>/dev/null || true
    }
    trap clean_up EXIT
    unshare --mount --propagation private --net --pid --fork --kill-child --mount-proc "$0" "$@"
    exit
fi

# explain_exit CODE COMMAND: the hosts' logs explain most failures. They go to stdout, so that stderr ends with the failure.
explain_exit() {
    [[ $1 != 0 ]] || return 0
    tail -n 40 "$work"/*/{console,upper/var/log/clusterd.log} 2>&1 || true
    step "ended at $(date +%T) in: $2"
}
trap 'explain_exit $? "$BASH_COMMAND"' EXIT

fail() { echo "${0##*/}: $*" >&2; exit 1; }
step() { echo "--- $SECONDS s: $*" >&2; }

# soon COMMAND…: waits until it succeeds. The limit only ends a broken test.
soon() {
    local limit=$((SECONDS + 300))
    until "$@"; do
        ((SECONDS < limit)) || fail "in vain for five minutes: $*"
        sleep 1
    done
}

# refused PATTERN COMMAND…: the command must fail, and say something that fits the pattern.
refused() {
    local said
    ! said=$("${@:2}" 2>&1) || fail "'${*:2}' succeeded: $said"
    echo "$said" >&2
    # shellcheck disable=SC2053 # a pattern
    [[ $said == *$1* ]] || fail "'${*:2}' did not say '$1'"
}

# expect TEXT COMMAND…: the command must print these words.
expect() { prints "$@" || fail "'${*:2}' printed '$("${@:2}" | xargs)', not '$1'"; }
prints() { [[ $("${@:2}" | xargs) == "$1" ]]; }

# on HOST COMMAND: runs it as root, without the program under test.
on() { ssh -F "$work/shared/ssh_config" -l root "$1" "$2"; }

# make_package PROGRAMS DIRECTORY: a package with these programs and the real maintainer scripts. Prints its version.
make_package() {
    local tree=$work/tree version
    version=$("$1/clusterd" --version)
    install -d "$tree/usr/bin" "$2"
    if [[ -e $1/dotnet-root ]]; then
        install -d "$tree/usr/lib"
        cp -r "$1" "$tree/usr/lib/cluster"
        ln -s ../lib/cluster/{cluster,clusterd} "$tree/usr/bin"
    else
        cp "$1"/{cluster,clusterd} "$tree/usr/bin"
    fi
    install -D -m 644 -t "$tree/lib/systemd/system" "$deploy/systemd/clusterd.service"
    install -D -m 644 "$deploy/debian/default" "$tree/etc/default/clusterd"
    install -D -t "$tree/DEBIAN" "$deploy"/debian/p*
    echo /etc/default/clusterd >"$tree/DEBIAN/conffiles"
    printf 'Version: %s\nArchitecture: %s\n' "$version" "$architecture" | cat "$deploy/debian/control" - >"$tree/DEBIAN/control"
    dpkg-deb --root-owner-group -Znone --build "$tree" "$2/cluster_${version}_$architecture.deb" >/dev/null
    (cd "$2" && sha256sum ./*.deb >SHA256SUMS)
    rm -r "$tree"
    echo "$version"
}

nodes() { cluster node ls --format "$1"; }

# build_app_image: test/app:1, whose /index.html says "rows".
build_app_image() {
    local applet
    mkdir -p image/bin
    cp /bin/busybox image/bin
    for applet in sh sleep wget httpd cat; do ln -s busybox "image/bin/$applet"; done
    printf 'FROM scratch\nCOPY bin /bin\nRUN echo rows >/index.html\nSTOPSIGNAL SIGKILL\n' >image/Dockerfile
    cluster image build --quiet --tag test/app:1 image
}

# make_host NAME NUMBER: starts it at 192.168.50.1NUMBER, and gives it an alias in the configuration of ssh.
make_host() {
    local host=$work/$1 root=$work/$1/root
    mkdir -p "$host"/{root,upper,overlay,state,docker}
    mount -t overlay -o "lowerdir=/,upperdir=$host/upper,workdir=$host/overlay" overlay "$root"
    mkdir -p "$root"/{var/lib/{cluster,docker},mnt,srv}
    printf 'Host %s\n    HostName 192.168.50.1%s\n' "$1" "$2" >>"$work/shared/ssh_config"
    keep_running "$host" "$2" >"$host/console" 2>&1 &
    soon test -s "$host/upper/var/log/sshd.log"
}

# make_disk_host NAME NUMBER: a host whose data is on a real disk.
make_disk_host() {
    local directory
    for directory in state docker; do
        mkdir -p {"$disk","$work"}/"$1/$directory"
        mount --bind {"$disk","$work"}/"$1/$directory"
    done
    make_host "$@"
}

# keep_running DIRECTORY NUMBER: starts the host again after each reboot.
keep_running() {
    while unshare --mount --propagation private --net --uts --pid --fork "$tests/host-init" "$@"; do
        ip link delete "cable$2" 2>/dev/null || true
        echo "${1##*/}" >>"$work/reboots"
    done
}

mount -t tmpfs -o size=16g,mode=755 tmpfs "$work"
mount -t tmpfs tmpfs /run # hides a daemon of this machine
mkdir "$work"/{shared,home}
ip netns attach lan $$
ip link set lo up
ip link add lan address 02:00:00:00:00:99 type bridge
ip address add 192.168.50.1/24 dev lan
ip address add fd00:50::1/64 dev lan nodad
ip link set lan up

# The hosts see $work/shared as /srv.
mkdir "$work/shared/unpacked"
xargs -d '\n' cp -a -t "$work/shared/unpacked" <<<"$unpacked"
cp "$tests"/{first-boot,systemctl} "$work/shared"
ssh-keygen -q -t ed25519 -N '' -f "$work/shared/key"
cat >"$work/shared/ssh_config" <<TEXT
User ann
IdentityFile $work/shared/key
IdentitiesOnly yes
UserKnownHostsFile /dev/null
StrictHostKeyChecking no
LogLevel ERROR
# The tests log in hundreds of times, and the default key exchange costs many times more CPU time.
KexAlgorithms curve25519-sha256
TEXT
cat >"$work/ssh" <<TEXT
#!/bin/sh
echo "\$*" >>$work/ssh.log
exec ssh -F $work/shared/ssh_config "\$@"
TEXT
chmod +x "$work/ssh"
printf '%s\n' "$password" >"$work/shared/password"

architecture=$(dpkg --print-architecture)
[[ ! -e $CLUSTER_PROGRAMS/dotnet-root ]] || DOTNET_ROOT=$(<"$CLUSTER_PROGRAMS/dotnet-root")
export DOTNET_ROOT PATH=$CLUSTER_PROGRAMS:$PATH:/usr/sbin:/sbin XDG_CONFIG_HOME=$work/home
export CLUSTER_SSH=$work/ssh
unset SSH_AUTH_SOCK CLUSTER_CONTEXT CLUSTER_SOCKET
cd "$work/home"
