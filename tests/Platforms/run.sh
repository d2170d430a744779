#!/usr/bin/env bash
# Runs the archives for other systems as far as Linux on x64 can. docs/guide/platforms.md says what that shows.
# usage: run.sh wine | arm | musl | one-address | macos
# shellcheck disable=SC2317 # check calls the functions.
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
source "$root/tests/results.sh"
source "$root/packaging/build.sh"

part="${1:-}"
case "$part" in
    wine) runtime=win-x64 ;;
    arm) runtime=linux-arm64 ;;
    musl) runtime=linux-musl-x64 ;;
    one-address) runtime=linux-x64 ;;
    macos) runtime=osx-arm64 ;;
    *) sed -n 's/^# usage/usage/p' "$0" >&2; exit 64 ;;
esac

work="$root/artifacts/platforms/$part"
version="$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' "$root/Directory.Build.props")"
namespaces=(unshare --map-root-user --net --pid --fork --mount-proc --kill-child)

unpack() {
    "$root/package" "$runtime" &&
        tar --extract --strip-components=1 --directory "$work/program" --file "$root/artifacts/packages/coterie-$version-$runtime.tar.gz"
}

# macOS on Arm kills a program that has no signature.
is_signed() { llvm-objdump --macho --arch=arm64 --private-headers "$1" | grep LC_CODE_SIGNATURE; }

# Whether a method of RocksDB's writable files calls fcntl with F_FULLFSYNC, which is 51. $1: its mangled name.
flushes_drive() {
    local symbol="__ZN7rocksdb17PosixWritableFile${1}ERKNS_9IOOptionsEPNS_14IODebugContextE"
    llvm-objdump --macho --disassemble --dis-symname "$symbol" "$work/program/lib/librocksdb.dylib" | grep -B1 _fcntl | grep 'w1, #51$'
}

# Runs the tests of project $1 on the other system.
run_tests() {
    (lock_build && build build "$root/tests/$1" --runtime "$runtime" --self-contained true) || return
    local command=("$root/artifacts/bin/$1/release_$runtime/$1")
    if [[ $part == wine ]]; then command=(wine "${command[0]}.exe"); fi
    inside "${command[@]}" -noLogo -noColor -parallelMode none | tee "$work/$1.log" && grep -q 'Total: [1-9]' "$work/$1.log"
}

inside() { "${namespaces[@]}" "$root/tests/Platforms/inside.sh" "$part" "$work" "$@"; }

if [[ $part != macos ]] && ! { [[ $(uname -m) == x86_64 ]] && "${namespaces[@]}" true; }; then
    skip "$part: the tour" "needs an x64 machine that allows user namespaces"
    finish
fi

if [[ $part == arm ]] && ! "${namespaces[@]}" mount -t binfmt_misc none /proc/sys/fs/binfmt_misc; then
    skip "$part: the tour" "needs binfmt_misc in a user namespace, which came with Linux 6.7"
    finish
fi

rm -rf "$work"
mkdir -p "$work/program"
check "$part: the archive for $runtime is built" unpack
[[ $failed -eq 0 ]] || finish

if [[ $part == macos ]]; then
    check "macos: the command is signed" is_signed "$work/program/coterie"
    check "macos: RocksDB is signed" is_signed "$work/program/lib/librocksdb.dylib"
    check "macos: RocksDB's Sync uses F_FULLFSYNC" flushes_drive 4Sync
    check "macos: RocksDB's Fsync uses F_FULLFSYNC" flushes_drive 5Fsync
    finish
fi

program="$work/program/coterie"
if [[ $part == wine ]]; then program+=.exe; fi
if [[ $part == arm || $part == musl ]]; then
    check "$part: the system libraries are there" "$root/tests/Platforms/libraries.sh" "$part" "$work"
fi

inside python3 -B "$root/tests/Platforms/tour.py" "$part" "$program" || failed=1
check "$part: the tests of Coterie.Testing pass" run_tests Coterie.Testing.Tests
if [[ $part == one-address ]]; then check "$part: the tests of Aspire pass" run_tests Coterie.Aspire.Hosting.Tests; fi
finish
