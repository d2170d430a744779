#!/usr/bin/env bash
# Runs ShellCheck, Ruff and ESLint on the shell, Python and JavaScript files that are not in exempt.txt. That list holds the files from before these linters, and only gets shorter.
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
cd "$root" || exit
source tests/results.sh

sources() {
    find . \( -name .git -o -name artifacts -o -name node_modules -o -name .coterie -o -name bin -o -name obj \) -prune -o -type f "$@" -printf '%P\n'
}

# $1: the linter's name; $2: the file endings, as a regular expression; $3: the same for the interpreter in a first line. The rest is the linter's command.
lint() {
    local files
    mapfile -t files < <(
        {
            sources | grep -E "\.($2)$"
            sources ! -name '*.*' | while read -r file; do head -n 1 "$file" | grep -qE "^#!.*[/ ]($3)( |$)" && say "$file"; done
        } | grep -vxFf tests/Lint/exempt.txt
    )
    if [[ ${#files[@]} -gt 0 ]]; then check "$1 finds nothing in ${#files[@]} files" "${@:4}" "${files[@]}"; fi
}

PATH="$PATH:$root/artifacts/ruff/bin"
lint ShellCheck 'sh|bash' 'sh|bash' shellcheck --external-sources --source-path=SCRIPTDIR:.
if command -v ruff >/dev/null; then
    lint Ruff py 'python3?' ruff check --no-cache --extend-select ANN --per-file-ignores 'tests/**:ANN'
else
    skip "Ruff finds nothing" "ruff is not on the path, and fetching it needs micromamba"
fi

lint ESLint 'js|mjs|cjs' node tests/Lint/node_modules/.bin/eslint --config tests/Lint/eslint.config.mjs --max-warnings 0
finish
