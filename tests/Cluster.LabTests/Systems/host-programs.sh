#!/usr/bin/env bash
# Makes directories of programs for the labs of this folder, from those in CLUSTER_PROGRAMS.
#   host-programs.sh testing DIRECTORY       with the nftables and runc of Debian testing, and the containerd of Debian 12
#   host-programs.sh upgrade DIRECTORY NAME  replaces a program there by that of Debian testing, as dpkg does
#   host-programs.sh downgrade DIRECTORY     replaces containerd and its shim there by those of Debian 12
#   host-programs.sh version PACKAGE         prints the upstream version of a package of Debian testing
#   host-programs.sh path NAME [SET]         prints the path of a program of Debian testing
#   host-programs.sh clock DIRECTORY OFFSET  with a clusterd and a cluster whose clock is off, such as by +100d
set -euo pipefail
script=$(realpath "${BASH_SOURCE[0]}")
here=${script%/tests/*}/deploy
# shellcheck source=/dev/null
for part in common packages suites; do source "$here/lib/$part.sh"; done

make_testing() {
    local testing old
    testing=$(unpack_debian_testing)
    old=$(unpack_from_debian_12 containerd)
    install_packages patchelf
    cp -r "${CLUSTER_PROGRAMS:?}/." "$old"/usr/bin/containerd{,-shim-runc-v2} "$1"
    ln -s "$testing"/bin/{nft,runc} "$1"
    use_libraries_of "$testing" "$1/clusterd" # it loads libnftables
}

upgrade() {
    local testing
    testing=$(unpack_debian_testing)
    cp --preserve=timestamps "$testing/bin/$2" "$1/$2.new"
    mv "$1/$2.new" "$1/$2"
}

downgrade() {
    local old name
    old=$(unpack_from_debian_12 containerd)
    for name in containerd containerd-shim-runc-v2; do
        cp --preserve=timestamps "$old/usr/bin/$name" "$1/$name.new"
        mv "$1/$name.new" "$1/$name"
    done
}

make_clock() {
    local library program
    library=$(find "$(unpack_from_debian_12 libfaketime)" -name libfaketimeMT.so.1)
    [[ ! -e ${CLUSTER_PROGRAMS:?}/dotnet-root ]] || cp "$CLUSTER_PROGRAMS/dotnet-root" "$1"
    for program in clusterd cluster; do
        install /dev/stdin "$1/$program" <<TEXT
#!/bin/bash
export LD_PRELOAD=$library FAKETIME=$2 FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 NO_FAKE_STAT=1
exec -a $program $CLUSTER_PROGRAMS/$program "\$@"
TEXT
    done
    printf '#!/bin/bash\nunset LD_PRELOAD\nexec -a containerd %s "$@"\n' "$(command -v containerd)" | install /dev/stdin "$1/containerd"
}

case $1 in
    testing) make_testing "$2" ;;
    upgrade) upgrade "$2" "$3" ;;
    downgrade) downgrade "$2" ;;
    version) awk -v name="$2" '$1 == name { print $2 }' "$(unpack_debian_testing)/versions" | sed -E 's/^[0-9]+://; s/[-+~].*//' ;;
    path) echo "$(unpack_debian_testing "${3:-}")/bin/$2" ;;
    clock) make_clock "$2" "$3" ;;
    *) bad_usage "there is no command '$1'" ;;
esac
