# shellcheck shell=bash
# To be sourced by the scripts that build. They all compile with the same properties into artifacts/obj, so each project is compiled once.

# Exits unless the SDK that global.json asks for is there. The caller has set root.
need_sdk() {
    (cd "${root:?}" && dotnet --version) >/dev/null 2>&1 && return
    echo "${0##*/}: the .NET 11 SDK is needed to build; see https://dotnet.microsoft.com/download (on Debian and Ubuntu: dotnet-sdk-11.0)" >&2
    exit 69
}

# Runs dotnet with these arguments in the Release configuration, without analyzers unless an argument sets RunAnalyzers.
# Names each project as it is built, and prints everything else only if the build fails.
build() {
    local log status
    log="$(mktemp)"
    # The compiler works for a minute: it should recompile only its hottest code, without profiling, and collect its garbage seldom.
    # It stays for the next build, so it must not inherit a lock.
    DOTNET_CLI_TELEMETRY_OPTOUT=1 ASPIRE_CLI_TELEMETRY_OPTOUT=true DOTNET_NOLOGO=1 \
        DOTNET_EnableWriteXorExecute=0 DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=1000 DOTNET_TC_CallCountingDelayMs=0 \
        DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x10000000 \
        dotnet "$1" -p:RunAnalyzers=false "${@:2}" --configuration Release -verbosity:minimal -terminalLogger:off 2>&1 9>&- </dev/null |
        tee "$log" | sed -unE 's/^  ([A-Za-z0-9.]+) -> .*\.dll$/  built \1/p; s/^  (Determining projects to restore).*/  restoring packages/p; s/^  (compiling ahead of time)$/&/p' >&2
    status=${PIPESTATUS[0]}
    if [[ $status -ne 0 ]]; then cat "$log" >&2; fi
    rm -f "$log"
    return "$status"
}

# Succeeds if no source in the folders from $2 on, and no build file, is newer than the stamp $1. Directories count too, for a file that was removed.
is_current() {
    [[ -e "$1" && -z "$(find "${@:2}" "$root"/Directory.* "$root/global.json" -newer "$1" \
        \( -name '*.cs' -o -name '*.csproj' -o -name '*.props' -o -name '*.targets' -o -name '*.json' -o -name '*.razor' -o -name '*.css' -o -name '*.js' -o -name '*.svg' -o -name '*.md' -o -type d \) -print -quit)" ]]
}

# Waits for any other script that builds here, until this shell ends or closes descriptor 9.
lock_build() {
    mkdir -p "$root/artifacts"
    exec 9>"$root/artifacts/.build.lock"
    if command -v flock >/dev/null; then flock 9; fi
}
