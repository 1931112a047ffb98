#!/usr/bin/env bash
# Tries the default AppArmor profile on one node whose kernel has AppArmor, with the parsers of Debian 12 and Debian
# testing. AppArmorTests runs it.
set -euo pipefail
script=$(realpath "${BASH_SOURCE[0]}")
here=${script%/tests/*}/deploy

if (($# == 0)); then
    # shellcheck source=/dev/null
    for part in lib/common lib/packages lib/suites lab.d/images; do source "$here/$part.sh"; done
    name_images images
    make_images
    old=$(unpack_from_debian_12 apparmor)
    new=$(unpack_debian_testing)
    # shellcheck disable=SC2154 # name_images sets it
    KERNEL_OPTIONS=security=apparmor exec "$here/kernel/boot-with-quotas" \
        "$script" "${CLUSTER_PROGRAMS:?}" "$(dirname "${image_files[0]}")/web.tar" "$old" "$new"
fi

programs=$1 image=$2 old=$3 new=$4
apparmor=/sys/kernel/security/apparmor
export PATH=/tmp/bin:$programs:$PATH
if [[ -f $programs/dotnet-root ]]; then
    DOTNET_ROOT=$(<"$programs/dotnet-root")
    export DOTNET_ROOT DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0
fi
set -E
trap 'echo "line $LINENO has failed: $BASH_COMMAND"; tail -n 20 /tmp/clusterd.log; dmesg | grep apparmor= | tail' ERR

# use_parser PROGRAM PACKAGE_DIRECTORY
use_parser() {
    printf '#!/bin/sh\nexec %s --config-file /dev/null --base %s/etc/apparmor.d "$@"\n' "$1" "$2" >/tmp/bin/apparmor_parser
    chmod +x /tmp/bin/apparmor_parser
}

# run [OPTION…] SCRIPT: runs a shell script in a container.
run() { cluster run --rm --pull never --network none "${@:1:$#-1}" --entrypoint sh lab/web:1 -ec "${*: -1}"; }

# Prints which of these a privileged container can do. Each write stores the value that is there already.
# shellcheck disable=SC2016 # for the container's shell
probe='
    exec 2>/dev/null
    for file in /proc/sys/vm/swappiness /proc/sys/kernel/sysrq /proc/sys/kernel/shmmni /proc/self/oom_score_adj /sys/class/net/lo/mtu; do
        value=$(cat $file)
        if echo $value >$file; then echo -n "${file##*/} "; fi
    done
    if mount -t tmpfs none /tmp; then echo -n "mount "; fi
    if head -c 0 /proc/kcore; then echo -n "kcore "; fi
    sleep 100 &
    if ls -l /proc/$!/exe | grep -q busybox && kill $!; then echo -n "signal"; fi'

is_confined() { [[ $(run --privileged --security-opt apparmor=cluster-default "$probe") == 'shmmni oom_score_adj signal' ]]; }

mount -t securityfs none /sys/kernel/security
mkdir /tmp/bin /tmp/context
use_parser "$old/sbin/apparmor_parser" "$old"
clusterd --state-dir /mnt/state --allow privileged >/tmp/clusterd.log 2>&1 &
until [[ -S /run/cluster/clusterd.sock ]]; do
    kill -0 $!
    sleep 0.2
done
cluster image load -i "$image"

echo 'The profile denies what a privileged container can do without it'
[[ $(run --privileged "$probe") == 'swappiness sysrq shmmni oom_score_adj mtu mount kcore signal' ]]
is_confined
[[ $(run --security-opt apparmor=unconfined 'cat /proc/self/attr/current') == unconfined ]]

echo 'Builds are confined'
printf 'FROM lab/web:1\nRUN grep -F "cluster-default (enforce)" /proc/self/attr/current\n' >/tmp/context/Dockerfile
cluster image build --quiet --network none --tag built /tmp/context

echo 'So are a container, its health check and its commands'
cluster run --detach --name web --pull never --network none --health-interval 1h --health-start-interval 1s --health-start-period 5m \
    --health-cmd 'grep -F "cluster-default (enforce)" /proc/self/attr/current /proc/1/attr/current -c | grep -c :1 | grep -x 2' lab/web:1
until [[ $(cluster ps --format '{{.Status}}') == *'(healthy)'* ]]; do
    ((SECONDS < 800))
    sleep 1
done
[[ $(cluster exec web cat /proc/self/attr/current) == 'cluster-default (enforce)' ]]

echo 'A profile that was changed is restored, with the newer parser'
use_parser "$new/bin/apparmor_parser" "$new"
echo 'profile cluster-default flags=(attach_disconnected) { file, capability, mount, signal, ptrace, }' | apparmor_parser --replace --skip-cache
is_confined

echo 'Signals reach a confined container'
cluster stop web
[[ $(cluster logs web) == *stopping* ]]

echo 'A profile that was removed is loaded again'
echo -n cluster-default >"$apparmor/.remove"
[[ $(run 'cat /proc/self/attr/current') == 'cluster-default (enforce)' ]]
