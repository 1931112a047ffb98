# shellcheck shell=bash
# Identifies a build: its cache key, and the part of its version after the '+' (see docs/install.md).

# What a version describes, apart from Markdown files. Packaging is included, so that apt sees a changed unit as an upgrade.
build_inputs=(src proto Directory.Build.props Directory.Packages.props global.json
    deploy/archive deploy/debian deploy/systemd deploy/package deploy/lib/programs.sh)

short_sum() { sha256sum | cut -c1-12; }

source_hash() (
    cd "$top" || exit
    find "${build_inputs[@]}" \( -name bin -o -name obj -o -name '*.md' \) -prune -o -type f -print0 |
        LC_ALL=C sort -z | xargs -0 sha256sum | short_sum
)

# Prints the last commit that changed the inputs. Fails if they are modified, or if there is no history.
source_commit() {
    local changes paths=("${build_inputs[@]}" ':!*.md')
    changes=$(as_caller git -C "$top" --no-optional-locks status --porcelain --untracked-files=all -- "${paths[@]}") || return
    [[ -z $changes ]] || return 1
    as_caller git -C "$top" rev-list -1 HEAD -- "${paths[@]}" | grep .
}

source_id() {
    local commit
    if commit=$(source_commit 2>/dev/null); then
        echo "g${commit:0:8}"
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
