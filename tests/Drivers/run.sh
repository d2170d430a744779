#!/usr/bin/env bash
# Runs the tests with the drivers that people have, after installing what they need where it is missing.
# Ends with one line: N passed, N failed, N skipped. Exit status 0 only if none failed. With --prepare it only installs.
set -uo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")"

source python.sh
# Where Debian puts the sources of packages of Go.
go_packages=/usr/share/gocode
passed=0 failed=0 skipped=0

prepare_aws() {
    local missing=()
    "$python" -c 'import boto3' 2>/dev/null || missing+=(python3-boto3)
    "$python" -c 'import awscli' 2>/dev/null || missing+=(awscli)
    if [[ ${#missing[@]} -gt 0 ]]; then
        install "${missing[@]}" || return 1
    fi
}

prepare_node() {
    local missing=()
    command -v node >/dev/null || missing+=(nodejs)
    command -v npm >/dev/null || missing+=(npm)
    if [[ ${#missing[@]} -gt 0 ]]; then
        install "${missing[@]}" || return 1
    fi

    if ! node -e 'const [major, minor] = process.versions.node.split(".").map(Number); process.exit(major > 18 || (major === 18 && minor >= 19) ? 0 : 1)'; then
        say "Node.js 18.19 or later is needed; here is $(node --version)"
        return 1
    fi

    if [[ ! node/node_modules/.package-lock.json -nt node/package-lock.json ]]; then
        say "installing the Node.js driver"
        (cd node && npm ci --silent) || { say "the Node.js driver could not be installed: npm ci failed in tests/Drivers/node"; return 1; }
    fi
}

prepare_go() {
    local missing=()
    command -v go >/dev/null || missing+=(golang-go)
    [[ -d "$go_packages/src/github.com/gocql/gocql" ]] || missing+=(golang-github-gocql-gocql-dev)
    if [[ ${#missing[@]} -gt 0 ]]; then
        install "${missing[@]}" || return 1
    fi
}

# The number before a word in a line of counts, or 0.
number_of() { sed -nE "s/.*\b([0-9]+) $2.*/\1/p" <<<"$1" | grep . || echo 0; }

# Adds the counts of a run; one that failed without counting is a failure.
add() {
    local status="$1" good="$2" bad="$3" left="$4"
    if [[ $status -ne 0 && $bad -eq 0 ]]; then
        bad=1
    fi

    passed=$((passed + good)) failed=$((failed + bad)) skipped=$((skipped + left))
}

run_python() {
    local output status summary
    output="$(mktemp)"
    "$python" -m pytest "$1" 2>&1 | tee "$output"
    status=${PIPESTATUS[0]}
    summary="$(tail -n 1 "$output")"
    rm -f "$output"
    add "$status" "$(number_of "$summary" passed)" $(($(number_of "$summary" failed) + $(number_of "$summary" error))) "$(number_of "$summary" skipped)"
}

run_node() {
    local output status
    output="$(mktemp)"
    "$python" coterie_cluster.py node --test --test-concurrency=1 --test-reporter=tap node/*.test.mjs >"$output" 2>&1
    status=$?
    if [[ $status -eq 0 ]]; then
        grep -E '^(ok|not ok|# (tests|pass|fail|skipped|duration_ms)) ' "$output"
    else
        cat "$output"
    fi

    tap() { sed -nE "s/^# $1 ([0-9]+)$/\1/p" "$output" | grep . || echo 0; }
    add "$status" "$(tap pass)" $(($(tap fail) + $(tap cancelled))) "$(tap skipped)"
    rm -f "$output"
}

run_go() {
    local output status
    output="$(mktemp)"
    (cd go && GO111MODULE=off GOPATH="$go_packages" "$python" ../coterie_cluster.py go test -v -count=1 .) >"$output" 2>&1
    status=$?
    if [[ $status -eq 0 ]]; then
        grep -E '^--- |^ok' "$output"
    else
        sed -E 's/^ *--- FAIL: /FAILED /' "$output"
    fi

    ended() { grep -cE "^ *--- $1: " "$output"; }
    add "$status" "$(ended PASS)" "$(ended FAIL)" "$(ended SKIP)"
    rm -f "$output"
}

if [[ "${1:-}" == --prepare ]]; then
    prepare_python && prepare_aws && prepare_node && prepare_go
    exit
fi

if prepare_python; then
    say "-- Python"
    run_python python
    if prepare_aws; then
        say "-- DynamoDB's API"
        run_python dynamodb
    else
        add 1 0 0 0
    fi
    if prepare_node; then
        say "-- Node.js"
        run_node
    else
        add 1 0 0 0
    fi
    if prepare_go; then
        say "-- Go"
        run_go
    else
        add 1 0 0 0
    fi
else
    add 1 0 0 0
fi

say "$passed passed, $failed failed, $skipped skipped"
[[ $failed -eq 0 && $passed -gt 0 ]]
