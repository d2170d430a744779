#!/usr/bin/env bash
# Adds what a version stores, and its backup, to the sets that every later one must open. To be run once for each format level, when the first version that writes it is released.
# usage: make.sh VERSION_OR_COMMIT          as ../released.sh takes it
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")"
python=/usr/bin/python3

[[ $# -eq 1 ]] || { echo "make.sh: which version?" >&2; exit 64; }
coterie="$(../released.sh "$1")"
../install.sh Stored
"$python" -W ignore stored.py make "$coterie" "$1"
"$python" -W ignore stored.py back-up "$coterie" "$1"
"$python" -W ignore stored.py check "$coterie" "$1"
