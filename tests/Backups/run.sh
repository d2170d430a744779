#!/usr/bin/env bash
# Tests backups with real processes and a real S3 server. ./test.sh --long Backups installs what they need.
# usage: run.sh drill | faults [OPTION OF PYTEST...]
#        seaweed.py run.sh bench
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
cd "$root" || exit
source packaging/build.sh
source tests/results.sh

case "${1:-}" in
    drill) (lock_build && build build samples/Shop) || exit ;;
    faults) ;;
    bench)
        # Three nodes, the load and the S3 server saturate two cores far below the default rate, which then limits nothing.
        export COTERIE__S3__UploadBytesPerSecond="${COTERIE__S3__UploadBytesPerSecond:-2MiB}"
        check_aloud "bench upload" artifacts/bin/Coterie.Bench/release/Coterie.Bench upload 300000
        finish
        ;;
    *) say "usage: run.sh drill | faults | bench" >&2; exit 64 ;;
esac

report="$(mktemp)"
trap 'rm -f "$report"' EXIT
/usr/bin/python3 -B -m pytest -c tests/Drivers/pytest.ini --rootdir tests/Backups --capture=no --junitxml="$report" \
    "tests/Backups/test_$1.py" "${@:2}" || failed=1
junit_results "$report"
finish
