#!/usr/bin/env bash
# Prints the path of the coterie command of a released version, for tests of what it stored and of clusters of mixed versions.
# Builds it from this repository's history the first time: a minute.
# usage: released.sh VERSION_OR_COMMIT               e.g. 0.1.0
#        released.sh --packaged VERSION_OR_COMMIT    the command from its archive for this machine, with the packages in the folder above
set -euo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)"
source "$root/packaging/build.sh"

fail() {
    echo "released.sh: $*" >&2
    exit 1
}

# The commits of the released versions.
commit_of() {
    case "$1" in
        0.1.0) echo a983fe8 ;;
        0.2.0) echo c6e761e ;;
        0.3.0) echo 44dc7a7 ;;
        0.4.0) echo 7553d71 ;;
        0.5.0) echo 9b81259 ;;
        0.6.0) echo d5ec780 ;;
        0.7.0) echo e5bc4047 ;;
        0.8.0) echo 77875823 ;;
        0.9.0) echo f899c14e ;;
        0.10.0) echo fce7f1ba ;;
        0.11.0) echo 83396e5f ;;
        0.12.0) echo 33ed712e ;;
        0.13.0) echo e0ad1b39 ;;
        *) echo "$1" ;;
    esac
}

is_packaged=false
if [[ ${1:-} == --packaged ]]; then is_packaged=true; shift; fi
[[ $# -eq 1 && -n "$1" ]] || fail "which version or commit?"
commit="$(git -C "$root" rev-parse --quiet --verify --end-of-options "$(commit_of "$1")^{commit}")" \
    || fail "$1 is no version or commit that this clone has; a shallow one lacks most: git fetch --unshallow"
released="$root/artifacts/released"
built="$released/$commit"
if $is_packaged; then built+=-packages/unpacked; fi

# Not by its own script, which compiles ahead of time: few of these nodes are started. Without SourceRevisionId it would say that it is of the commit around it.
publish() {
    SourceRevisionId="$commit" build publish "$source/src/Coterie.Cli/Coterie.Cli.csproj" --use-current-runtime --self-contained false --output "$source/built" -p:GenerateDocumentationFile=false
}

# Released versions take Blazor's script from the package that has the SDK's own version of .NET. They need it from .NET 10.
pin_blazor_script() {
    local project="$source/src/Coterie.Console/Coterie.Console.csproj" version=10.0.16
    local download="<PackageDownload Include=\"Microsoft.AspNetCore.App.Internal.Assets\" Version=\"[$version]\" />"
    grep -qs BundledNETCoreAppPackageVersion "$project" || return 0
    sed -i -e "s/\$(BundledNETCoreAppPackageVersion)/$version/" -e '/<RequiresAspNetWebAssets>/d' \
        -e "s|</Project>|<ItemGroup>$download</ItemGroup>&|" "$project"
}

package() {
    local runtime options=()
    if grep -q -- --release "$source/package"; then options=(--release); fi
    runtime="linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')"
    SourceRevisionId="$commit" "$source/package" "${options[@]}" "$runtime" 9>&- >&2 &&
        mkdir -p "$source/built" "${built%/*}" &&
        tar --extract --strip-components=1 --directory "$source/built" --file "$source"/artifacts/packages/*.tar.gz &&
        mv "$source"/artifacts/packages/* "${built%/*}"
}

# One build at a time; who waited finds it done. What was cut short begins anew.
mkdir -p "$released"
exec 9>"$released/.lock"
flock 9
if [[ ! -x "$built/coterie" ]]; then
    echo "released.sh: building $1, once" >&2
    source="$released/.source"
    rm -rf "$source"
    mkdir "$source"
    git -C "$root" archive "$commit" | tar -x -C "$source"
    # Versions up to 0.12.0 are for .NET 10. Today's SDK builds them, and they run on today's runtime unless they include their own.
    cp "$root/global.json" "$source"
    echo -p:RollForward=Major -p:TreatWarningsAsErrors=false >"$source/Directory.Build.rsp"
    pin_blazor_script
    if $is_packaged; then package; else publish; fi || fail "$1 cannot be built"
    rm -rf "$built"
    mv "$source/built" "$built"
    rm -rf "$source"
fi

echo "$built/coterie"
