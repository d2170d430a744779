# To be sourced: what ../results.sh has, waiting, refusals, and the code in a guide.

source "$(dirname "${BASH_SOURCE[0]}")/../results.sh"

# A command must fail, and say what the regular expression $1 matches: any other failure is no refusal.
refuses() {
    local said
    said="$("${@:2}" 2>&1)" && return 1
    say "$said"
    grep -qE -- "$1" <<<"$said"
}

# A command must succeed, and print what the regular expression $1 matches. It does not write into a pipe, which grep might close before the command has ended.
prints() {
    local said status
    said="$("${@:2}")"
    status=$?
    say "$said"
    [[ $status -eq 0 ]] && grep -qE -- "$1" <<<"$said"
}

# Runs a command again and again until it succeeds, for so many seconds at most ($1). The last try says why it does not.
within() {
    local end=$((SECONDS + $1))
    shift
    while ((SECONDS < end)); do
        "$@" >/dev/null 2>&1 && return
        sleep 0.1
    done
    "$@"
}

# The Nth block of code in a page. $1: the page; $2: the language; $3: N.
code() { awk -v begin="\`\`\`$2" -v wanted="$3" '$0 == begin { n++; inside = 1; next } /^```$/ { inside = 0 } inside && n == wanted' "$1"; }
