# shellcheck shell=bash
# Identifies a build: its cache key, and the part of its version after the '+' (see docs/install.md).

# What a version describes, apart from Markdown files. Packaging is included, so that apt sees a changed unit as an upgrade.
build_inputs=(src proto Directory.Build.props Directory.Packages.props global.json
    deploy/archive deploy/debian deploy/systemd deploy/package deploy/lib/compile.sh)

short_sum() { sha256sum | cut -c1-12; }

# hash_files PATH...: the names and content of the files below these paths of the project.
hash_files() (
    cd "$top" || exit
    find "$@" \( -name bin -o -name obj -o -name '*.md' \) -prune -o -type f -print0 |
        LC_ALL=C sort -z | xargs -0 sha256sum | short_sum
)

source_hash() { hash_files "${build_inputs[@]}"; }

# program_inputs PROJECT: the directories of the project and of all that it refers to, and those of their protocols.
program_inputs() (
    local projects=$1 previous="" project files
    cd "$top/src" || exit
    until [[ $projects == "$previous" ]]; do
        previous=$projects
        files=()
        for project in $previous; do files+=("$project/$project.csproj"); done
        projects=$(sed -nE 's|.*<ProjectReference Include="\.\./([^/]+)/.*|\1|p' "${files[@]}" | sort -u - <(echo "$previous"))
    done
    printf '%s\n' "${files[@]/#/src/}" | xargs dirname
    sed -nE 's|.*<Protobuf Include="\.\./\.\./([^"]+)/[^/"]+".*|\1|p' "${files[@]}"
)

# program_key PROJECT: the hash of all that goes into the program, apart from its build id. The lock files stand for the packages.
program_key() {
    local inputs
    mapfile -t inputs < <(program_inputs "$1")
    inputs+=(src/Directory.Build.{props,targets} src/Native.{proj,props} Directory.Build.props deploy/lib/compile.sh)
    { hash_files "${inputs[@]}" && describe_toolchain; } | short_sum
}

# Prints the last commit that changed the inputs. Fails if they are modified, or if there is no history.
source_commit() {
    local changes paths=("${build_inputs[@]}" ':!*.md')
    changes=$(as_caller git -C "$top" --no-optional-locks status --porcelain --untracked-files=all -- "${paths[@]}") || return
    [[ -z $changes ]] || return 1
    as_caller git -C "$top" rev-list -1 HEAD -- "${paths[@]}" | grep .
}

# Both forms have the same length, because the id is written into compiled programs.
source_id() {
    local commit
    if commit=$(source_commit 2>/dev/null); then
        echo "g${commit:0:12}"
    else
        echo "local$(source_hash | cut -c1-8)"
    fi
}

# The SDK that global.json selects, and its list of the runtime and ILCompiler versions to build with. Needs find_dotnet.
describe_toolchain() {
    local sdk
    sdk=$(cd "$top" && dotnet_as_caller --version </dev/null) || return
    echo "$sdk"
    cat "$DOTNET_ROOT/sdk/$sdk/Microsoft.NETCoreSdk.BundledVersions.props"
}

# The source id is part of the key: otherwise a cached program could name another commit with the same files.
build_key() {
    { source_hash && source_id && describe_toolchain; } | short_sum
}

# The time comes first, so that apt prefers the later build, also when only the SDK has changed.
new_build_id() {
    echo "$(date -u +%Y%m%d%H%M%S).$(source_id)"
}
