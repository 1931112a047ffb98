# shellcheck shell=bash
# Docker's clients for tests: those of Debian 13 for the suite clients, and the newest, from conda-forge, for the suite long.

# debian_clients: prints a directory with docker in bin/, and with buildx in cli-plugins/. Debian 12 has no
# buildx, but the binaries of Debian 13 run on it. They are unpacked, not installed.
debian_clients() {
    local to=/var/cache/cluster-packages/docker-trixie packages=(docker-cli docker-buildx)
    local debian_apt # limits take_from_debian to this function
    if [[ ! -d $to ]]; then
        step "downloading ${packages[*]} of Debian 13"
        rm -rf "$to.part"
        mkdir -p "$to.part/debs"
        take_from_debian trixie "$to.part/apt"
        unpack_packages "$to.part/debs" "$to.part/files" "${packages[@]}" ||
            die "apt could not download ${packages[*]}: see its messages above, then try again"
        ln -s libexec/docker/cli-plugins "$to.part/files/usr/"
        mv "$to.part/files/usr" "$to"
        rm -rf "$to.part"
    fi
    echo "$to"
}

client_packages=(
    docker-cli docker-compose docker-buildx docker-py ansible act traefik nodejs prometheus skopeo dive syft caddy
    seaweedfs)

# newest_clients: prints a directory with the clients in bin/, and with docker's plugins in cli-plugins/. They are
# installed once; remove the directory to get newer ones.
newest_clients() {
    local to=$out/clients said
    if [[ $(cat "$to/packages" 2>/dev/null) != "${client_packages[*]}" ]]; then
        command -v micromamba >/dev/null ||
            { warn "micromamba is missing, so the tests of the newest clients will fail: it installs" \
                "${client_packages[*]} from conda-forge"; return 0; }
        step "downloading ${client_packages[*]}"
        rm -rf "$to"
        said=$(micromamba create -y -q -p "$to" -c conda-forge "${client_packages[@]}" 2>&1 </dev/null) ||
            { echo "$said" >&2; die "micromamba could not download the clients: check the network, then try again"; }
        mkdir "$to/cli-plugins"
        write_plugin "$to" buildx 'v0\.0\.0[^"]*'
        write_plugin "$to" compose '\bdev\b'
        echo "${client_packages[*]}" >"$to/packages"
    fi
    echo "$to"
}

# write_plugin DIRECTORY NAME PATTERN: conda-forge's buildx calls itself v0.0.0, and its Compose "dev", which Compose
# and Ansible refuse. The script gives the version of the package instead of PATTERN, and passes everything else on.
write_plugin() {
    local version
    version=$(basename "$1/conda-meta/docker-$2"-*.json | cut -d - -f 3)
    install -m 755 /dev/stdin "$1/cli-plugins/docker-$2" <<TEXT
#!/bin/sh
case "\$*" in
    docker-cli-plugin-metadata | *"$2 version --format json") "$1/bin/docker-$2" "\$@" | sed 's/$3/v$version/' ;;
    *) exec "$1/bin/docker-$2" "\$@" ;;
esac
TEXT
}

# Tests start an sshd of their own, in their network. The package's service must not open a port at the machine's next boot.
install_sshd() {
    [[ ! -x /usr/sbin/sshd ]] || return 0
    install_packages openssh-server
    ! command -v systemctl >/dev/null || systemctl --quiet disable ssh.service
}
