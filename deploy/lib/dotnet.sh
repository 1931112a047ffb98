# shellcheck shell=bash
# Finds the .NET SDK (sudo drops it from PATH) and runs it.

# Sets DOTNET_ROOT and PATH to the SDK, or says how to get one.
find_dotnet() {
    local home candidate wanted
    home=$(getent passwd "${SUDO_USER:-root}" | cut -d: -f6)
    wanted=$(sed -n 's/.*"version": *"\([0-9]*\)\..*/\1/p' "$top/global.json")
    for candidate in "$(command -v dotnet || true)" "${DOTNET_ROOT:-}/dotnet" /usr/share/dotnet/dotnet /usr/lib/dotnet/dotnet \
        /usr/local/share/dotnet/dotnet "$home/.dotnet/dotnet"; do
        [[ -n $candidate && -x $candidate ]] || continue
        "$candidate" --list-sdks 2>/dev/null | grep -q "^$wanted\." || continue
        DOTNET_ROOT=$(dirname "$(readlink -f "$candidate")")
        export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 # a small system has no ICU
        export DOTNET_ROOT DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 MSBUILDDISABLENODEREUSE=1
        export PATH=$DOTNET_ROOT:$PATH
        export UseSharedCompilation=true # only the compiler's server uses $compiler_cache, and build machines often turn it off
        # Most code of builds and tests runs too seldom to be worth a second compilation, and the guard against writable code slows each one.
        export DOTNET_TC_CallCountThreshold=0x200 DOTNET_EnableWriteXorExecute=0
        return 0
    done
    die "the .NET SDK $wanted is missing: get it with" \
        "'curl -fsSL https://dot.net/v1/dotnet-install.sh | sudo bash -s -- --channel $wanted.0 --install-dir /usr/share/dotnet'," \
        "or see https://learn.microsoft.com/dotnet/core/install/linux-debian, then try again"
}

# The compiler of SDK 10.0.400 and later keeps its results here, by all that went into them: another clone compiles only what differs.
# That includes the versions of compiler and runtime. What nobody has used for three days goes. An empty value disables the cache.
compiler_cache=$out/compiled

# build_as_caller ARGUMENT…: 'dotnet build'.
build_as_caller() {
    [[ ! -d $compiler_cache ]] || find "$compiler_cache" -name last-used -mtime +2 -printf '%h\0' | xargs -0r rm -rf
    with_compiler_settings build "$@"
}

# with_compiler_settings ARGUMENT…: 'dotnet'. The compiler's own settings suit one that runs all day on many cores; for one build on few,
# its profiling, its own second compilation and its many small collections are about half of the time.
with_compiler_settings() {
    ROSLYN_CACHE_PATH=$compiler_cache DOTNET_TieredPGO=0 DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x10000000 \
        DOTNET_TC_CallCountThreshold=0x1000 dotnet_as_caller "$@"
}

# dotnet as the caller, with what find_dotnet found.
dotnet_as_caller() {
    with_standard_files as_caller "$DOTNET_ROOT/dotnet" "$@"
}

# The same with what others leave of the cores.
dotnet_in_background() {
    with_standard_files as_caller "${giving_way[@]}" "$DOTNET_ROOT/dotnet" "$@"
}

# For the simulator and unit tests: they make much garbage that is dead soon, and a sixth of their time went into collecting it early.
tune_runtime_for_tests() {
    export DOTNET_GCgen0size=0x10000000 DOTNET_GCSegmentSize=0x80000000 DOTNET_gcConcurrent=0
    trust_no_roots
}

# Tests need none of the machine's root certificates, which OpenSSL would read in each process and sort anew for each chain.
trust_no_roots() { export SSL_CERT_FILE=/nonexistent SSL_CERT_DIR=/nonexistent; }
