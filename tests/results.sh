# shellcheck shell=bash
# To be sourced by the suites that are scripts. A suite prints one line for each test, which test.sh counts:
#   [passed] 1.5 NAME
#   [failed] 0.2 NAME
#   [skipped] 0 NAME -- REASON
# It exits with status 0 only if it ran to its end and no test failed.

failed=0

say() { printf '%s\n' "$*"; }

skip() { say "[skipped] 0 $1 -- $2"; }

# $1: what is to be true; the rest is a command that says whether it is.
check() {
    local output begun=$SECONDS
    if output="$("${@:2}" 2>&1)"; then
        say "[passed] $((SECONDS - begun)) $1"
    else
        say "$output"
        say "[failed] $((SECONDS - begun)) $1"
        failed=1
    fi
}

# The same, but the command's output is shown as it comes.
check_aloud() {
    local verdict=passed begun=$SECONDS
    "${@:2}" || { verdict=failed failed=1; }
    say "[$verdict] $((SECONDS - begun)) $1"
}

finish() { exit "$failed"; }

# The lines for the tests in a JUnit report, as xunit, pytest and Node.js write it.
junit_results() {
    awk '
        function attribute(name) { return match($0, "[ \n]" name "=\"[^\"]*\"") ? plain(substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)) : "" }
        function plain(text) { gsub(/&quot;/, "\"", text); gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text); gsub(/&amp;/, "\\&", text); gsub(/\n/, " ", text); return text }
        function flush() { if (name != "") printf "[%s] %.1f %s%s\n", verdict, seconds, substr(name, 1, 200), verdict == "skipped" ? " -- " reason : ""; name = "" }
        BEGIN { RS = "<" }
        /^testcase / { flush(); name = attribute("name"); class = attribute("classname"); seconds = attribute("time"); verdict = "passed"; if (class != "test" && index(name, class) != 1) name = class "." name }
        /^\/testcase>/ { flush() }
        /^(failure|error)[ >\/]/ { verdict = "failed" }
        /^skipped[ >\/]/ { verdict = "skipped"; reason = attribute("message"); if (reason == "") { reason = $0; sub(/^[^>]*>/, "", reason); reason = plain(reason) } }
        END { flush() }' "$1"
}
