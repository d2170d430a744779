#!/usr/bin/env bash
# Clones this repository by a URL and does what README.md tells a newcomer, word for word: from ./coterie dev until a node has died and come back.
# Run by run.sh where nobody else sees it. $1: the repository; $2: an empty folder in memory.
set -uo pipefail
root="$1" work="$2"
source "$root/tests/Packages/checks.sh"

# The Nth command after a prompt in the README; what is quoted may go on in the next lines.
told() { awk -v wanted="$1" '/^    \$ / { n++; quotes = 0; inside = 1; sub(/^    \$ /, "") } inside && n == wanted { print; quotes += gsub(/"/, "\"") } quotes % 2 == 0 { inside = 0 }' README.md; }
does() { bash -c "$(told "$1")"; }
answers() { does "$1" | grep -w "$2"; }
has_ended() { ! kill -0 "$1" 2>/dev/null; }

# The build servers that other builds left running are outside this mount namespace, and cannot see the clone.
export SharedCompilationId="coterie-${work##*/}" MSBUILDDISABLENODEREUSE=1

cd "$work" || exit 1
check "it is cloned" git clone --quiet "file://$root" coterie
cd coterie || exit 1
bash -c "$(told 1)" >dev.log 2>&1 &
dev=$!
check "it builds itself, and starts three nodes" within 900 grep '^ready in ' dev.log
check "they take a write" does 2
check "one is killed" does 3
check "the others go on" answers 4 coffee
check "they say what cannot be had" within 60 refuses '^Unavailable: Cannot achieve consistency level ALL: 3 replicas are required, 2 are alive' does 5
bash -c "$(told 6)" >node2.log 2>&1
check "it is started again" timeout 60 bash -c "$(told 7)"
check "and knows what was written meanwhile" answers 8 coffee
kill "$dev"
check "all stop in order" within 60 has_ended "$dev"

finish
