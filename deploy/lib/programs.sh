# shellcheck shell=bash
# Builds clusterd and cluster: native, as everybody runs them, or as assemblies, for whoever changes the code.

source "$top/deploy/lib/version.sh"

# What the native compiler needs beside the SDK.
compiler_packages=(gcc libc6-dev zlib1g-dev)
declare -A cross_compilers=([amd64]=gcc-x86-64-linux-gnu [arm64]=gcc-aarch64-linux-gnu)

# Compiles what has changed and sets $programs to a directory with both programs, named by their inputs. A directory is never written twice,
# because a daemon that is running maps its files. CLUSTER_PROGRAMS names a directory with programs that are built already.
build_programs() {
    if [[ -n ${CLUSTER_PROGRAMS:-} ]]; then
        programs=$CLUSTER_PROGRAMS
        [[ -x $programs/clusterd && -x $programs/cluster ]] || die "CLUSTER_PROGRAMS is $programs, which does not contain clusterd and cluster"
        return
    fi
    build_unless_cached native compile_native
}

# What starts soonest: native programs when this source is compiled already, otherwise assemblies.
build_quickly() {
    [[ -n ${CLUSTER_PROGRAMS:-} ]] || find_dotnet
    if [[ -n ${CLUSTER_PROGRAMS:-} || -d $out/programs/native.$(build_key) ]]; then
        build_programs
    else
        build_managed_programs
    fi
}

# build_unless_cached KIND COMMAND: sets $programs to the cache entry for this source and SDK. 'COMMAND DIRECTORY BUILD_ID' fills a missing one.
# Both programs are always built together, so that they report the same version.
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
        "$2" "$staging" "$build_id"
        [[ $(build_key) == "$key" ]] || die "the source or the SDK changed during the build, so its version would be wrong: try again"
        mv "$staging" "$programs"
    fi
    finish_build "$programs"
}

# compile_native DIRECTORY BUILD_ID [ARCHITECTURE]: both native programs, side by side, for this machine or for another architecture.
# The new id changes their assemblies, so no native code in obj/ is reused.
compile_native() {
    local directory=$1 build_id=$2 cross=${3:-} project log=$out/native.log
    install_packages "${compiler_packages[@]}"
    [[ -z $cross ]] || install_packages "${cross_compilers[$cross]}" "libc6-dev-$cross-cross"
    step "compiling the native binaries${cross:+ for $cross}: takes about 10 minutes on two cores, and is cached until the source or the SDK changes"
    for project in Cluster.Daemon Cluster.Cli; do
        dotnet_as_caller restore "$top/src/$project" --locked-mode -v q </dev/null >&2 ||
            die "packages could not be restored: check the network and nuget.config, then try again"
    done
    rm -rf "$out/native" # not written over: a daemon may run what is there
    build_as_caller "$top/src/Native.proj" -v m -nologo ${cross:+"-p:CrossArchitecture=$cross"} \
        "-p:Programs=Cluster.Daemon%3BCluster.Cli" "-p:ProgramOutput=$out/native" "-p:ClusterBuildId=$build_id" </dev/null 2>&1 |
        as_caller tee "$log" | show_progress || { cat "$log" >&2; die "compiling failed: see the compiler's messages above"; }
    as_caller ln "$out/native/Cluster.Daemon/clusterd" "$out/native/Cluster.Cli/cluster" "$directory/"
}

# build_cross_programs ARCHITECTURE VERSION: sets $cross_programs to a directory with both native programs for another architecture.
build_cross_programs() {
    build_companion "$1" "$2" compile_native "$1"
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

# What a build says last, and the time, every few seconds.
show_progress() {
    local line last="starting" begun=$SECONDS shown=$SECONDS status=0
    while ((status == 0 || status > 128)); do
        status=0
        read -r -t 5 line || status=$?
        case $line in
            *Restored*) last="restoring packages" ;;
            *' -> '*/) ;; # one program is ready, and the other not yet
            *' -> '*) last="compiled ${line%% -> *}" ;;
            *'native code'*) last="generating native code, the longest part" ;;
        esac
        ((SECONDS < shown + 10)) || { shown=$SECONDS; printf '    %d s: %s\n' $((SECONDS - begun)) "$last" >&2; }
    done
}

# The same programs as assemblies, for a machine with the runtime: built in seconds. Sets $programs too.
build_managed_programs() {
    build_unless_cached managed publish_managed
}

# publish_managed DIRECTORY BUILD_ID: both programs beside each other, and where the runtime is that they need.
publish_managed() {
    local log=$out/managed.log
    step "building clusterd and cluster: takes one or two minutes the first time, and seconds after a change"
    rm -rf "$out/managed"
    build_as_caller "$top/src/Native.proj" -v q -nologo -p:Native=false \
        "-p:Programs=Cluster.Daemon%3BCluster.Cli" "-p:ProgramOutput=$out/managed" "-p:ClusterBuildId=$2" \
        -p:RestoreLockedMode=true -p:DebugType=portable </dev/null >"$log" 2>&1 ||
        { cat "$log" >&2; die "the build failed: fix the errors above, then try again"; }
    as_caller cp --recursive --link --force "$out"/managed/*/. "$1"
    printf '%s\n' "$DOTNET_ROOT" | as_caller tee "$1/dotnet-root" >/dev/null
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
    grep -rlZF "reads-level=$level" "$staging" | LC_ALL=C as_caller xargs -0 sed -i "s/reads-level=$level/reads-level=$((level + 1))/" ||
        die "the binaries in $1 do not have the feature level of this source, $level"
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
