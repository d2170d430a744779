#!/usr/bin/env bash
# Tests how ./test.sh --long resumes, on a copy of it in a scratch repository whose suites are all stand-in.sh.
# shellcheck disable=SC2317 # The functions are called through check.
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
source "$root/tests/results.sh"
unset COTERIE_ALLOWED_SKIPS COTERIE_HOURS "${!GIT_@}"

work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
export STAND_INS="$work" PATH="$work/bin:$PATH"
mkdir -p "$work"/{bin,first/{.ci,packaging,tests}}
cd "$work/first" || exit
cp "$root/test.sh" .
cp "$root"/tests/{results,record}.sh tests
say 'need_sdk() { :; }; lock_build() { mkdir -p artifacts; }; build() { :; }' >packaging/build.sh
say artifacts/ >.gitignore
say Drivers.node >.ci/allowed-skips
touch code.cs page.md
for program in coterie tests/install.sh; do install /dev/stdin "$program" <<<'#!/bin/sh'; done
scripts=("$root"/tests/*/run.sh)
for program in "${scripts[@]#"$root/"}" tests/Backups/seaweed.py artifacts/bin/Coterie.Bench/release/Coterie.Bench "$work/bin/dotnet"; do
    install -D "$root/tests/Resume/stand-in.sh" "$program"
done

mkdir tests/Coterie.Model.Tests
touch tests/Coterie.Model.Tests/Coterie.Model.Tests.csproj
commit() { git add --all && git -c user.name=test -c user.email=test@example.invalid -c commit.gpgsign=false commit --quiet -m "$1"; }
git init --quiet && commit first || exit

# Runs the long tier with the arguments from $3 on. $1: the exit status to expect; $2: the stand-ins that must start, as a pattern.
runs() {
    local status started
    : >"$work/started"
    ./test.sh --long "${@:3}" >"$work/output" 2>&1
    status=$?
    started="$(LC_ALL=C sort "$work/started" | paste -sd' ')"
    # shellcheck disable=SC2053 # $2 is a pattern.
    [[ $status -eq $1 && $started == $2 ]] || { cat "$work/output"; say "exit status $status; started: $started"; return 1; }
}

said() { grep -qE "$1" "$work/output" || { cat "$work/output"; say "no line matches: $1"; return 1; }; }

# $1: a stand-in; $2: what it does from now on.
told() { say "$2" >"$work/$1.does"; }

adds_up() {
    runs 0 Lint Lint && said '^not run yet: .* Stored ' &&
        runs 0 Stored Lint Stored && said '^from an earlier run: Lint$' && said '^2 passed, 0 failed, 0 skipped$'
}

repeats_failures() {
    told Soak.lab fail && runs 1 Soak.lab Soak.lab && runs 1 '' Lint && said '^failed: Soak.lab$' &&
        told Soak.lab pass && runs 0 Soak.lab Soak.lab && runs 0 '' Soak.lab
}

repeats_skips() {
    told Chart.kubernetes skip && runs 0 Chart.kubernetes kubernetes && runs 0 Chart.kubernetes kubernetes &&
        told Drivers.go skip-one && told Drivers.node skip-one && runs 0 'Drivers.go Drivers.node' Drivers.go Drivers.node &&
        told Drivers.go pass && runs 0 Drivers.go Drivers.go Drivers.node
}

# The stand-in has printed a passed test when it is interrupted.
repeats_interrupted() {
    mkfifo "$work/waiting" && told Stored wait || return
    ./test.sh --long --again Stored >"$work/output" 2>&1 &
    timeout 120 cat "$work/waiting"
    kill $!
    wait $!
    told Stored pass && runs 0 Stored Stored
}

ignores_old_report() {
    runs 0 dotnet Model && told dotnet crash && runs 1 dotnet --again Model &&
        said 'Model.Tests, .* 0 passed, 1 failed' && told dotnet pass && runs 0 dotnet Model
}

follows_sources() {
    say text >page.md && runs 0 Lint Lint Soak.lab &&
        say text >code.cs && runs 0 'Lint Soak.lab' Lint Soak.lab && said '^2 passed' &&
        touch new.cs && runs 0 'Packages.clone Soak.lab' Soak.lab clone &&
        commit second && runs 0 Packages.clone Soak.lab clone
}

distrusts_edits() {
    told Stored edit && runs 0 Stored Stored && git checkout --quiet code.cs &&
        told Stored undo && runs 0 Stored Stored && told Stored pass && COTERIE_REWRITE=1 runs 0 Stored Stored && runs 0 Stored Stored
}

counts_hours() { runs 0 Soak.seeds 0.1 seeds && runs 0 'Soak.seeds Soak.seeds' seeds && runs 0 Soak.seeds 1.5 seeds; }

reports_aims() {
    told Bench.rest miss && runs 0 Bench.rest Bench.rest && runs 0 '' Bench.rest && said '^Bench.rest: aim missed: a figure$'
}

reports_stale_seeds() {
    told Soak.day stale && runs 0 'Soak.day Soak.lab' --again Soak.day Soak.lab && said '^== planted mistakes that searched' &&
        told Soak.day pass && runs 0 Soak.day --again Soak.day && ! grep '^== planted' "$work/output"
}

resumes_elsewhere() {
    told Chart.kubernetes pass && runs 0 '?*' && said ' and 0 have not run' &&
        git clone --quiet . ../second && mkdir ../second/artifacts && cp -r artifacts/results ../second/artifacts &&
        cd ../second && runs 0 '' && said '^== 0 suites ran now, .* and 0 have not run'
}

# Each check continues the record of those before it.
check "suites that run by name add up, and one that has passed is not run again" adds_up
check "--again runs a suite that has passed" runs 0 Lint --again Lint
check "a failed suite stays in the summary, and runs again" repeats_failures
check "a suite that skipped a test runs again, unless CI may skip that test" repeats_skips
check "an interrupted suite runs again, although it had passed before" repeats_interrupted
check "a suite that crashes does not get its earlier report" ignores_old_report
check "changed code repeats all suites, a changed page only those that may read it, and a commit only the clone" follows_sources
check "a suite during which the sources changed, or that rewrote its expectations, runs again" distrusts_edits
check "fresh seeds run until they have had their hours" counts_hours
check "a missed aim is in the summary, and is no failure" reports_aims
check "a stale seed is in the summary, and is no failure" reports_stale_seeds
check "a whole run leaves nothing to do, also in another clone with a copy of the record" resumes_elsewhere
finish
