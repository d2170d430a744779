#!/usr/bin/env bash
# Tests the Helm chart.
# usage: run.sh               lints and renders it
#        run.sh kubernetes    runs it on the cluster in KUBECONFIG, in a new namespace
#        run.sh regions       runs two releases there as two data centres; COTERIE_BUSYBOX_IMAGE names the image that cuts them apart
#        run.sh machines      runs several nodes in each pod there
# That cluster must enforce memory limits, and needs a default storage class that binds a claim only once its pod is scheduled.
# It also needs this checkout's image: localhost/coterie:VERSION, or COTERIE_IMAGE=REPOSITORY:TAG.
# shellcheck disable=SC2317 # The functions are called through check.
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
cd "$root" || exit
source tests/results.sh

PATH="$PATH:$root/artifacts/helm/bin"
chart=packaging/helm/coterie
version="$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)"

same() { [[ "$1" == "$2" ]] || { say "expected: $1"; say "found: $2"; return 1; }; }

# In these three, $1 is a regular expression for the output, and the rest is a command.
prints() {
    local output
    output="$("${@:2}" 2>&1)" && grep -qE -- "$1" <<<"$output" && return
    say "$output"$'\n'"expected success with: $1"
    return 1
}

omits() {
    local output
    output="$("${@:2}" 2>&1)" && ! grep -qE -- "$1" <<<"$output" && return
    say "$output"$'\n'"expected success without: $1"
    return 1
}

refuses() {
    local output
    ! output="$("${@:2}" 2>&1)" && grep -E -- "$1" <<<"$output" && return
    say "$output"$'\n'"expected failure with: $1"
    return 1
}

if [[ $# -gt 0 && ! "$*" =~ ^(kubernetes|regions|machines)$ ]]; then
    say "usage: run.sh [kubernetes | regions | machines]" >&2
    exit 64
elif [[ $# -gt 0 && -z "${KUBECONFIG:-}" ]]; then
    skip "the chart runs on Kubernetes" "KUBECONFIG names no cluster"
elif ! command -v helm >/dev/null; then
    skip "the chart is tested" "helm is not on the path, and fetching it needs micromamba"
elif [[ "$*" == regions ]]; then
    source tests/Chart/regions.sh
elif [[ "$*" == machines ]]; then
    source tests/Chart/machines.sh
elif [[ $# -gt 0 ]]; then
    source tests/Chart/kubernetes.sh
else
    source tests/Chart/render.sh
fi

finish
