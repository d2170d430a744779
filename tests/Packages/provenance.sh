#!/usr/bin/env bash
# Checks what docs/guide/deploy/packages.md says of the packages in artifacts/packages, which must have been built with a key.
# shellcheck disable=SC2317 # The functions are called through check.
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
source "$root/tests/Packages/checks.sh"

runtime="$(sed -n 's:.*<EmbeddedRuntimeVersion>\(.*\)</EmbeddedRuntimeVersion>.*:\1:p' "$root/Directory.Packages.props")"
native="$root/packaging/native-components.json"
folder="$(mktemp -d)"
trap 'rm -rf "$folder"' EXIT
cd "$root/artifacts/packages" || exit
dpkg-deb --extract coterie_*_amd64.deb "$folder"

# Runs the guide's commands in a copy of the packages, after the command $1 has changed something there.
verify() (
    copy="$(mktemp -d -p "$folder")"
    cp SHA256SUMS* coterie.asc ./*.deb "$copy" && cd "$copy" && eval "$1" || exit
    GNUPGHOME="$copy" bash -e -c "$(code "$root/docs/guide/deploy/packages.md" bash 1)"
)

is_listed() { ! find . -maxdepth 1 -type f ! -name 'SHA256SUMS*' ! -name coterie.asc -printf '%P\n' | grep -vxFf <(cut -c67- SHA256SUMS); }

components() { jq --raw-output '.components[] | "\(.name) \(.version)"' "$1"; }

has_native_parts_of_notices() {
    diff <(jq --raw-output '.[].name' "$native") <(sed -n 's/ |.*| RocksDB$//p' "$root/packaging/notices/components.txt")
}

has_native_versions() {
    diff <(jq --raw-output '.[] | select(.version) | "\(.name) \(.version)"' "$native") <(
        sed -nE 's/.*"RocksDB" Version="([0-9]+\.[0-9]+\.[0-9]+).*/librocksdb \1/p' "$root/Directory.Packages.props"
        python3 -c '
import ctypes, sys
library = ctypes.CDLL(sys.argv[1])
functions = {"Zstandard": "ZSTD_versionString", "LZ4": "LZ4_versionString", "zlib": "zlibVersion", "bzip2": "BZ2_bzlibVersion"}
for name, function in functions.items():
    print(name, ctypes.CFUNCTYPE(ctypes.c_char_p)((function, library))().decode().split(",")[0])
' "$(find "$folder/usr" -name librocksdb.so)")
}

check "the program names the pinned runtime" prints "^\.NET $runtime " "$folder/usr/bin/coterie" --version
check "the package has the manual, and the alert rules to which it links" \
    ls "$folder"/usr/share/doc/coterie/docs/guide/{deploy.md,../../packaging/monitoring/coterie-{alerts.yml,dashboard.json}}
check "every package has a checksum" is_listed
check "the signature and the checksums hold" prints 'deb: OK' verify true
check "a changed package is refused" refuses 'deb: FAILED' verify 'echo >>coterie_*_amd64.deb'
check "changed checksums are refused" refuses 'BAD signature' verify 'sed -i 1d SHA256SUMS'
check "RocksDB's native parts are those of the notices" has_native_parts_of_notices
check "they have the versions that the library reports" has_native_versions
if command -v syft "$root/artifacts/syft/bin/syft" >/dev/null; then
    for part in {Microsoft.NETCore,Microsoft.AspNetCore}".App.Runtime.linux-x64 $runtime" 'AWSSDK.S3 ' 'zlib '; do
        check "the bill of materials has ${part%% *}" prints "^$part" components coterie-*-linux-x64.cdx.json
    done
    if compgen -G 'coterie-*-image.tar' >/dev/null; then
        check "the image's has its system libraries" prints '^libssl' components coterie-*-image.cdx.json
    fi
else
    skip "the bills of materials" "syft is not on the path, and fetching it needs micromamba"
fi

finish
