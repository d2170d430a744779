# shellcheck shell=bash
# The record of the long tier, which lets test.sh resume it. To be sourced by test.sh, in the repository's root.
# The record is the folder of results. Beside a suite's log, SUITE.sources says what the suite tested. It exists only if the suite ended.
# It names no path or commit, so the folder can be copied to another clone.

# Prints a hash of the names and contents of all files that git does not ignore. The arguments are git's patterns for files to leave out.
hash_of_files() {
    git ls-files -z --cached --others --exclude-standard -- . "$@" | LC_ALL=C sort -zu | xargs -0 sha256sum -- 2>/dev/null |
        sha256sum | cut -c1-32
}

# Sets all_files, code_files and committed_files. Fails outside a git repository.
hash_sources() {
    committed_files="$(git rev-parse 'HEAD^{tree}')" || return
    all_files="$(hash_of_files)"
    code_files="$(hash_of_files ':!*.md')"
    return 0
}

# Prints the variables that change what tests check.
test_variables() { env | grep -E '^COTERIE_(REWRITE|RECORD|TEST_SERVER|\w*SEEDS?)=' | LC_ALL=C sort; }

# Prints what the result of suite $1 depends on. Many tests read Markdown pages, so only those known to read none leave them out.
sources_of() {
    case $1 in
        Soak.seeds.*) say "$code_files, ${COTERIE_HOURS:?} hours" ;;
        Soak.* | Bench.* | Coterie.Simulator.Tests.*) say "$code_files" ;;
        Packages.clone) say "$all_files, $committed_files" ;;
        *) say "$all_files" ;;
    esac
    test_variables
}

has_run() { [[ -s ${results:?}/$1.log && -f $results/$1.sources && "$(<"$results/$1.sources")" == "$(sources_of "$1")" ]]; }

# A skipped test may run for another user or on another machine, so its suite runs again, unless even CI may skip it.
has_passed() {
    has_run "$1" && grep -qa '^\[passed\] ' "$results/$1.log" &&
        [[ -z $(grep -aE '^\[(failed|skipped)\] ' "$results/$1.log" | without_allowed_skips) ]]
}

without_allowed_skips() {
    awk 'FILENAME != "-" { if (!/^(#|$)/) allowed[$0]; next }
        { for (name in allowed) if (/^\[skipped\]/ && index($0, name)) next; print }' .ci/allowed-skips -
}

forget() { rm -f "$results/$1".{sources,log,xml}; }

# Prints a hash of the times at which the code was last written. An edit that was undone shows here, and may have been built meanwhile.
code_times() { git ls-files -z --cached --others --exclude-standard -- . ':!*.md' | xargs -0 stat -c '%y %n' -- 2>/dev/null | sha256sum; }

# Records that suite $1 has ended. If the sources changed since the build, it is unknown which of them the suite tested.
remember() {
    local built
    built="$(sources_of "$1")"
    if [[ "$(code_times)" == "${built_times:?}" && "$(hash_sources && sources_of "$1")" == "$built" ]]; then
        say "$built" >"$results/$1.sources"
    else
        say "== $1 will run again: the sources have changed since the build"
    fi
}
