# shellcheck shell=bash
# Host firewalls for the tests of the suite hosts. They are unpacked, not installed, so they never touch this machine.

# firewall_programs: prints a directory with the files of ufw, firewalld and iptables in files/, and with scripts in
# bin/ that run iptables from there.
firewall_programs() {
    local to=/var/cache/cluster-packages/firewalls libraries name
    local packages=(ufw firewalld python3-firewall python3-nftables
        iptables libip4tc2 libip6tc2 libnetfilter-conntrack3 libnfnetlink0)
    install_packages nftables python3 python3-dbus python3-gi dbus-daemon
    if [[ ! -d $to ]]; then
        step "downloading ufw, firewalld and iptables"
        rm -rf "$to.part"
        mkdir -p "$to.part"/{debs,bin}
        unpack_packages "$to.part/debs" "$to.part/files" "${packages[@]}" ||
            die "apt could not download ${packages[*]}: see its messages above, then try again"
        libraries=$to/files/usr/lib/$(uname -m)-linux-gnu
        for name in ip{,6}tables-{nft,legacy}{,-save,-restore}; do
            printf '#!/bin/sh\nLD_LIBRARY_PATH=%s XTABLES_LIBDIR=%s/xtables exec %s "$@"\n' \
                "$libraries" "$libraries" "$to/files/usr/sbin/$name" >"$to.part/bin/$name"
            chmod 755 "$to.part/bin/$name"
        done
        rm -r "$to.part/debs"
        mv "$to.part" "$to"
    fi
    echo "$to"
}
