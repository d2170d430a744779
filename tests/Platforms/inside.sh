#!/usr/bin/env bash
# Sets up the new namespaces of run.sh to look like another system, and runs a command there. All its processes end with this script.
# usage: inside.sh PART DIRECTORY COMMAND...
set -euo pipefail
[[ $$ -eq 1 ]] || { echo "inside.sh: only run.sh starts this, in new namespaces" >&2; exit 64; }
part="$1" work="$2"

# Users' home directories have such names.
mkdir -p "$work/Zoë Łoś" "$work/tmp"
cd "$work/Zoë Łoś"
export LC_ALL=C.UTF-8 TERM=xterm TMPDIR="$work/tmp" COTERIE_HISTORY=history DOTNET_EnableWriteXorExecute=0
ip link set lo up

case "$part" in
    wine)
        export WINEPREFIX="$work/wine" WINEDEBUG=-all WINEDLLOVERRIDES="mshtml,winemenubuilder.exe="
        unset DISPLAY

        # Wine's console accepts the mode for escape sequences, but does not interpret them.
        export TERM=dumb
        winecfg -v win10 >/dev/null 2>&1
        ;;
    arm)
        # Nodes are child processes, so the kernel must hand Arm programs to qemu. At offset 18, an ELF file names its machine.
        mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
        printf '%s' ":arm64:M:18:\\xb7\\x00::$(command -v qemu-aarch64):" >/proc/sys/fs/binfmt_misc/register

        # The default processor has pointer authentication, which is slow to emulate.
        export QEMU_LD_PREFIX="$work/libraries" QEMU_CPU=neoverse-n1
        ;;
    musl) mount --bind "$work/libraries/search-path" /etc/ld-musl-x86_64.path ;;
    one-address)
        ip address del 127.0.0.1/8 dev lo
        ip address add 127.0.0.1/32 dev lo
        ;;
esac

"${@:3}"
