# shellcheck shell=bash
# The load balancers that the lab's tests put in front of the nodes.

# haproxy_program: prints the path of HAProxy. Only its libraries are installed, because the package would add a service.
haproxy_program() {
    local files libraries
    files=$(unpack_package haproxy) || return 1
    if ! "$files/usr/sbin/haproxy" -v &>/dev/null; then
        update_package_lists >&2
        mapfile -t libraries < <(apt-cache depends haproxy | awk '$1 == "Depends:" && $2 ~ /^lib/ { print $2 }')
        install_packages "${libraries[@]}" >&2
    fi
    echo "$files/usr/sbin/haproxy"
}

# keepalived_image: prints the path of an archive of lab/keepalived:1. It has the programs that the Dockerfile of
# deploy/stacks/floating-ip installs, which a lab cannot build without a network.
# shellcheck disable=SC2034,SC2154,SC2317 # images.sh uses these variables and functions
keepalived_image() (
    to=/var/cache/cluster-packages/keepalived-image
    source "$here/lib/oci.sh"
    source "$here/lab.d/images.sh"
    image_names+=([keepalived]=lab/keepalived:1)
    image_packages+=([keepalived]="keepalived busybox libc6 libglib2.0-0 libmnl0 libnftnl11 libnl-3-200 libnl-genl-3-200 libpcre2-8-0
        libsnmp40 libssl3 libsystemd0 libblkid1 libcap2 libcom-err2 libcrypt1 libffi8 libgcrypt20 libgpg-error0 libgssapi-krb5-2
        libk5crypto3 libkeyutils1 libkrb5-3 libkrb5support0 liblz4-1 liblzma5 libmount1 libnsl2 libpci3 libperl5.36 libselinux1
        libsensors5 libtirpc3 libudev1 libwrap0 libzstd1 zlib1g")
    keepalived_files() { install_busybox "$1" "$2" && install_program "$1" "$2" usr/sbin/keepalived; }
    keepalived_config() { printf '{"Env":["PATH=/usr/sbin:/usr/bin:/bin"]}'; }
    if [[ ! -d $to ]]; then
        set -e
        step "building an image of keepalived" >&2
        use_image_packages >&2
        rm -rf "$to.part"
        build_image keepalived "$to.part" >&2
        rm -r "$to.part/keepalived.work"
        mv "$to.part" "$to"
    fi
    echo "$to/keepalived.tar"
)
