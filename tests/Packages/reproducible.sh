#!/usr/bin/env bash
# Builds the release of this commit for linux-x64 twice, in different folders and with different umasks, and compares the bytes.
# shellcheck disable=SC2317 # The functions are called through check.
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
source "$root/tests/results.sh"

PATH="$PATH:$root/artifacts/syft/bin"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT

# $1: the name of the clone; $2: the umask.
build_clone() (umask "$2" && git clone --quiet "$root" "$work/$1" && "$work/$1/package" --release linux-x64)

# Names the files in the archives that differ, if any package does.
are_equal() {
    diff "$work"/{one,the/other}/artifacts/packages/SHA256SUMS && return
    local clone
    for clone in one the/other; do (cd "$work/$clone/artifacts/packages" && tar -xf ./*.tar.gz); done
    diff --recursive --brief "$work"/{one,the/other}/artifacts/packages
    return 1
}

check "the release is built" build_clone one 022
check "it is built again elsewhere" build_clone the/other 077
check "both builds have the same bytes" are_equal
finish
