#!/usr/bin/env bash
# Builds the packages and uses them as people do: installs, upgrades and removes the one for Debian in a copy of this system that nobody else sees, and uses the archive, the .NET tool, the libraries and the image from empty folders.
# usage: run.sh [clone]          with clone: follows the README in a fresh clone of this repository instead
#        run.sh reproducible     builds the release twice, and compares the bytes
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/checks.sh"

# Time is not the subject here, so the nodes get timeouts that a busy machine does not reach.
export COTERIE__Timeouts__Write=25s COTERIE__Timeouts__Read=25s COTERIE__Timeouts__Range=25s

can_hide() { [[ $(id -u) -eq 0 ]] && unshare --mount --net true 2>/dev/null; }
no_namespaces="needs root, and namespaces for mounts and networks"

# Runs the script $1 with a network of its own, and an empty folder in memory.
apart() {
    local folder
    folder="$(mktemp -d)"
    unshare --mount --net --pid --fork --kill-child --mount-proc bash -c "
        mount -t tmpfs tmpfs /run
        mount -t tmpfs tmpfs '$folder'
        ip link set lo up
        '$root/tests/Packages/$1' '$root' '$folder'" || failed=1
    rmdir "$folder"
}

[[ "${1:-}" != reproducible ]] || exec "$root/tests/Packages/reproducible.sh"
if [[ "${1:-}" == clone ]]; then
    if can_hide; then apart clone.sh; else skip "the README in a fresh clone" "$no_namespaces"; fi
    finish
fi

if [[ "${1:-}" != --inside ]]; then
    if promtool="$(command -v promtool || command -v "$root/artifacts/promtool")"; then
        check "Prometheus takes the alerts" "$promtool" check rules "$root/packaging/monitoring/coterie-alerts.yml"
        check "the alerts name a sick node and the cause" "$promtool" test rules "$root/tests/Packages/alerts.yml"
    else
        skip "Prometheus takes the alerts" "promtool could not be fetched"
    fi

    check "./coterie compiles the libraries for any processor, since the packages reuse them" prints AnyCPU \
        dotnet msbuild "$root/src/Coterie.Model" -p:UseCurrentRuntimeIdentifier=true -getProperty:PlatformTarget

    # Those of an earlier version would match the same patterns.
    rm -rf "$root/artifacts/packages"
    options=()
    [[ ${COTERIE_TIER:-} != long ]] || options=(--release)
    source "$root/tests/Packages/signing.sh"
    make_key
    check "the packages are built" "$root/package" "${options[@]}" "--key=$signing_key" linux-x64 image tool libraries
    discard_key
    [[ $failed -eq 0 ]] || finish
    "$root/tests/Packages/provenance.sh" || failed=1
    "$root/tests/Packages/notices.sh" || failed=1
    folder="$(mktemp -d)"
    tar -xzf "$root"/artifacts/packages/coterie-*-linux-x64.tar.gz -C "$folder"
    version="$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' "$root/Directory.Build.props")"
    check "the archive runs from an empty folder, without .NET" env -i PATH=/usr/bin:/bin HOME="$folder" bash -c "cd '$folder'/coterie-* && ./coterie --version | grep -F '$version'"
    check "it has one build of RocksDB" test "$(find "$folder" -name 'librocksdb*' | wc -l)" -eq 1
    rm -rf "$folder"

    # The user's cache of packages may hold another build of this version, so only its other packages are used. The cluster is out of the way of one at 127.0.0.1.
    folder="$(mktemp -d)"
    cd "$folder" || exit
    mkdir cache
    find "${NUGET_PACKAGES:-$HOME/.nuget/packages}/" -mindepth 1 -maxdepth 1 ! -name 'coterie*' -exec ln -s -t cache {} +
    install_tool() { NUGET_PACKAGES="$folder/cache" dotnet tool install Coterie --version "$version" --tool-path "$folder/tool" --source "$root/artifacts/packages"; }
    start_dev() {
        for _ in $(seq 1200); do
            grep -q '^ready in ' dev.log && return
            kill -0 "$dev" 2>/dev/null || break
            sleep 0.1
        done
        cat dev.log
        return 1
    }
    stop_dev() {
        kill "$dev" 2>/dev/null
        for _ in $(seq 600); do
            kill -0 "$dev" 2>/dev/null || return 0
            sleep 0.1
        done
        cat dev.log
        kill -KILL "$dev"
        return 1
    }
    check "the .NET tool is installed from an empty folder" install_tool
    check "it says its version" bash -c "tool/coterie --version | grep -F '$version'"
    tool/coterie dev --address 127.0.91.1 >dev.log 2>&1 &
    dev=$!
    check "it starts a cluster" start_dev
    check "the cluster takes a write" tool/coterie cql --contact 127.0.91.1 -e "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}; CREATE TABLE k.t (id int PRIMARY KEY); INSERT INTO k.t (id) VALUES (42)"
    check "and gives it back" prints 42 tool/coterie cql --contact 127.0.91.1 -e "SELECT * FROM k.t"
    check "the .NET client's examples run with the packed libraries" "$root/tests/Packages/dotnet-guide.sh" "$root" "$folder" "$version"
    check "it stops in order" stop_dev

    # Every example in the readmes of the libraries, one after the other; then a row is written, and read by the shell. Out of the way, too.
    mkdir program
    cat >program/program.csproj <<END
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <TargetFramework>net11.0</TargetFramework>
    <OutputType>Exe</OutputType>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
    <RestoreAdditionalProjectSources>$root/artifacts/packages</RestoreAdditionalProjectSources>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Coterie.Testing" Version="$version" />
    <PackageReference Include="Coterie.Host" Version="$version" />
    <PackageReference Include="Coterie.Quorum" Version="$version" />
  </ItemGroup>
</Project>
END
    for name in Testing Host Quorum; do code "$root/packaging/libraries/Coterie.$name.md" csharp 1; done | sed 's/127\.0\.0\.1/127.0.91.1/g' >examples
    { grep '^using [A-Z]' examples; grep -v '^using [A-Z]' examples; cat <<'END'; } >program/Program.cs

await cluster.ExecuteAsync("CREATE TABLE shop.cart (id int PRIMARY KEY, v text)");
await cluster.ExecuteAsync("INSERT INTO shop.cart (id, v) VALUES (1, 'tea')");
using var shell = System.Diagnostics.Process.Start(args[0], ["cql", "--contact", $"{cluster.ContactPoints[2]}", "--consistency", "QUORUM", "-e", "SELECT v FROM shop.cart"]);
await shell.WaitForExitAsync();
if (args is [_, "abort"])
{
    System.Diagnostics.Process.GetCurrentProcess().Kill();
}
END
    run_program() {
        NUGET_PACKAGES="$folder/cache" timeout 300 dotnet run --project program -- "$folder/tool/coterie" >program.log 2>&1 && grep -x Strong program.log && grep -w tea program.log || { cat program.log; return 1; }
    }
    check "a program uses the libraries, as their readmes say" run_program
    check "they bring it no AWS SDK" test "$(grep -c AWSSDK program/obj/project.assets.json)" = 0
    abort_program() {
        mkdir aborted
        TMPDIR="$folder/aborted" timeout 300 program/bin/Debug/net11.0/program "$folder/tool/coterie" abort >program.log 2>&1
        [[ $? -eq 137 ]] && grep -w tea program.log || { cat program.log; return 1; }
        within 30 bash -c '! compgen -G "aborted/coterie-testing-*"'
    }
    check "a cluster leaves nothing behind when its process is killed" abort_program
    cp -r "$root/samples/Testing" samples
    frameworks=(Xunit)
    [[ ${COTERIE_TIER:-} != long ]] || frameworks+=(NUnit MSTest)
    for name in "${frameworks[@]}"; do
        check "the sample for $name passes with the packed libraries" env NUGET_PACKAGES="$folder/cache" \
            timeout 300 dotnet run --project "samples/$name" -p:CoteriePackages="$root/artifacts/packages" -p:CoterieVersion="$version"
    done
    run_app_host() {
        cp -r "$root/samples/Aspire" aspire && rm -rf aspire/{bin,obj,.coterie}
        { sed '$d' "$root/samples/Aspire/AppHost.cs"; cat "$root/tests/Packages/aspire-check.cs"; } >aspire/AppHost.cs
        # Without Aspire's command line tool around it, which would trust a certificate on this machine and keep the output in its log.
        ASPIRE_SUPPRESS_CLI_RUN_HOOK=true NUGET_PACKAGES="$folder/cache" ASPIRE_CLI_TELEMETRY_OPTOUT=true ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true \
            timeout 600 dotnet run --project aspire -p:CoteriePackages="$root/artifacts/packages" -p:CoterieVersion="$version" -- "$folder/tool/coterie" >aspire.log 2>&1 &&
            grep -w tea aspire.log || { cat aspire.log; return 1; }
    }
    check "the sample app host runs a cluster with the packed libraries" run_app_host
    cd "$root" || exit
    rm -rf "$folder"

    # A copy of this system in memory over the real one, with a network of its own. Where that cannot be had the rest is skipped.
    if ! can_hide; then
        skip "the package for Debian, three servers, and containers" "$no_namespaces"
        finish
    fi

    copy="$(mktemp -d)"
    unshare --mount --net --pid --fork --kill-child bash -c "
        set -e
        mount -t tmpfs tmpfs '$copy'
        mkdir '$copy'/upper '$copy'/work '$copy'/root
        mount -t overlay overlay -o lowerdir=/,upperdir='$copy'/upper,workdir='$copy'/work '$copy'/root
        mount -t proc proc '$copy'/root/proc
        mount --rbind /dev '$copy'/root/dev
        mount -t tmpfs tmpfs '$copy'/root/run
        ip link set lo up
        mkdir -p '$copy'/root/packages/Packages
        cp '$root'/artifacts/packages/coterie_*_amd64.deb '$root'/tests/results.sh '$copy'/root/packages/
        cp '$root'/tests/Packages/{run,checks}.sh '$copy'/root/packages/Packages/
        chroot '$copy'/root /bin/bash /packages/Packages/run.sh --inside" || failed=1
    rmdir "$copy"
    apart three-servers.sh
    if command -v podman >/dev/null; then apart container.sh; else skip "containers" "podman is not installed"; fi
    finish
fi

package="$(ls /packages/*.deb)"
start() {
    # As systemd would, by the line of the unit.
    setpriv --reuid coterie --regid coterie --init-groups $(sed -n 's/^ExecStart=//p' /lib/systemd/system/coterie.service) >/packages/node.log 2>&1 &
    for _ in $(seq 600); do
        curl --silent --fail http://127.0.0.1:9180/readyz >/dev/null && return
        sleep 0.1
    done
    cat /packages/node.log
    return 1
}
stop() {
    kill "$(cat /var/lib/coterie/coterie.pid)"
    for _ in $(seq 600); do
        tail -n 1 /packages/node.log | grep -q ' Stopped$' && return
        sleep 0.1
    done
    cat /packages/node.log
    return 1
}
owner_is() { [[ "$(stat -c '%U %a' "$1")" == "$2" ]]; }
upgrade() {
    dpkg-deb -R "$package" /packages/next
    sed -i 's/^Version: .*/&+1/' /packages/next/DEBIAN/control
    dpkg-deb --root-owner-group -Znone -b /packages/next /packages/next.deb >/dev/null
    dpkg --force-depends -i /packages/next.deb
}

check "it is installed" dpkg --force-depends -i "$package"
check "it names the glibc that it needs" bash -c 'dpkg-deb --field "$0" Depends | grep -F "libc6 (>= 2.34)"' "$package"
without_configuration() { mv /etc/coterie/coterie.json /packages/ && /var/lib/dpkg/info/coterie.postinst configure 1 && mv /packages/coterie.json /etc/coterie/; }
check "it can be configured after its configuration was removed" without_configuration
check "it has a user of its own, who alone reads the data" owner_is /var/lib/coterie "coterie 750"
check "there is a place for the audit log" owner_is /var/log/coterie "coterie 750"
check "which its user may write" setpriv --reuid coterie --regid coterie --init-groups coterie check-config /etc/coterie/coterie.json --Audit:File=/var/log/coterie/audit.log
check "others do not read its configuration" owner_is /etc/coterie/coterie.json "root 640"
# It must succeed, and have no warning about this unit. Warnings about the system's other units do not count.
is_verified() {
    local said status
    said="$(systemd-analyze verify /lib/systemd/system/coterie.service 2>&1)"
    status=$?
    say "$said"
    [[ $status -eq 0 && "$said" != *coterie* ]]
}
if command -v systemd-analyze >/dev/null; then check "systemd takes the unit" is_verified; else skip "systemd takes the unit" "systemd is not installed"; fi

check "it runs as it is" start
check "the first role is made" bash -c 'echo "a secret" | coterie role create root --data /var/lib/coterie'
check "it takes a write" coterie cql -e "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}; CREATE TABLE k.t (id int PRIMARY KEY); INSERT INTO k.t (id) VALUES (42)"
check "it stops in order" stop
sed -i 's/"rack1"/"rack1" /' /etc/coterie/coterie.json
check "it is upgraded" upgrade
check "what the operator has configured stays" grep -q '"rack1" ' /etc/coterie/coterie.json
check "it runs again" start
check "what was written is there" prints 42 coterie cql -e "SELECT * FROM k.t"
check "it stops in order again" stop
check "it is removed" dpkg -r coterie
check "the command is gone" bash -c '! test -e /usr/bin/coterie'
check "it is purged, and the data is left" bash -c 'dpkg -P coterie && test -d /var/lib/coterie/store && ! test -e /etc/coterie/coterie.json'
finish
