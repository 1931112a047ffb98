# shellcheck shell=bash
# Servers that receive alerts in the lab: ntfy, and aiosmtpd for mail.

# alert_receivers: prints a directory with ntfy in bin/. Debian 12 has no ntfy, but the binary of Debian 13 runs on it. It is
# unpacked, not installed, because the package would add a service.
alert_receivers() {
    local to=/var/cache/cluster-packages/ntfy-trixie
    # shellcheck disable=SC2034 # limits take_from_debian to this function
    local debian_apt=()
    install_packages python3-aiosmtpd libsqlite3-0 >&2
    if [[ ! -d $to ]]; then
        step "downloading ntfy of Debian 13"
        rm -rf "$to.part"
        mkdir -p "$to.part/debs"
        take_from_debian trixie "$to.part/apt"
        unpack_packages "$to.part/debs" "$to.part/files" ntfy ||
            die "apt could not download ntfy: see its messages above, then try again"
        mv "$to.part/files/usr" "$to"
        rm -rf "$to.part"
    fi
    echo "$to"
}
