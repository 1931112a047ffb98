# shellcheck shell=bash
# Traefik, with which tests/Cluster.UnitTests/Routes/Differential compares the proxy. Debian has no package of it.

traefik_version=3.7.1

# traefik_directory: prints a directory with traefik: the pinned version from conda-forge, or without micromamba, any
# Traefik 3 in the PATH.
traefik_directory() {
    local to=/var/cache/cluster-packages/traefik-$traefik_version said
    ((EUID == 0)) || [[ -d $to ]] || to=${XDG_CACHE_HOME:-$HOME/.cache}/cluster/traefik-$traefik_version
    if [[ ! -d $to ]] && command -v micromamba >/dev/null; then
        step "downloading Traefik $traefik_version"
        rm -rf "$to.part"
        said=$(micromamba create -y -q -p "$to.part" --override-channels -c conda-forge "traefik=$traefik_version" 2>&1 </dev/null) ||
            { echo "$said" >&2; die "micromamba could not download Traefik: check the network, then try again"; }
        mv "$to.part" "$to"
    fi
    if [[ -d $to ]]; then
        echo "$to/bin"
    elif [[ $(traefik version 2>/dev/null) =~ ^Version:\ +v?3\. ]]; then
        dirname "$(command -v traefik)"
    else
        warn "Traefik 3 is missing, so TraefikComparisonTests will fail: put traefik $traefik_version in the PATH, or install" \
            "micromamba, which gets it from conda-forge"
    fi
}
