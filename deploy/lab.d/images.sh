# shellcheck shell=bash
# The lab's images, as OCI layout archives, from packages of Debian 12, whatever the machine has. Built once: the name of the directory is the hash of
# what goes in. 'up' needs two:
#
#   lab/web:1    busybox httpd with a page that says the container's name and the client's address
#   lab/nginx:1  Debian's nginx with the same page, for load, and wget to see whether it serves

# Images that are built together, and cached together in out/SET. Each set has its recipes in SET.sh and SET/ beside this file.
declare -A image_sets=([images]="web nginx" [library]="redis postgres python webserver")
declare -A image_names=([web]=lab/web:1 [nginx]=lab/nginx:1)
declare -A image_packages=(
    [web]="busybox libc6"
    [nginx]="nginx busybox libc6 libcrypt1 libpcre2-8-0 libssl3 zlib1g"
)
image_recipes=$here/lab.d

# name_images SET: sets $image_key to the hash of what its images are made of, and $image_files to where they are then.
name_images() {
    local name debian_apt=()
    use_image_packages
    image_set=$1
    image_key=$(image_inputs)
    image_files=()
    for name in ${image_sets[$1]}; do image_files+=("$out/$1/$image_key/$name.tar"); done
}

# Builds them where they are not there.
make_images() {
    local name directory=$out/$image_set/$image_key staging debian_apt=()
    [[ ! -d $directory ]] || return 0
    use_image_packages
    as_caller mkdir -p "$out/$image_set"
    exec {image_lock}>"$out/$image_set/.lock"
    flock "$image_lock"
    if [[ ! -d $directory ]]; then
        staging=$directory.new
        rm -rf "$staging"
        mkdir -p "$staging"
        for name in ${image_sets[$image_set]}; do
            step "building the image $name"
            # As a job: on the left of ||, bash would go on after a step that fails.
            build_image "$name" "$staging" &
            wait $! || die "the image $name could not be built: see the messages above, then try again"
        done
        rm -rf "${staging:?}"/*.work
        mv "$staging" "$directory"
        find "$out/$image_set" -mindepth 1 -maxdepth 1 -type d ! -name "$image_key" -exec rm -rf {} +
    fi
    exec {image_lock}>&-
}

use_image_packages() {
    grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release || take_from_debian bookworm /var/cache/cluster-packages/bookworm
}

# The recipes, and which versions of the packages apt would fetch.
image_inputs() {
    local all="" name versions
    for name in ${image_sets[$image_set]}; do all+=" ${image_packages[$name]}"; done
    all=$(xargs -n1 <<<"$all" | sort -u)
    # shellcheck disable=SC2086 # a list
    versions=$(package_versions $all)
    if grep -q '(none)' <<<"$versions" || [[ $(wc -l <<<"$versions") -ne $(wc -w <<<"$all") ]]; then
        update_package_lists
        # shellcheck disable=SC2086 # a list
        versions=$(package_versions $all)
    fi
    { echo "$versions" && recipe_files | xargs -d '\n' cat; } | sha256sum | cut -c1-16
}

# The sets of the example stacks also use the functions of library.sh.
recipe_files() {
    echo "$image_recipes/images.sh"
    [[ $image_set == images || $image_set == library ]] || echo "$image_recipes/library.sh"
    find "$image_recipes" -type f \( -path "$image_recipes/$image_set.sh" -o -path "$image_recipes/$image_set/*" \) | LC_ALL=C sort
}

# The answer takes apt a second, so it is kept until a list of packages changes.
package_versions() {
    local known versions
    known=$out/versions/$({
        echo "$@"
        stat -c '%n %Y %s' /var/lib/dpkg/status /var/lib/apt/lists/* /var/cache/cluster-packages/*/lists/* 2>/dev/null || true
    } | sha256sum | cut -c1-16)
    if [[ ! -s $known ]]; then
        versions=$(LC_ALL=C apt-cache "${debian_apt[@]}" policy "$@" | sed -n 's/^  Candidate: //p')
        as_caller mkdir -p "$out/versions" && echo "$versions" >"$known.$BASHPID" && mv "$known.$BASHPID" "$known"
    fi
    cat "$known"
}

# build_image NAME DIRECTORY: makes DIRECTORY/NAME.tar by way of a root file system and an OCI layout beside it.
build_image() {
    local name=$1 work=$2/$1.work
    local root=$work/root
    mkdir -p "$work/debs" "$root"
    # shellcheck disable=SC2086 # a list
    unpack_packages "$work/debs" "$work/unpacked" ${image_packages[$name]}
    base_files "$root"
    "${name}_files" "$work/unpacked" "$root"
    "${name}_config" >"$work/container.json"
    write_layout "${image_names[$name]}" "$root" "$work/container.json" "$work/layout"
    reproducible_tar "$work/layout" >"$2/$name.tar"
}

# What every image has: users, the usual directories, a resolver that knows files.
base_files() {
    mkdir -p "$1"/{bin,etc,dev,proc,sys,tmp,root,run,var/log,www}
    chmod 1777 "$1/tmp"
    printf 'root:x:0:0:root:/root:/bin/sh\nwww-data:x:33:33:www-data:/www:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n' >"$1/etc/passwd"
    printf 'root:x:0:\nwww-data:x:33:\nnogroup:x:65534:\n' >"$1/etc/group"
    printf 'passwd: files\ngroup: files\nhosts: files dns\n' >"$1/etc/nsswitch.conf"
}

web_files() {
    install_busybox "$1" "$2"
    install -D -m 755 "$image_recipes/images/web/serve" "$2/usr/bin/serve"
    install -D -m 755 -t "$2/www/cgi-bin" "$image_recipes"/images/web/*.cgi
}

web_config() {
    printf '{"Env":["PATH=/usr/bin:/bin"],"Entrypoint":["/usr/bin/serve"],"WorkingDir":"/www","ExposedPorts":{"80/tcp":{}}}'
}

nginx_files() {
    install_program "$1" "$2" usr/sbin/nginx
    install_program "$1" "$2" bin/busybox
    ln -s busybox "$2/bin/sh"
    ln -s busybox "$2/bin/wget"
    install -D -m 644 "$image_recipes/images/nginx/nginx.conf" "$2/etc/nginx/nginx.conf"
    mkdir -p "$2/var/log/nginx"
}

# Not the static busybox: glibc looks up names in shared libraries only.
install_busybox() {
    install_program "$1" "$2" bin/busybox
    run_unpacked "$1" "$2/bin/busybox" --list | (cd "$2/bin" && perl -nle 'symlink "busybox", $_ unless -e')
}

# install_program UNPACKED ROOT PROGRAM: with its shared libraries and the loader; nothing else of the packages.
install_program() {
    # The loader looks into /lib without a cache or a multiarch path; on some architectures it lives there itself.
    mkdir -p "$2/usr/lib"
    [[ -e $2/lib ]] || ln -s usr/lib "$2/lib"
    install -D -m 755 "$(find_loader "$1")" "$2/$(loader_name "$1")"
    install -D -m 755 "$1/$3" "$2/$3"
    install_libraries "$1" "$2" "$1/$3"
}

# install_libraries UNPACKED ROOT FILE…: what programs or modules load.
install_libraries() {
    local unpacked=$1 root=$2 file
    shift 2
    for file; do run_unpacked "$unpacked" --list "$file"; done | awk '$2 == "=>" { print $3 }' | sort -u | while read -r file; do
        # The loader falls back on this machine's libraries, which fit only on Debian 12.
        [[ $file == "$unpacked"/* ]] || warn "the image $name needs ${file##*/}, which is in none of its packages"
        install -m 644 -t "$root/usr/lib" "$file"
    done
}

# run_unpacked UNPACKED PROGRAM…: with the loader and the libraries of the packages, whatever this machine has.
run_unpacked() { "$(find_loader "$1")" --library-path "$(library_path "$1")" "${@:2}"; }

# Where programs look for it, below the root.
loader_name() { (cd "$1" && find . -maxdepth 2 -name 'ld-linux*'); }

# Not what its link leads to on this machine: that is for this machine's libraries.
find_loader() {
    local link target
    link=$1/$(loader_name "$1")
    target=$(readlink "$link") || { echo "$link"; return 0; }
    [[ $target == /* ]] && echo "$1$target" || echo "$(dirname "$link")/$target"
}

library_path() { find "$1" -type d -name '*-linux-gnu' -printf '%p:'; }

nginx_config() {
    printf '{"Env":["PATH=/usr/sbin:/usr/bin:/bin"],"Entrypoint":["/usr/sbin/nginx","-c","/etc/nginx/nginx.conf"],'
    printf '"ExposedPorts":{"80/tcp":{}},"StopSignal":"SIGQUIT"}'
}
