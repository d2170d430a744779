#!/usr/bin/env bash
# Builds the C# examples of README.md, the .NET and event guides and the console from the packages, and runs them against 127.0.91.1.
# In the long tier, the guides' programs are also published with native AOT.
# usage: dotnet-guide.sh ROOT FOLDER VERSION      FOLDER has a package cache in cache/, and the command in tool/
set -euo pipefail
root=$1 folder=$2 version=$3
# shellcheck source=/dev/null
source "$root/tests/Packages/checks.sh"
export NUGET_PACKAGES="$folder/cache"
cd "$folder"

# Makes the project $1 with the SDK $2 and the package $3. The program comes from the standard input.
project() {
    mkdir -p "$1"
    sed 's/127\.0\.0\.1/127.0.91.1/g' >"$1/Program.cs"
    cat >"$1/$1.csproj" <<END
<Project Sdk="$2">
  <PropertyGroup>
    <TargetFramework>net10.0</TargetFramework><OutputType>Exe</OutputType><ImplicitUsings>enable</ImplicitUsings><Nullable>enable</Nullable>
    <TreatWarningsAsErrors>true</TreatWarningsAsErrors><InvariantGlobalization>true</InvariantGlobalization>
    <RestoreAdditionalProjectSources>$root/artifacts/packages</RestoreAdditionalProjectSources>
  </PropertyGroup>
  <ItemGroup><PackageReference Include="$3" Version="$version" /></ItemGroup>
</Project>
END
}

# The output of a command must contain each line of $1.
prints() {
    local output line
    output="$("${@:2}")" || { echo "$output"; return 1; }
    while read -r line; do grep -F -- "$line" <<<"$output" || { echo "$output"; return 1; }; done <<<"$1"
}

# Prints all C# blocks of the given pages.
csharp_of() { awk '$0 == "```csharp" { inside = 1; next } /^```$/ { inside = 0 } inside' "$@"; }

guide="$root/docs/guide/dotnet"
tool/coterie cql --contact 127.0.91.1 -e "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}; CREATE TABLE shop.cart (id int PRIMARY KEY, v text)"
examples="$(csharp_of "$guide.md" "$guide"/{statements,errors,schema-scripts,types}.md)"
readme="$(code "$root/README.md" csharp 1)"
tool/coterie cql --contact 127.0.91.1 -e "CREATE KEYSPACE app WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
    CREATE TABLE app.cart (id int PRIMARY KEY, v text)"
console="$(<"$root/tests/Packages/console-sample.cs")"' Console.WriteLine($"the sample found {found.Single()}");'

# Each program has a scope of its own. Types must follow all statements.
usings='^using [A-Z]' types='^(readonly )?record '
{
    grep -E "$usings" <<<"$readme"$'\n'"$examples" | sort -u
    for program in "$readme" "$console" "$examples"; do
        echo '{'
        grep -vE "$usings|$types" <<<"$program"
        echo '}'
    done
    grep -E "$types" <<<"$readme"$'\n'"$examples"
} | project guide Microsoft.NET.Sdk Coterie.Clients
expected=$'Item { Id = 3, V = cocoa }\n2 tea for 7.00 to High Street\nexists, with a total of 7.00\n3 replicas answered; next page: none'
expected+=$'\nOrderId { Value = \nopened at \nthe sample found tea'
prints "$expected" dotnet run --project guide

echo "the program also runs on the data of its first run:"
prints "$expected" dotnet run --project guide --no-build

echo "the client brings neither the server nor native code:"
test -z "$(find guide/bin -name '*.so' -o -name 'Coterie.*.dll' ! -name 'Coterie.Clients.dll' ! -name 'Coterie.Protocol.dll' ! -name 'Coterie.Model.dll')"

code "$guide/aspnet-core.md" csharp 1 | project web Microsoft.NET.Sdk.Web Coterie.AspNetCore
dotnet build web --verbosity quiet
web/bin/Debug/net10.0/web --urls http://127.0.91.1:5080 --ConnectionStrings:shop='Contact Points=127.0.91.1;Default Keyspace=guide' >web.log &
trap 'kill $!' EXIT
within 60 curl --silent --fail --noproxy '*' http://127.0.91.1:5080/health
prints '[]' curl --silent --fail --noproxy '*' http://127.0.91.1:5080/orders/nobody

events="$root/docs/guide/events"
{
    code "$events.md" csharp 1
    code "$events/subscriptions.md" csharp 1
    code "$events.md" csharp 2
} | project events Microsoft.NET.Sdk Coterie.Clients
handled=$'withdrew from 15, now at version 3\nhandled up to version 3'
prints "$handled" dotnet run --project events

if [[ ${COTERIE_TIER:-} == long ]]; then
    dotnet publish events -p:PublishAot=true -p:TrimmerSingleWarn=false --output native --verbosity quiet
    prints "$handled" native/events
    dotnet publish guide -p:PublishAot=true -p:TrimmerSingleWarn=false --output native --verbosity quiet
    prints "$expected" native/guide
fi
