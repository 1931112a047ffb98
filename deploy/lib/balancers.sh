# shellcheck shell=bash
# The load balancer that the lab's tests put in front of the nodes.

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
