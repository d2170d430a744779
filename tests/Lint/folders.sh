#!/usr/bin/env bash
# Plants violations of the order of folders in a copy of Coterie.Replica, and expects the build's check to name these and nothing else.
set -euo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
copy="$(mktemp -d)"
trap 'rm -rf "$copy"' EXIT
cd "$root"
cp -r --parents global.json Directory.* build packaging/Libraries.* src/Coterie.Replica "$copy"
cd "$copy/src/Coterie.Replica"

# $1: the file; $2: a using directive; $3: an expression.
plant() {
    local folder
    folder="$(dirname "$1")"
    mkdir -p "$folder"
    printf '%s\nnamespace Coterie.Replica.%s;\nclass Planted { object _x = %s; }\n' "$2" "${folder//\//.}" "$3" >"$1"
}

plant Local/Imported.cs 'using Coterie.Replica.Paxos;' 'typeof(PaxosHandler)'
plant Local/Qualified.cs '' 'typeof(global::Coterie.Replica.Paxos.PaxosHandler)'
plant Local/PartlyQualified.cs '' 'typeof(Paxos.PaxosHandler)'
plant Local/Aliased.cs 'using Later = Coterie.Replica.Paxos;' 'typeof(Later.PaxosHandler)'
plant Local/Static.cs 'using static Coterie.Replica.Paxos.PaxosHandler;' 'null'
plant Local/Global.cs '' 'typeof(RangeCleaner)'
plant Paxos/State/Parent.cs '' 'typeof(PaxosHandler)'
plant Paxos/State/Extension.cs '' '1.Doubled()'
plant Unlisted/Unlisted.cs '' 'null'
cat >Paxos/Allowed.cs <<'END'
global using Coterie.Replica.Ranges;
namespace Coterie.Replica.Paxos;
static class Extensions { public static object Doubled(this int x) => typeof(Local.LocalArea); }
END

if dotnet msbuild -t:CheckFolders -nologo -nodeReuse:false >log; then
    echo "The check passed."
    exit 1
fi
diff <(printf '%s\n' Aliased Extension Global Imported Parent PartlyQualified Qualified Static Unlisted) \
    <(sed -nE 's/.*\/(\w+)\.cs\([0-9]+.*: error.*/\1/p' log | sort -u) || { cat log; exit 1; }
