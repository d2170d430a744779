#!/usr/bin/env bash
# Runs ShellCheck, Ruff and ESLint on the shell, Python and JavaScript files that are not in exempt.txt, and holds the source files that
# are not in wide.txt to the line length of .editorconfig. The lists hold the files from before these checks, and only get shorter.
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
cd "$root" || exit
source tests/results.sh

sources() {
    find . \( -name .git -o -name artifacts -o -name node_modules -o -name .coterie -o -name bin -o -name obj \) -prune \
        -o -type f "$@" -printf '%P\n'
}

# $1: the file endings, as a regular expression; $2: the same for the interpreter in the first line of a file without an ending.
written_in() {
    sources | grep -E "\.($1)$"
    sources ! -name '*.*' | while read -r file; do head -n 1 "$file" | grep -qE "^#!.*[/ ]($2)( |$)" && say "$file"; done
}

# $1: the linter's name; $2 and $3: as for written_in. The rest is the linter's command.
lint() {
    local files
    mapfile -t files < <(written_in "$2" "$3" | grep -vxFf tests/Lint/exempt.txt)
    if [[ ${#files[@]} -gt 0 ]]; then check "$1 finds nothing in ${#files[@]} files" "${@:4}" "${files[@]}"; fi
}

# $1: what is to be true; $2: a heading; $3: the places where it is not, one on each line.
check_none() {
    [[ -z $3 ]] || say "$2"$'\n'"$3"
    check "$1" test -z "$3"
}

read -r endings columns < <(
    awk '/^\[/ { gsub(/[][*.{}]/, ""); gsub(/,/, "|"); endings = $0 } $1 == "max_line_length" { print endings, $3 }' .editorconfig
)
long_lines="$(written_in "$endings" 'sh|bash|python3?|node' | LC_ALL=C.UTF-8 xargs -d '\n' grep -HnP "^.{$columns}." | cut -d: -f1,2)"
check_none "New source files keep to $columns columns" \
    "Too long:" "$(awk -F: 'FILENAME != "-" { old[$0]; next } !($1 in old)' tests/Lint/wide.txt - <<<"$long_lines")"
check_none "Every file in wide.txt has a longer line" \
    "Remove from tests/Lint/wide.txt:" "$(grep -vxFf <(cut -d: -f1 <<<"$long_lines" | uniq) tests/Lint/wide.txt)"
check_none "Every file in exempt.txt exists" "Remove from tests/Lint/exempt.txt:" "$(grep -vxFf <(sources) tests/Lint/exempt.txt)"
check "The build refuses each way to use a later folder" tests/Lint/folders.sh

PATH="$PATH:$root/artifacts/ruff/bin"
lint ShellCheck 'sh|bash' 'sh|bash' shellcheck --external-sources --source-path=SCRIPTDIR:.
if command -v ruff >/dev/null; then
    lint Ruff py 'python3?' ruff check --no-cache --extend-select ANN --per-file-ignores 'tests/**:ANN'
else
    skip "Ruff finds nothing" "ruff is not on the path, and fetching it needs micromamba"
fi

lint ESLint 'js|mjs|cjs' node tests/Lint/node_modules/.bin/eslint --config tests/Lint/eslint.config.mjs --max-warnings 0
finish
