#!/usr/bin/env bash
# Tries the size limits of volumes on one node whose kernel has XFS quotas. VolumeQuotaTests runs it.
set -euo pipefail
script=$(realpath "${BASH_SOURCE[0]}")
here=${script%/tests/*}/deploy

if (($# == 0)); then
    # shellcheck source=/dev/null
    for part in lib/common lib/packages lab.d/images; do source "$here/$part.sh"; done
    name_images images
    make_images
    # shellcheck disable=SC2154 # name_images sets it
    exec "$here/kernel/boot-with-quotas" "$script" "${CLUSTER_PROGRAMS:?}" "$(dirname "${image_files[0]}")/web.tar"
fi

export PATH=$1:$PATH
if [[ -f $1/dotnet-root ]]; then
    DOTNET_ROOT=$(<"$1/dotnet-root")
    export DOTNET_ROOT DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0
fi
trap 'echo "line $LINENO has failed: $BASH_COMMAND"; tail -n 20 /tmp/clusterd.log' ERR

start_clusterd() {
    clusterd --state-dir /mnt/state >>/tmp/clusterd.log 2>&1 &
    clusterd=$!
    until [[ -S /run/cluster/clusterd.sock ]]; do
        kill -0 "$clusterd"
        sleep 0.2
    done
}

# run MOUNT SCRIPT: runs a shell script in a container, in the directory of the volume.
run() {
    cluster run --rm --pull never --network none --mount "dst=/data,$1" --workdir /data --entrypoint sh lab/web:1 -ec "$2"
}

# size_of VOLUME: the size that df shows, in MiB.
size_of() { df -m --output=size "/mnt/state/volumes/$1/" | tail -n 1 | tr -d ' '; }

# refuses MESSAGE COMMAND…
refuses() {
    local output
    if output=$("${@:2}" 2>&1); then return 1; fi
    echo "$output"
    [[ $output == *"$1"* ]]
}

start_clusterd
cluster image load -i "$2"

echo 'A volume that is created with a limit'
cluster volume create --opt size=8m small
[[ $(cluster volume inspect --format '{{.Options.size}} {{.LimitBytes}}' small) == '8m 8388608' ]]
refuses 'No space left' run src=small 'df -m . | grep -E " 8 +0 +8 "; dd if=/dev/zero of=table bs=1M count=12'

echo 'A mount limits a plain volume that has files, and the full volume does not disturb it'
cluster volume create plain
echo kept >/mnt/state/volumes/plain/file
ln -s file /mnt/state/volumes/plain/link
run src=plain,volume-opt=size=32m 'mv link renamed; grep kept renamed; dd if=/dev/zero of=table bs=1M count=12'
[[ $(size_of plain) == 32 ]]

echo 'Updates apply at once, and take precedence over mounts'
refuses 'which is more than 4MiB' cluster volume update --size 4m plain
cluster volume update --size 64m plain
[[ $(size_of plain) == 64 ]]
run src=plain,volume-opt=size=32m 'dd if=/dev/zero of=more bs=1M count=24'
cluster volume update --size 0 plain
(($(size_of plain) > 4096))

echo 'The limit travels in snapshots, and stays when the content is replaced'
cluster volume snapshot create small one
cluster volume restore --to again small one
[[ $(size_of again) == 8 ]]
cluster volume update --size 16m small
cluster volume restore small one
[[ $(size_of small) == 16 ]]

echo 'The limits outlast a restart of the machine'
kill "$clusterd"
wait "$clusterd" || true
rm -f /run/cluster/clusterd.sock
umount /mnt/state/volumes/.pool
start_clusterd
refuses 'No space left' run src=again 'dd if=/dev/zero of=more bs=1M count=4'
