#!/usr/bin/env bash
# Runs the tests with the drivers that people have. ../install.sh Drivers installs what they need.
# usage: run.sh PART          python, faults (the Python tests that need a cluster of their own), dynamodb, node or go
set -uo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" || exit
source ../results.sh

python=/usr/bin/python3
report="$(mktemp)"
trap 'rm -f "$report"' EXIT

run_python() {
    "$python" -m pytest --junitxml="$report" "$@" || failed=1
    junit_results "$report"
}

run_node() {
    if ! node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)'; then
        say "Node.js 26 or later is needed; here is $(node --version)"
        exit 1
    fi

    "$python" coterie_cluster.py node --test --test-concurrency=1 --test-reporter=spec --test-reporter-destination=stdout --test-reporter=junit --test-reporter-destination="$report" node/*.test.mjs || failed=1
    junit_results "$report"
}

run_go() {
    # Where Debian puts the sources of packages of Go.
    (cd go && GO111MODULE=off GOPATH=/usr/share/gocode "$python" ../coterie_cluster.py go test -v -count=1 .) 2>&1 |
        sed -E 's/^ *--- ([A-Z]+): (.*) \(([0-9.]+)s\)$/[\1] \3 \2/; s/^\[PASS\]/[passed]/; s/^\[FAIL\]/[failed]/; s/^\[SKIP\](.*)/[skipped]\1 -- see its output/' || failed=1
}

case "${1:-}" in
    python) run_python python -m 'not faults' ;;
    faults) run_python python -m faults ;;
    dynamodb) run_python dynamodb ;;
    node) run_node ;;
    go) run_go ;;
    *) say "usage: run.sh python | faults | dynamodb | node | go" >&2; exit 64 ;;
esac
finish
