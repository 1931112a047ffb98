# shellcheck shell=bash
# Builds clusterd and cluster: native, as everybody runs them, or as assemblies, for whoever changes the code.

# What the native compiler needs beside the SDK.
compiler_packages=(gcc libc6-dev zlib1g-dev)

# projects_of PROJECT: it and all that it refers to, one a line.
projects_of() {
    local known=("$1") index reference
    for ((index = 0; index < ${#known[@]}; index++)); do
        while read -r reference; do
            [[ " ${known[*]} " == *" $reference "* ]] || known+=("$reference")
        done < <(sed -n 's|.*<ProjectReference Include="\.\./\([^/"]*\)/.*|\1|p' "$top/src/${known[index]}/${known[index]}.csproj")
    done
    printf '%s\n' "${known[@]}"
}

# sums_of PATH…: the checksums of the sources at these paths of the tree.
sums_of() (
    cd "$top" && find "$@" \( -name bin -o -name obj -o -name '*.md' \) -prune -o -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum
)

short_sum() { sha256sum | cut -c1-12; }

# inputs_of PROJECT: a name for the state of all that its program is made of.
inputs_of() {
    local parts
    mapfile -t parts < <(projects_of "$1" | sed 's|^|src/|')
    sums_of "${parts[@]}" src/Native.{proj,props} proto Directory.Build.props Directory.Packages.props global.json | short_sum
}

# Compiles what has changed and sets $programs to a directory with both programs, named by their inputs. A directory is never written twice,
# because a daemon that is running maps its files. CLUSTER_PROGRAMS names a directory with programs that are built already.
build_programs() {
    local clusterd cluster staging missing=()
    if [[ -n ${CLUSTER_PROGRAMS:-} ]]; then
        programs=$CLUSTER_PROGRAMS
        [[ -x $programs/clusterd && -x $programs/cluster ]] || die "CLUSTER_PROGRAMS names $programs, where clusterd and cluster are not"
        return
    fi
    lock_builds
    clusterd=$(inputs_of Cluster.Daemon)
    cluster=$(inputs_of Cluster.Cli)
    programs=$out/programs/$clusterd-$cluster
    if [[ ! -d $programs ]]; then
        staging=$programs.new
        rm -rf "$staging"
        as_caller mkdir -p "$staging"
        # One whose source has not changed is there already.
        take_compiled "$out/programs/$clusterd-*/clusterd" "$staging" || missing+=(Cluster.Daemon)
        take_compiled "$out/programs/*-$cluster/cluster" "$staging" || missing+=(Cluster.Cli)
        ((${#missing[@]} == 0)) || compile_native "$staging" "${missing[@]}"
        mv "$staging" "$programs"
    fi
    finish_build "$programs"
}

# What starts soonest: native programs when this source is compiled already, otherwise assemblies.
build_quickly() {
    if [[ -n ${CLUSTER_PROGRAMS:-} || -d $out/programs/$(inputs_of Cluster.Daemon)-$(inputs_of Cluster.Cli) ]]; then
        build_programs
    else
        build_managed_programs
    fi
}

# take_compiled PATTERN DIRECTORY: fails when there is no such program.
take_compiled() {
    local compiled
    compiled=$(compgen -G "$1" | head -n 1) && as_caller ln "$compiled" "$2/"
}

# compile_native DIRECTORY PROJECT…: the native programs of the projects, side by side.
compile_native() {
    local directory=$1 project compiled log=$out/native.log
    shift
    install_packages "${compiler_packages[@]}"
    find_dotnet
    step "compiling to native code ($*): takes about 4 minutes on two processors, and again only when the source has changed"
    for project in "$@"; do
        dotnet_as_caller restore "$top/src/$project" --locked-mode -v q </dev/null >&2 ||
            die "packages could not be restored: check the network and nuget.config, then try again"
    done
    rm -rf "$out/native" # not written over: a daemon may run what is there
    ROSLYN_CACHE_PATH=$compiler_cache dotnet_as_caller build "$top/src/Native.proj" -v m -nologo \
        "-p:Programs=$(printf '%s%%3B' "$@")" "-p:ProgramOutput=$out/native" </dev/null 2>&1 |
        as_caller tee "$log" | show_progress || { cat "$log" >&2; die "compiling failed: see the compiler's messages above"; }
    for compiled in "$out"/native/*/{clusterd,cluster}; do [[ ! -e $compiled ]] || as_caller ln "$compiled" "$directory/"; done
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
    local staging
    find_dotnet
    lock_builds
    programs=$out/programs/managed.$(inputs_of Cluster.Daemon).$(inputs_of Cluster.Cli)
    if [[ ! -d $programs ]]; then
        step "building clusterd and cluster: takes one or two minutes the first time, and seconds after a change"
        staging=$programs.new
        rm -rf "$staging"
        publish_managed "$staging"
        mv "$staging" "$programs"
    fi
    finish_build "$programs"
}

# publish_managed DIRECTORY: both programs beside each other, and where the runtime is that they need.
publish_managed() {
    local log=$out/managed.log
    rm -rf "$out/managed"
    as_caller mkdir -p "$1"
    build_as_caller "$top/src/Native.proj" -v q -nologo -p:Native=false \
        "-p:Programs=Cluster.Daemon%3BCluster.Cli" "-p:ProgramOutput=$out/managed" \
        -p:RestoreLockedMode=true -p:DebugType=portable </dev/null >"$log" 2>&1 ||
        { cat "$log" >&2; die "the build failed: correct what the compiler reports above, then try again"; }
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
        die "the programs in $1 are not of feature level $level, as this source is"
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
