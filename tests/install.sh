#!/usr/bin/env bash
# Installs what the named suites need and this machine lacks, after saying what that is.
# usage: install.sh SUITE...
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)"

containers=(podman crun netavark iptables aardvark-dns podman-compose)

say() { printf '%s\n' "$*"; }
has() { command -v "$@" >/dev/null; }

# The system's own Python: the distribution's packages belong to it, whatever else is first in the path.
imports() { /usr/bin/python3 -c "import $1" 2>/dev/null; }

# Prints the Debian packages that suite $1 lacks. Only root can use those for file systems and containers; other users skip their tests.
lacking() {
    case "$1" in
        Coterie.Browser)
            has curl || say curl
            has chromium-headless-shell chromium chromium-browser google-chrome && return
            if grep -qx ID=debian /etc/os-release; then say chromium-headless-shell; else say chromium; fi
            ;;
        Coterie.Processes) [[ $EUID -ne 0 ]] || has mkfs.btrfs || say btrfs-progs ;;
        Drivers*)
            lacking Stored
            imports pytest || say python3-pytest
            imports lz4.block || say python3-lz4
            imports boto3 || say python3-boto3
            imports awscli || say awscli
            has go || say golang-go
            [[ -d /usr/share/gocode/src/github.com/gocql/gocql ]] || say golang-github-gocql-gocql-dev
            ;;
        Backups.* | Bench.upload)
            imports pytest || say python3-pytest
            imports boto3 || say python3-boto3
            ;;
        Guides)
            imports pytest || say python3-pytest
            imports boto3 || say python3-boto3
            has curl || say curl
            ;;
        Stored) imports cassandra || say python3-cassandra ;;
        Packages*)
            has curl || say curl
            has jq || say jq
            has gpg || say gnupg
            has apt-ftparchive || say apt-utils
            [[ ${COTERIE_TIER:-} != long ]] || lacking Backups.drill
            [[ $EUID -eq 0 ]] || return
            lacking Stored
            has ip || say iproute2
            has systemd-analyze || say systemd
            has podman && has crun && has iptables && has podman-compose || printf '%s\n' "${containers[@]}"
            ;;
        Systemd)
            [[ $EUID -eq 0 ]] || return
            lacking Stored
            has ip || say iproute2
            has gpg || say gnupg
            has apt-ftparchive || say apt-utils
            has debootstrap || say debootstrap
            has systemd-nspawn || say systemd-container
            ;;
        Platforms.macos) has llvm-objdump || say llvm ;;
        Platforms.wine) lacking Platforms; has wine || printf '%s\n' wine wine64 ;;
        Platforms.arm) lacking Platforms; has qemu-aarch64 || say qemu-user ;;
        Platforms.musl) lacking Platforms; has musl-gcc && has patchelf || printf '%s\n' musl-tools gcc patchelf ;;
        Platforms*)
            has ip || say iproute2
            has python3 || say python3
            ;;
        Lint)
            has shellcheck || say shellcheck
            ;;
    esac
}

# Prints the output of a command only if it fails.
quietly() {
    local output
    output="$("$@" 2>&1)" && return
    tail -n 20 <<<"$output"
    return 1
}

# With what the packages recommend, such as the browser's fonts. The tools for containers recommend much that no test needs.
install_packages() {
    local apt=(env DEBIAN_FRONTEND=noninteractive apt-get)
    if [[ $EUID -ne 0 ]]; then apt=(sudo "${apt[@]}"); fi
    quietly "${apt[@]}" update || return
    if [[ " $* " == *" podman "* ]]; then quietly "${apt[@]}" install --yes --no-install-recommends "${containers[@]}" || return; fi
    local others
    mapfile -t others < <(printf '%s\n' "$@" | grep -vxF "$(printf '%s\n' "${containers[@]}")")
    quietly "${apt[@]}" install --yes "${others[@]}"
}

# Of Prometheus only the program that checks rules; nothing is installed.
fetch_promtool() (
    mkdir -p "$root/artifacts" && cd "$(mktemp -d)" || exit
    trap 'rm -rf "$PWD"' EXIT
    { apt-get download prometheus || { apt-get update && apt-get download prometheus; }; } && dpkg-deb --extract prometheus_*.deb . && mv usr/bin/promtool "$root/artifacts/"
)

mapfile -t packages < <(for suite in "$@"; do lacking "$suite"; done | sort -u)
modules=()
for suite in Drivers/node Lint; do
    if [[ " $* " == *" ${suite%/*}"* && ! "$root/tests/$suite/node_modules/.package-lock.json" -nt "$root/tests/$suite/package-lock.json" ]]; then modules+=("tests/$suite"); fi
done

promtool=()
if [[ " $* " == *" Packages "* ]] && ! has promtool "$root/artifacts/promtool"; then promtool=(promtool); fi

# Debian 12 has no Ruff. Without it, that linter is skipped.
ruff=()
if [[ " $* " == *" Lint "* ]] && ! has ruff "$root/artifacts/ruff/bin/ruff" && has micromamba; then ruff=(ruff); fi

helm=()
if [[ " $* " == *" Chart"* ]] && ! has helm "$root/artifacts/helm/bin/helm" && has micromamba; then helm=(kubernetes-helm); fi

syft=()
if [[ " $* " == *" Packages "* ]] && ! has syft "$root/artifacts/syft/bin/syft" && has micromamba; then syft=(syft); fi

seaweed=()
if [[ ${COTERIE_TIER:-} == long && " $* " =~ \ (Backups|Bench.upload|Packages\ ) ]]; then
    if ! has weed "$root/artifacts/seaweedfs/bin/weed" && has micromamba; then seaweed=(seaweedfs); fi
fi

[[ ${#seaweed[@]} -eq 0 ]] || say "fetching SeaweedFS from conda-forge, into artifacts/"
[[ ${#syft[@]} -eq 0 ]] || say "fetching Syft from conda-forge, into artifacts/"
[[ ${#helm[@]} -eq 0 ]] || say "fetching Helm from conda-forge, into artifacts/"
[[ ${#ruff[@]} -eq 0 ]] || say "fetching Ruff from conda-forge, into artifacts/"
[[ ${#packages[@]} -eq 0 ]] || say "installing on this system, with apt-get as root: ${packages[*]}"
[[ ${#modules[@]} -eq 0 ]] || say "installing with npm ci, in: ${modules[*]}"
[[ ${#promtool[@]} -eq 0 ]] || say "fetching promtool from Debian's package prometheus, into artifacts/"

status=0
[[ ${#packages[@]} -eq 0 ]] || install_packages "${packages[@]}" || { say "these packages are needed and could not be installed: ${packages[*]}"; status=1; }
for folder in "${modules[@]}"; do
    (cd "$root/$folder" && quietly npm ci --engine-strict) || { say "npm ci failed in $folder; it needs Node.js 26 or later"; status=1; }
done

[[ ${#promtool[@]} -eq 0 ]] || quietly fetch_promtool || say "promtool could not be fetched"
[[ ${#ruff[@]} -eq 0 ]] || quietly micromamba create --yes --prefix "$root/artifacts/ruff" --channel conda-forge ruff || say "Ruff could not be fetched"
[[ ${#syft[@]} -eq 0 ]] || quietly micromamba create --yes --prefix "$root/artifacts/syft" --channel conda-forge syft ||
    say "Syft could not be fetched"
[[ ${#helm[@]} -eq 0 ]] || quietly micromamba create --yes --prefix "$root/artifacts/helm" --channel conda-forge "${helm[@]}" ||
    say "Helm could not be fetched"
[[ ${#seaweed[@]} -eq 0 ]] || quietly micromamba create --yes --prefix "$root/artifacts/seaweedfs" --channel conda-forge "${seaweed[@]}" ||
    say "SeaweedFS could not be fetched"
exit "$status"
