# shellcheck shell=bash
# What lets users check the packages: bills of materials, checksums, signatures and a repository for apt. Sourced by ./package.

# Writes the bill of materials of the files in folder $2, for the package with the name $1, in CycloneDX's format.
bill_of_materials() {
    local syft file="${output:?}/$1.cdx.json"
    rm -f "$file"
    if ! syft="$(command -v syft || command -v "${root:?}/artifacts/syft/bin/syft")" || ! command -v jq >/dev/null; then
        say "no bill of materials: it needs syft and jq"
        if ${is_release:?} && [[ -n ${key:-} ]]; then exit 69; fi
        return
    fi

    SYFT_CHECK_FOR_APP_UPDATE=false quietly "$syft" scan "dir:$2" --source-name coterie --source-version "${version:?}" \
        --override-default-catalogers dotnet-deps-binary-cataloger,dpkg-db-cataloger --select-catalogers -file \
        --output "cyclonedx-json=${work:?}/scanned.json"

    # Syft cannot see what is linked into RocksDB's library. It takes Coterie's own assemblies for packages, and names the runtime in a
    # way that no list of vulnerabilities does. Its random serial number and its time would differ between builds.
    jq --slurpfile native "$root/packaging/native-components.json" --argjson time "$SOURCE_DATE_EPOCH" '
        del(.serialNumber) | .metadata.timestamp = ($time | todate) | .metadata.component["bom-ref"] = "coterie"
        | def is_own: test("^(pkg:nuget/)?Coterie\\..*\\.Reference");
        del(.components[] | select(.name | is_own)) | del(.dependencies[] | select(.ref | is_own))
        | del(.dependencies[].dependsOn[]? | select(is_own))
        | (.components[] | select(.name | startswith("runtimepack."))) |= (
            .name |= ltrimstr("runtimepack.") | .purl = "pkg:nuget/\(.name)@\(.version)"
            | .cpe = "cpe:2.3:a:microsoft:\(if .name | test("AspNet") then "asp.net_core" else ".net" end):\(.version):*:*:*:*:*:*:*")
        | .components += ($native[0] | map({type: "library", "bom-ref": "native:\(.name)"} + .))' "$work/scanned.json" >"$file"
    say "$file"
}

# Lists the checksums of all packages of this version. Signatures of earlier packages no longer hold, and are removed.
checksums() (
    cd "$output" || exit
    rm -rf SHA256SUMS.asc coterie.asc apt
    sha256sum -- *[-_.]"$version"[-_.]* >SHA256SUMS
    say "$output/SHA256SUMS"
)

# Signs the checksums with the key $1 of GnuPG, and makes a repository of the packages for Debian.
sign() (
    cd "$output" || exit
    quietly gpg --local-user "$1" --armor --detach-sign --output SHA256SUMS.asc SHA256SUMS
    gpg --armor --export "$1" >coterie.asc
    say "$output/SHA256SUMS.asc"
    compgen -G "coterie_${version}_*.deb" >/dev/null || exit 0
    command -v apt-ftparchive >/dev/null || { say "no repository: apt-ftparchive, from apt-utils, is not here"; exit 69; }
    mkdir apt
    ln "coterie_${version}_"*.deb coterie.asc apt/
    cd apt || exit
    apt-ftparchive packages . >Packages
    apt-ftparchive -o APT::FTPArchive::Release::Origin=Coterie release . >"$work/Release"
    quietly gpg --local-user "$1" --clearsign --output InRelease "$work/Release"
    say "$output/apt"
)
