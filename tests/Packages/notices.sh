#!/usr/bin/env bash
# Checks that each package in artifacts/packages has the licence and the third-party notices. ./package must have built at least one.
# shellcheck disable=SC2317 # The functions are called through check.
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
source "$root/tests/results.sh"

# Unpacks package $1 into the current folder.
unpack() {
    case "$1" in
        *.nupkg) python3 -m zipfile --extract "$1" . ;;
        *.deb) dpkg-deb --extract "$1" . ;;
        *-image.tar)
            local layer
            layer="$(tar -xOf "$1" manifest.json | python3 -c 'import json, sys; print(json.load(sys.stdin)[0]["Layers"][0])')"
            tar -xOf "$1" "$layer" | tar -x
            ;;
        *) tar -xf "$1" --strip-components=1 ;;
    esac
}

has_runtime_notices() { test -s "$1/Microsoft.NETCore.App.notices.txt" -a -s "$1/Microsoft.AspNetCore.App.notices.txt"; }

has_system_notices() {
    local package
    for package in var/lib/dpkg/status.d/*; do ls -L "usr/share/doc/${package##*/}/copyright" || return; done
    ls usr/share/common-licenses/{MPL-2.0,LGPL-2.1,GPL-3}
}

# The notices cover the command's dependencies, so a library's package must not bring files of others.
has_only_own_code() { ! find . -type f \( -name '*.dll' -o -name '*.so' -o -name '*.js' \) ! -name 'Coterie.*' | grep .; }

has_notices() (
    folder="$(mktemp -d)"
    trap 'rm -rf "$folder"' EXIT
    cd "$folder" && unpack "$1" || exit
    documents=. licence=LICENSE
    if [[ -d usr ]]; then documents=usr/share/doc/coterie licence=copyright; fi
    cmp "$root/docs/notices.md" "$documents/notices.md" && cmp "$root/LICENSE" "$documents/$licence" || exit
    case "${1##*/}" in
        Coterie.[0-9]*.nupkg) ;;
        *.nupkg) has_only_own_code ;;
        *.deb) has_runtime_notices usr/lib/coterie ;;
        *-image.tar) has_runtime_notices usr/lib/coterie && has_system_notices ;;
        *-win-*) has_runtime_notices . ;;
        *) has_runtime_notices lib ;;
    esac
)

shopt -s nullglob
packages=("$root"/artifacts/packages/*.{nupkg,deb,tar,tar.gz})
check "there are packages to look into" test "${#packages[@]}" -gt 0
for package in "${packages[@]}"; do check "${package##*/} has the licence and the notices" has_notices "$package"; done
finish
