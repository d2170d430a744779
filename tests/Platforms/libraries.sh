#!/usr/bin/env bash
# Puts the system libraries that .NET needs on Arm or with musl into DIRECTORY/libraries. Installs nothing.
# usage: libraries.sh arm | musl DIRECTORY
set -euo pipefail
here="$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")"
mkdir -p "$2/libraries"
cd "$2/libraries"

if [[ $1 == arm ]]; then
    mkdir -p ../apt/{lists,archives}/partial usr/lib
    ln -s usr/lib lib
    apt=(apt-get -o "Dir::State=$2/apt" -o "Dir::Cache=$2/apt" -o APT::Architecture=arm64 -o APT::Architectures=arm64)
    "${apt[@]}" update
    "${apt[@]}" download libc6 libgcc-s1 libstdc++6 "$(dpkg-query --search '*/libssl.so.3' | cut -d: -f1 | sort -u)"
    for package in *.deb; do dpkg-deb --fsys-tarfile "$package" | tar --extract --keep-directory-symlink; done
    exit
fi

# Debian has musl, but its C++ library and OpenSSL are built for glibc. These copies get what musl lacks from glibc-symbols.c.
musl-gcc -shared -fPIC -o glibc-symbols.so "$here/glibc-symbols.c"
for library in libgcc_s.so.1 libstdc++.so.6 libcrypto.so.3 libssl.so.3; do
    cp "/usr/lib/x86_64-linux-gnu/$library" .
    patchelf --remove-needed ld-linux-x86-64.so.2 "$library"
    patchelf --add-needed glibc-symbols.so "$library"
done
pwd >search-path
