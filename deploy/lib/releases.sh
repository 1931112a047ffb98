# shellcheck shell=bash
# Builds the programs of the latest release from git history. Source common.sh, packages.sh, dotnet.sh and programs.sh first.
# shellcheck disable=SC2154 # $top, $out and $compiler_packages come from those files

# The live upgrade test starts from this commit.
release=bb074d12

# Sets $released_programs to a directory with the release's native programs.
build_released_programs() {
    released_programs=$out/released/$release
    lock_builds
    [[ -x $released_programs/clusterd ]] || compile_release "$released_programs"
    exec {build_lock}>&-
}

# compile_release DIRECTORY: the directory appears only when both programs are complete.
compile_release() {
    local directory=$1 tree=$1.source staging=$1.new log=$1.log
    as_caller git -C "$top" cat-file -e "$release^{commit}" || die "git lacks the release $release: fetch the full history, then try again"
    install_packages "${compiler_packages[@]}"
    step "compiling the release $release to native code: takes about 20 minutes on two cores, once"
    as_caller rm -rf "$directory" "$tree" "$staging"
    as_caller mkdir -p "$tree" "$staging"
    as_caller git -C "$top" archive "$release" | as_caller tar -x -C "$tree"
    if ! build_as_caller "$tree/src/Native.proj" -v q -nologo \
        "-p:Programs=Cluster.Daemon%3BCluster.Cli" "-p:ProgramOutput=$tree/native" </dev/null >"$log" 2>&1; then
        cat "$log" >&2
        die "building the release $release failed: see the compiler's messages above"
    fi
    as_caller cp "$tree"/native/*/{clusterd,cluster} "$staging/"
    as_caller rm -rf "$tree" "$log"
    as_caller mv "$staging" "$directory"
}

# Sets $released_package to the release's Debian package, made by the release's own script.
build_released_package() {
    local tree
    build_released_programs
    released_package=$released_programs.deb
    [[ ! -e $released_package ]] || return 0
    tree=$(as_caller mktemp -d)
    as_caller git -C "$top" archive "$release" | as_caller tar -x -C "$tree"
    as_caller mv "$(CLUSTER_OUT=$tree/out CLUSTER_PROGRAMS=$released_programs "$tree/deploy/package")" "$released_package"
    rm -rf "$tree"
}
