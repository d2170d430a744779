#!/usr/bin/env bash
# Follows the manual's procedures on real clusters. docs/HACKING.md says how a page gets its test.
# usage: run.sh [OPTION OF PYTEST]...
set -uo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" || exit
source ../results.sh

report="$(mktemp)"
trap 'rm -f "$report"' EXIT
tier=(-m 'not long')
[[ ${COTERIE_TIER:-} != long ]] || tier=()
/usr/bin/python3 -B -m pytest --junitxml="$report" "${tier[@]}" "$@" || failed=1
junit_results "$report"
finish
