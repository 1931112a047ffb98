# shellcheck shell=bash
# Builds what deploy/stock boots: a directory with QEMU, and a disk image of Debian 13 for each architecture.
# shellcheck disable=SC2154 # $here comes from deploy/stock

suite=trixie
cache=/var/cache/cluster-stock
tools=$cache/qemu

# What a rented machine has, and those dependencies of Cluster that would take minutes to unpack under emulation.
installed_packages=(
    systemd-sysv systemd-resolved udev dbus linux-sysctl-defaults apparmor ufw openssh-server sudo curl openssl e2fsprogs
    bash-completion busybox-static tcpdump ca-certificates iproute2 procps tzdata containerd runc xfsprogs restic git zstd xz-utils bzip2
)

# prepare_images ARCHITECTURE: sets $image to the directory with its disk, kernel and initrd.
prepare_images() {
    [[ $1 == amd64 || $1 == arm64 ]] || bad_usage "the architecture is amd64 or arm64, not '$1'"
    image=$cache/$1.$(cat "$here"/stock.d/{images.sh,configure} | sha256sum | cut -c 1-12)
    [[ ! -d $tools || ! -d $image ]] || return 0
    install_packages mmdebstrap debian-archive-keyring e2fsprogs openssh-client
    mkdir -p "$cache"
    exec {image_lock}>"$cache/.lock"
    flock "$image_lock"
    [[ -e $cache/key ]] || ssh-keygen -q -t ed25519 -N '' -C stock -f "$cache/key"
    [[ -d $tools ]] || unpack_qemu
    [[ -d $image ]] || build_image "$1"
    exec {image_lock}>&-
}

# bootstrap DIRECTORY OPTION…: mmdebstrap, with this machine's mirror and download settings.
bootstrap() {
    local target=$1 mirror settings
    shift
    mirror=$(debian_mirror)
    settings=$(apt-config dump Acquire::Check-Valid-Until Acquire::Check-Date Acquire::http)
    rm -rf --one-file-system "$target"
    mmdebstrap --mode=root --keyring=/usr/share/keyrings/debian-archive-keyring.gpg --aptopt="${settings:-Acquire::Retries 3}" \
        "$@" "$suite" "$target" "deb $mirror $suite main" >"$cache/bootstrap.log" 2>&1 ||
        { tail -n 30 "$cache/bootstrap.log" >&2; die "mmdebstrap could not create $target: see $cache/bootstrap.log"; }
}

# Debian 12's QEMU is several times slower. This one is unpacked with its libraries, and runs in a chroot.
unpack_qemu() {
    step "downloading QEMU of Debian 13"
    bootstrap "$tools.part" --variant=extract --include=base-files,qemu-system-x86,qemu-system-arm,qemu-user
    mv "$tools.part" "$tools"
}

build_image() {
    local architecture=$1 root=$image.part/root packages
    step "building the disk image of Debian 13 for $architecture: takes 3 minutes, or 25 for a foreign architecture"
    rm -rf --one-file-system "$cache/$architecture".*
    mkdir "$image.part"
    packages=$(IFS=, && echo "${installed_packages[*]},linux-image-$architecture")
    (
        [[ $architecture == "$(dpkg --print-architecture)" ]] || run_foreign_programs "$architecture"
        bootstrap "$root" --variant=minbase --architectures="$architecture" --include="$packages" --skip=check/qemu \
            --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/locale/*' \
            --setup-hook="$here/stock.d/configure before \"\$1\"" \
            --customize-hook="$here/stock.d/configure after \"\$1\" $cache/key.pub"
    )
    cp -L "$root"/{vmlinuz,initrd.img} "$image.part/"
    mkfs.ext4 -q -d "$root" "$image.part/disk.img" 16G >/dev/null
    rm -rf --one-file-system "$root"
    mv "$image.part" "$image"
}

# run_foreign_programs ARCHITECTURE: until this shell ends, the kernel runs them with QEMU, as package scripts need.
run_foreign_programs() {
    local registry=/proc/sys/fs/binfmt_misc name=aarch64 rule
    [[ $1 == arm64 ]] || name=x86_64
    [[ -e $registry/register ]] || mount -t binfmt_misc binfmt_misc "$registry"
    [[ ! -e $registry/qemu-$name ]] || return 0
    rule=$(grep '^:' "$tools/usr/share/qemu/binfmt.d/qemu-$name.conf")
    # The fields are :name:type:offset:magic:mask:interpreter:flags.
    echo "$(cut -d : -f 1-6 <<<"$rule"):$tools/usr/bin/qemu-$name:PF" >"$registry/register"
    # shellcheck disable=SC2064 # the locals are gone by then
    trap "echo -1 >$registry/qemu-$name" EXIT
}
