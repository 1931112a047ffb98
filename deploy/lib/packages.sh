# shellcheck shell=bash
# Debian packages: installs what is missing, with apt, and nothing else. What apt says is shown when it fails.

# Options of apt, for another system's packages than this one's; see take_from_debian.
debian_apt=()

# install_packages NAME…: a no-op, without network, when all of them are there. Another package may stand for one: Docker's containerd.io does for
# containerd and runc, and would have to go, with Docker, where these came.
install_packages() {
    local name provided missing=()
    provided=$({ dpkg-query -W -f '${db:Status-Status} ${Package}, ${Provides}\n' 2>/dev/null || true; } |
        sed -n 's/^installed //p' | sed 's/([^)]*)//g; s/[ ,]\+/\n/g')
    for name in "$@"; do grep -qxF -- "$name" <<<"$provided" || missing+=("$name"); done
    ((${#missing[@]} == 0)) && return 0
    [[ $EUID -eq 0 ]] || die "packages are missing: run 'sudo apt-get install ${missing[*]}'"
    command -v apt-get >/dev/null || die "apt-get is not available to install the missing packages: ${missing[*]}"
    step "installing ${missing[*]}"
    run_apt install "${missing[@]}"
}

# install_dependencies PACKAGE_FILE: what it depends on. apt chooses among alternatives and checks versions.
install_dependencies() {
    run_apt satisfy "$(dpkg-deb --field "$1" Depends)"
}

# run_apt install|satisfy ARGUMENT...: tries again with new package lists.
run_apt() {
    local said
    said=$(alone apt_install "$@") || { update_package_lists && said=$(alone apt_install "$@"); } ||
        { echo "$said" >&2; die "apt could not install ${*:2}: see its messages above, then try again"; }
}

# unpack_package NAME [CACHE_NAME]: prints the directory with its files. It is not installed: what it would start with the machine stays off.
unpack_package() {
    local to=/var/cache/cluster-packages/${2:-$1}
    if [[ ! -d $to ]]; then
        # Tests that run side by side may need the same package.
        mkdir -p "${to%/*}"
        (flock 8 && { [[ -d $to ]] || download_package "$1" "$to"; }) 8>"$to.lock" || return 1
    fi
    echo "$to"
}

# download_package NAME DIRECTORY: the directory appears only when it has all files.
download_package() {
    local to=$2
    step "downloading $1"
    rm -rf "$to.part"
    mkdir -p "$to.part/debs"
    unpack_packages "$to.part/debs" "$to.part/files" "$1" || die "apt could not download $1: see its messages above, then try again"
    mv "$to.part/files" "$to" && rm -rf "$to.part"
}

# unpack_packages DEBS DIRECTORY NAME…: the files of packages that are not installed; what was fetched stays in DEBS.
unpack_packages() {
    local debs=$1 target=$2 deb
    shift 2
    mkdir -p "$target"
    (cd "$debs" && { download "$@" 2>/dev/null || { update_package_lists && download "$@"; }; }) >&2 || return 1
    for deb in "$debs"/*.deb; do dpkg-deb --extract "$deb" "$target" || return 1; done
}

# debian_mirror: prints the address of the mirror that this machine uses.
debian_mirror() {
    local mirror
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Component: main' | grep -m 1 '/debian/$') ||
        mirror=http://deb.debian.org/debian/
    echo "$mirror"
}

# take_from_debian SUITE DIRECTORY: from now on packages are those of a suite of Debian, whatever this machine has; its own package lists stay as they
# are. Those of the suite are in DIRECTORY. For as long as a function lasts that has 'local debian_apt'.
take_from_debian() {
    local mirror
    install_packages debian-archive-keyring
    mirror=$(debian_mirror)
    mkdir -p "$2"/{lists/partial,sources}
    : >"$2/status" # else what is installed here would count as newer
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main" >"$2/sources/suite.list"
    debian_apt=(-o "Dir::State::Lists=$2/lists" -o "Dir::Etc::SourceParts=$2/sources" -o Dir::Etc::SourceList=/dev/null
        -o "Dir::State::status=$2/status" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o APT::Sandbox::User=root)
}

# unpack_newer_package SUITE NAME VERSION DIRECTORY: the files of the package NAME-VERSION of another suite of Debian, or of the newest one there when
# the suite has gone on.
unpack_newer_package() {
    local debian_apt
    take_from_debian "$1" "$4"
    mkdir -p "$4/debs"
    update_package_lists
    (
        cd "$4/debs"
        download "$2-$3" 2>/dev/null || download "$(apt-cache "${debian_apt[@]}" pkgnames "$2-" | grep -x "$2-[0-9.]*" | sort -V | tail -n 1)"
    ) >&2 || return 1
    dpkg-deb --extract "$4"/debs/*.deb "$4"
}

# As root, since apt's own user cannot write here.
download() { apt-get "${debian_apt[@]}" download -qq -o APT::Sandbox::User=root "$@"; }

# alone COMMAND…: waits for other calls of apt by these scripts, which may run side by side.
alone() { (flock 9 && "$@" 2>&1 9>&-) 9>/run/cluster-apt.lock; }

apt_install() {
    # A service that a package would start belongs to this machine, not to us: policy-rc.d says no for the time of the call, also with Ctrl-C.
    # Packages that stand in the way stay: apt fails then.
    (
        policy=/usr/sbin/policy-rc.d mark='# placed by deploy/lib/packages.sh for one call of apt'
        if [[ ! -e $policy ]] || grep -qxF "$mark" "$policy"; then
            trap 'rm -f "$policy"' EXIT
            printf '#!/bin/sh\n%s\nexit 101\n' "$mark" >"$policy"
            chmod 755 "$policy"
        fi
        DEBIAN_FRONTEND=noninteractive apt-get "$1" -y -q --no-install-recommends --no-remove "${patiently[@]}" "${@:2}" </dev/null
    )
}

# A machine that has just been started installs its own updates.
patiently=(-o DPkg::Lock::Timeout=600)

update_package_lists() {
    local said until=$((SECONDS + 600))
    step "updating apt's package lists"
    until said=$(alone apt-get "${debian_apt[@]}" update -q </dev/null); do
        grep -q '/lock' <<<"$said" && ((SECONDS < until)) ||
            { echo "$said" >&2; die "apt-get update failed: check the network and /etc/apt/sources.list, then try again"; }
        sleep 5 # somebody else does the same
    done
}

# node_modules DIRECTORY: prints where the packages are that the directory's package-lock.json names. Debian's npm brings hundreds of packages, so any
# other that is there will do.
node_modules() {
    local to
    command -v npm >/dev/null || install_packages npm
    to=$out/node/$(sha256sum "$1/package-lock.json" | cut -c 1-16)
    if [[ ! -d $to/node_modules ]]; then
        step "downloading packages for Node.js"
        as_caller mkdir -p "$to"
        as_caller cp "$1/package.json" "$1/package-lock.json" "$to"
        as_caller npm ci --prefix "$to" --ignore-scripts --no-audit --no-fund --silent >&2 </dev/null ||
            die "npm could not download the packages of $1: check the network, then try again"
    fi
    echo "$to/node_modules"
}
