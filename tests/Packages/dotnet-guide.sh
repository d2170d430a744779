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
    <TargetFramework>net11.0</TargetFramework><OutputType>Exe</OutputType><ImplicitUsings>enable</ImplicitUsings><Nullable>enable</Nullable>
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
web/bin/Debug/net11.0/web --urls http://127.0.91.1:5080 --ConnectionStrings:shop='Contact Points=127.0.91.1;Default Keyspace=guide' >web.log &
trap 'jobs -p | xargs kill' EXIT
within 60 curl --silent --fail --noproxy '*' http://127.0.91.1:5080/health
prints '[]' curl --silent --fail --noproxy '*' http://127.0.91.1:5080/orders/nobody

events="$root/docs/guide/events"
csharp_of "$events.md" | project events Microsoft.NET.Sdk Coterie.Clients
prints 'withdrew from 15, now at version 3' dotnet run --project events
[[ ${COTERIE_TIER:-} == long ]] || exit 0

publish() { dotnet publish "$1" -p:PublishAot=true -p:TrimmerSingleWarn=false --output native --verbosity quiet; }

publish guide
prints "$expected" native/guide

# Each of these pages is a program, followed by its output.
for page in commands changing erasure metadata subscriptions; do
    csharp_of "$events/$page.md" | project "$page" Microsoft.NET.Sdk Coterie.Clients
    publish "$page"
    timeout 300 "native/$page" | diff - <(code "$events/$page.md" text 1)
done

csharp_of "$events/aspnet-core.md" | project ledger Microsoft.NET.Sdk.Web Coterie.AspNetCore
publish ledger
native/ledger --urls http://127.0.91.1:5081 --ConnectionStrings:ledger='Contact Points=127.0.91.1;Default Keyspace=ledger' \
    --Payments:Table=configured >ledger.log &
within 60 prints Healthy curl --silent --noproxy '*' http://127.0.91.1:5081/health
deposit='http://127.0.91.1:5081/accounts/ann/deposit?amount=7&id=7d444840-9dc0-41d1-b245-5ffdce74fad2'
prints 'version 1' curl --silent --noproxy '*' --request POST "$deposit"
within 60 grep 'A receipt over 7 for ann' ledger.log
prints ann tool/coterie cql --contact 127.0.91.1 -e 'SELECT DISTINCT stream FROM ledger.configured'
