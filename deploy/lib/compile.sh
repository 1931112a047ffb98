# shellcheck shell=bash
# Compiles each program once for the content of its own inputs, and writes the version into a copy of the result.
# A KIND is native, managed (assemblies), or another architecture for native binaries: amd64 or arm64.
# shellcheck disable=SC2154 # common.sh sets $top and $out

program_projects=(Cluster.Daemon Cluster.Cli)

# What the native compiler needs beside the SDK.
compiler_packages=(gcc libc6-dev zlib1g-dev)
declare -A cross_compilers=([amd64]=gcc-x86-64-linux-gnu [arm64]=gcc-aarch64-linux-gnu)

# The build id in the compiler's output. Every real one has the same length.
blank_build_id=00000000000000.g000000000000

# How many builds of each program and kind the cache keeps.
max_binaries=3

# write_programs DIRECTORY BUILD_ID KIND: both programs with this id. Needs find_dotnet and the lock of builds.
write_programs() {
    local directory=$1 build_id=$2 kind=$3 project missing=()
    local -A binaries=()
    for project in "${program_projects[@]}"; do
        binaries[$project]=$(binaries_of "$project" "$kind")
        [[ -d ${binaries[$project]} ]] || missing+=("$project")
    done

    ((${#missing[@]} == 0)) || compile_programs "$kind" "${missing[@]}"
    for project in "${missing[@]}"; do
        [[ $(binaries_of "$project" "$kind") == "${binaries[$project]}" ]] ||
            die "the source or the SDK changed during the build: try again"
        as_caller mv "$out/compiling/$project" "${binaries[$project]}"
    done

    for project in "${program_projects[@]}"; do
        as_caller touch "${binaries[$project]}"
        as_caller cp --recursive --link --force "${binaries[$project]}/." "$directory"
        # shellcheck disable=SC2012 # the names are ours
        ls -1dt "$out/binaries/$project.$kind".* | tail -n +$((max_binaries + 1)) | xargs -r -d '\n' rm -rf
    done
    replace_in_programs "$directory" "$blank_build_id" "$build_id"
    [[ $kind != managed ]] || as_caller tee "$directory/dotnet-root" <<<"$DOTNET_ROOT" >/dev/null
}

# binaries_of PROJECT KIND: prints the directory in the cache.
binaries_of() {
    echo "$out/binaries/$1.$2.$(program_key "$1")"
}

# is_compiled KIND: whether the cache has both programs.
is_compiled() {
    local project
    for project in "${program_projects[@]}"; do [[ -d $(binaries_of "$project" "$1") ]] || return 1; done
}

# replace_in_programs DIRECTORY OLD NEW: the texts have the same length. sed writes new files, so other links to the old ones stay as they are.
replace_in_programs() {
    grep -rlZF -- "$2" "$1" | LC_ALL=C as_caller xargs -0 sed -i "s/$2/$3/g" || die "the programs in $1 do not contain '$2'"
}

# compile_programs KIND PROJECT...: into $out/compiling/PROJECT.
compile_programs() {
    local kind=$1 project log=$out/compile.log
    local properties=(-c Release -v m -nologo -p:RunAnalyzers=false "-p:ClusterBuildId=$blank_build_id")
    shift
    if [[ $kind == managed ]]; then
        step "building $*: takes a few minutes the first time, and less after a change"
        properties+=(-p:Native=false)
    else
        step "compiling $* to native code: takes up to 15 minutes on two cores, and is cached until its source or the SDK changes"
        install_packages "${compiler_packages[@]}"
        properties+=(-p:Native=true)
    fi
    if [[ -v cross_compilers[$kind] ]]; then
        install_packages "${cross_compilers[$kind]}" "libc6-dev-$kind-cross"
        properties+=("-p:CrossArchitecture=$kind")
    fi

    for project; do
        dotnet_as_caller restore "$top/src/$project" --locked-mode -v q </dev/null >&2 ||
            die "packages could not be restored: check the network and nuget.config, then try again"
    done
    rm -rf "$out/compiling"
    as_caller mkdir -p "$out/compiling" "$out/binaries"
    publish_side_by_side "$@" </dev/null 2>&1 | as_caller tee "$log" | show_progress ||
        { cat "$log" >&2; die "compiling failed: see the compiler's messages above"; }
    [[ $kind == managed ]] || rm -f "$out"/compiling/*/*.pdb # of the libraries
}

# publish_side_by_side PROJECT...: with the $properties of the caller. Each program gets a process of its own, because MSBuild may
# give both to one of its workers, which then runs their compilers one after the other.
publish_side_by_side() {
    local project projects="$*" publishers=() publisher status=0
    build_as_caller "$top/src/Native.proj" "${properties[@]}" "-p:Programs=${projects// /%3B}" || return
    for project; do
        with_compiler_settings publish "$top/src/$project" --no-build "${properties[@]}" --output "$out/compiling/$project" &
        publishers+=($!)
    done
    for publisher in "${publishers[@]}"; do wait "$publisher" || status=$?; done
    return "$status"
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
