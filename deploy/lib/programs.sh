# shellcheck shell=bash
# Builds clusterd and cluster: native, as everybody runs them, or as assemblies, for whoever changes the code.

source "$top/deploy/lib/version.sh"
source "$top/deploy/lib/compile.sh"

# Compiles what has changed and sets $programs to a directory with both programs, named by their inputs. A directory is never written twice,
# because a daemon that is running maps its files. CLUSTER_PROGRAMS names a directory with programs that are built already.
build_programs() {
    if [[ -n ${CLUSTER_PROGRAMS:-} ]]; then
        programs=$CLUSTER_PROGRAMS
        [[ -x $programs/clusterd && -x $programs/cluster ]] || die "CLUSTER_PROGRAMS is $programs, which does not contain clusterd and cluster"
        return
    fi
    build_unless_cached native
}

# What starts soonest: native programs when this source is compiled already, otherwise assemblies.
build_quickly() {
    [[ -n ${CLUSTER_PROGRAMS:-} ]] || find_dotnet
    if [[ -n ${CLUSTER_PROGRAMS:-} ]] || is_compiled native; then
        build_programs
    else
        build_managed_programs
    fi
}

# build_unless_cached KIND: sets $programs to the cache entry for this source and SDK, in which both programs report the same version.
build_unless_cached() {
    local key build_id staging
    find_dotnet
    lock_builds
    key=$(build_key)
    programs=$out/programs/$1.$key
    if [[ ! -d $programs ]]; then
        build_id=$(new_build_id)
        staging=$programs.new
        rm -rf "$staging"
        as_caller mkdir -p "$staging"
        write_programs "$staging" "$build_id" "$1"
        [[ $(build_key) == "$key" ]] || die "the source or the SDK changed during the build, so its version would be wrong: try again"
        mv "$staging" "$programs"
    fi
    finish_build "$programs"
}

# build_cross_programs ARCHITECTURE VERSION: sets $cross_programs to a directory with both native programs for another architecture.
build_cross_programs() {
    build_companion "$1" "$2" write_programs "$1"
    cross_programs=$companion
}

# build_tool VERSION: sets $tool to the NuGet package of the command line.
build_tool() {
    build_companion tool "$1" pack_dotnet_tool
    # NuGet leaves the build id out of the name.
    tool=$companion/Cluster.Cli.$1.nupkg
    [[ -e $tool ]] || as_caller mv "$companion/Cluster.Cli.${1%%+*}.nupkg" "$tool"
}

# build_companion KIND VERSION COMMAND [ARGUMENT]...: sets $companion to the cache entry for something that shares the VERSION of this machine's
# native programs. 'COMMAND DIRECTORY BUILD_ID ARGUMENT...' fills a missing one, which replaces the others of its kind.
build_companion() {
    local kind=$1 version=$2 staging
    find_dotnet
    lock_builds
    companion=$out/companions/$kind/$version
    if [[ ! -d $companion ]]; then
        require_source_of "$version"
        staging=$companion.new
        rm -rf "${companion%/*}"
        as_caller mkdir -p "$staging"
        "$3" "$staging" "${version#*+}" "${@:4}"
        require_source_of "$version"
        mv "$staging" "$companion"
    fi
    exec {build_lock}>&-
}

require_source_of() {
    local id
    id=$(source_id)
    [[ $1 == *".$id" ]] || die "the binaries of version $1 were not built from this source ($id): try again, without CLUSTER_PROGRAMS"
}

# pack_dotnet_tool DIRECTORY BUILD_ID
pack_dotnet_tool() {
    local log=$out/tool.log
    step "building the .NET tool"
    ROSLYN_CACHE_PATH=$compiler_cache dotnet_as_caller pack "$top/src/Cluster.Cli" -c Release -v q -nologo --output "$1" \
        "-p:ClusterBuildId=$2" -p:RestoreLockedMode=true -p:RunAnalyzers=false </dev/null >"$log" 2>&1 ||
        { cat "$log" >&2; die "the build failed: fix the errors above, then try again"; }
}

# The same programs as assemblies, for a machine with the runtime, which are built much sooner. Sets $programs too.
build_managed_programs() {
    build_unless_cached managed
}

# build_next_programs DIRECTORY: its programs as if they were of the next feature level, as after a release that writes something new. They
# differ in one digit, so nothing is compiled. Sets $next_programs.
build_next_programs() {
    local level staging
    next_programs=$out/next-level/$(find "$1" -type f -exec sha256sum {} + | sort | short_sum)
    [[ ! -e $next_programs ]] || return 0
    staging=$next_programs.new
    level=$(grep -oP 'reads-level=\K\d' "$top/src/Cluster.Model/Cluster.Model.csproj")
    as_caller rm -rf "$out/next-level"
    as_caller mkdir -p "$out/next-level"
    as_caller cp -r "$1" "$staging"
    replace_in_programs "$staging" "reads-level=$level" "reads-level=$((level + 1))"
    mv "$staging" "$next_programs"
}

# One build at a time, since they share the projects' directories.
lock_builds() {
    as_caller mkdir -p "$out/programs"
    [[ -e $out/.build.lock ]] || as_caller touch "$out/.build.lock"
    exec {build_lock}<"$out/.build.lock" # perhaps another user's
    flock "$build_lock"
}

# finish_build DIRECTORY: keeps it, the newest others, and those that some lab runs.
finish_build() {
    local directory
    as_caller touch "$1"
    # shellcheck disable=SC2012 # names are hashes
    ls -1dt "$out"/programs/*/ | tail -n +5 | while read -r directory; do
        directory=${directory%/}
        grep -qsxF "$directory" /var/lib/cluster-lab/*/programs || rm -rf "$directory"
    done
    exec {build_lock}>&-
}
