#!/usr/bin/env bash
# Builds Coterie and runs one tier of its tests. docs/HACKING.md says what each holds.
#   ./test.sh                            every feature at least once; needs only the .NET SDK
#   ./test.sh --integration [NAME...]    analyzers, linters, stock drivers, browser, packages, stored data, planted mistakes; installs what it lacks, and first says what
#   ./test.sh --long [HOURS] [NAME...]   all tests with all their seeds, fresh seeds for HOURS (1 by default), soak tests, and the benchmarks' bounds
#   ./test.sh --long --again ...         also runs the suites that have passed on these sources, which --long otherwise leaves out
#   ./test.sh NAME...                    the first two tiers, of the suites whose name contains a NAME
# Ends with the slowest tests, the skipped and the failed ones, and one line: N passed, N failed, N skipped. Exit status 0 only if none failed.
# If COTERIE_ALLOWED_SKIPS names a file, a skipped test fails the run unless its name or reason contains one of the file's lines.
set -uo pipefail
if [[ $OSTYPE != linux* ]] || ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 501)); then
    echo "test.sh needs Linux and bash 5.1. This runs the quick tier without the simulator and the process tests, on any system:" >&2
    echo "  dotnet test -c Release --filter-not-trait tier=integration tier=long --ignore-exit-code 8" >&2
    exit 69
fi

root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)"
cd "$root" || exit
source packaging/build.sh
source tests/results.sh
source tests/record.sh

usage() { sed -n '2,7s/^# //p' "$root/test.sh"; }

tier=quick again=false hours=${COTERIE_HOURS:-1}
case "${1:-}" in
    --integration) tier=integration; shift ;;
    --long) tier=long; shift ;;
    -h | --help) usage; exit ;;
    ?*) tier=both ;;
esac

if [[ $tier == long && "${1:-}" == --again ]]; then again=true; shift; fi
if [[ $tier == long && "${1:-}" =~ ^[0-9]+(\.[0-9]+)?$ ]]; then hours=$1; shift; fi
export COTERIE_TIER=$tier DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 NO_COLOR=1

# The whole integration tier runs a share of the simulator's planted mistakes, which rotates with the commit.
if [[ $tier == integration && $# -eq 0 ]] && commit="$(git rev-parse --short=7 HEAD 2>/dev/null)"; then
    export COTERIE_ROTATION=${COTERIE_ROTATION:-$((16#${commit:0:7}))}
fi

# An interrupted suite starts again, so the longest have parts. Fresh seeds run for at most half an hour in each, and these namespaces
# of the simulator's tests are one part each.
read -r seed_parts COTERIE_HOURS < <(LC_ALL=C awk -v hours="$hours" 'BEGIN { n = int(2 * hours - 1e-9) + 1; print n, hours / n }')
export COTERIE_HOURS
simulator_parts=(Members Items Feeds Registers Leaders Paxos Carts Counters Batches Deletes SickNodes Rows)

# A suite is a test project, or tests/NAME/run.sh; NAME.PART passes it PART. The slowest come first, so that none of them is left over at the end.
suites() {
    local project
    if [[ $tier == long ]]; then printf 'Coterie.Simulator.Tests.%s\n' others "${simulator_parts[@]}"; else say Coterie.Simulator.Tests; fi
    for project in Drivers.faults Coterie.Processes Packages Coterie.Browser Drivers.{python,dynamodb,node,go} Guides Stored \
        tests/*/*.csproj Lint Chart; do
        grep -qs CoterieTestLibrary "$project" || basename "$project" .csproj
    done | awk '$0 != "Coterie.Simulator.Tests" && !seen[$0]++'
    if [[ $tier == long ]]; then
        printf '%s\n' Resume Platforms.{wine,arm,musl,one-address,macos}
        seq -f Soak.seeds.%g "$seed_parts"
        printf '%s\n' Packages.{clone,reproducible} Systemd Soak.{day,crashes,lab}
        printf '%s\n' Bench.{allocation,client,messages,connections,rest,stop,failover,test-cluster,idle,conditional,dynamodb}
        printf '%s\n' Bench.{sweep,expiry,count,memory,scale,anti-entropy,index,size,values,carts,feed,overload,disk,day,regions,appends}
        printf '%s\n' Backups.{drill,faults} Bench.{upload,release,light,scattered,start,machines,streams}
        printf '%s\n' Bench.{staleness,upkeep,new-replica,beyond-memory}
        printf '%s\n' Chart.{kubernetes,regions,machines}
    fi
}

is_project() { [[ $1 == Coterie.* ]]; }

has_tests() {
    case $tier in
        quick) is_project "$1" && [[ $1 != Coterie.Browser ]] ;;
        integration) ! is_project "$1" || grep -rqE --include='*.cs' '^ *\[.*\bIntegration\b' "tests/$1" ;;
    esac
}

# The bounds of benchmarks and the default timeouts hold only on a machine that does nothing else, and campaigns use every core themselves.
runs_alone() { [[ $tier == long && $1 =~ ^((Backups|Bench|Soak|Drivers|Platforms)\.|Systemd) ]]; }

mapfile -t wanted < <(suites | while read -r suite; do has_tests "$suite" && say "$suite"; done | grep -F -- "$(printf '%s\n' "$@")")
for name in "$@"; do
    [[ "${wanted[*]}" == *"$name"* ]] || { say "test.sh: no suite of this tier has '$name' in its name" >&2; usage >&2; exit 64; }
done

results="$root/artifacts/results/$tier"
if [[ $tier == long ]]; then
    hash_sources || { say "test.sh: the long tier needs a git repository" >&2; exit 69; }
    built_times="$(code_times)"
    mapfile -t wanted < <(for suite in "${wanted[@]}"; do if $again || ! has_passed "$suite"; then say "$suite"; fi; done)
    for suite in "${wanted[@]}"; do forget "$suite"; done
fi

# The whole integration tier builds everything, with the analyzers. Any other run builds what it needs, without.
build_wanted() (
    lock_build
    if [[ $tier == integration && $# -eq 0 ]]; then
        build build Coterie.slnx -p:RunAnalyzers=true
        exit
    fi

    projects="$(printf '%s\n' "${wanted[@]/%.Tests.*/.Tests}" |
        sed -nE 's|^Coterie\..*|"tests/&/&.csproj"|p; s|^Bench\..*|"bench/Coterie.Bench/Coterie.Bench.csproj"|p' |
        sort -u | paste -sd,)"
    say "{\"solution\": {\"path\": \"../Coterie.slnx\", \"projects\": [$projects]}}" >artifacts/wanted.slnf
    [[ -z $projects ]] || build build artifacts/wanted.slnf
)

# Tests start the command that users get, compiled ahead of time.
publish_command() {
    [[ "${wanted[*]}" =~ Processes|Browser|Drivers|Guides|Stored|Packages|Soak|Bench|Backups ]] || return 0
    export COTERIE_COMMAND="$root/artifacts/coterie/coterie"
    ./coterie --version >/dev/null
}

need_sdk
{ [[ $tier == quick ]] || tests/install.sh "${wanted[@]}"; } &
installing=$!
say "== build"
build_wanted "$@" && publish_command
built=$?
if ! wait $installing || [[ $built -ne 0 ]]; then
    say "the build or the installation failed"
    say "0 passed, 1 failed, 0 skipped"
    exit 1
fi

say "== built in $SECONDS s"
[[ $tier == long ]] || rm -rf "$results"
mkdir -p "$results"

# A suite that hangs fails by its name.
limited=(timeout --foreground --kill-after=30 "$([[ $tier == long ]] && say 10800 || say 2700)")

# Tests and the nodes that they start live for seconds: compiling their code again soon costs more than it saves. The numbers are hexadecimal.
brief=(env DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=300)
[[ $tier == long ]] || brief+=(DOTNET_TC_CallCountingDelayMs=2000)

# Runs this tier's tests of project $1. $2: an xunit query for their namespaces; $3: the name of the report. The rest is a command to run them with.
run_project() {
    local trait traits=() filters=() status
    case $tier in
        quick) traits=('(tier!=integration)&(tier!=long)' '(tier=quick)&(tier!=long)') ;;
        integration) traits=('(tier=integration)&(tier!=quick)&(tier!=long)') ;;
        both) traits=('tier!=long') ;;
        long) filters=(-filter "/*/$2") ;;
    esac

    for trait in "${traits[@]}"; do filters+=(-filter "/*/$2/[$trait]"); done

    # Tests that compute, and start no nodes, collect their garbage seldom.
    [[ $1 =~ Processes|Browser ]] || brief+=(DOTNET_GCgen0size=0x4000000 DOTNET_TC_CallCountingDelayMs=0)
    "${@:4}" "${limited[@]}" "${brief[@]}" dotnet exec "artifacts/bin/$1/release/$1.dll" -noLogo -noColor -longRunning 300 -result-junit "$results/$3.xml" "${filters[@]}"
    status=$?
    junit_results "$results/$3.xml" | grep -vF -- '-- left to another commit'
    return $status
}

# The simulator's tests run one at a time, many of them on one thread, and do not depend on real time. Two processes run them, on the CPU time that the other suites leave.
runs_in_background() { [[ $1 == Coterie.Simulator.Tests && $tier != quick ]]; }

run_in_halves() {
    # They wait for the other suites, so they get more time.
    limited=(timeout --foreground --kill-after=30 4800)
    local first status=0
    {
        run_project "$1" '(*.Member*)|(*.Items)|(*.Paxos)' "$1.1" nice -n 19 || status=1
        # The swarm uses every core. It follows the shorter half, so that no core is idle at the end.
        run_project "$1" '*.Swarm' "$1.swarm" nice -n 19 || status=1
        exit $status
    } >"$results/$1.1.out" 2>&1 &
    first=$!
    run_project "$1" '(!*.Member*)&(!*.Items)&(!*.Paxos)&(!*.Swarm)' "$1.2" nice -n 19 || status=1
    wait $first || status=1
    cat "$results/$1.1.out"
    return $status
}

# The part "others" has every namespace that is no part itself.
run_simulator_part() {
    local query="*.${1##*.}"
    [[ $1 != *.others ]] || query="$(printf '(!*.%s)\n' "${simulator_parts[@]}" | paste -sd'&')"
    run_project "${1%.*}" "$query" "$1" nice -n 19
}

# Runs a suite, and prints a line for each of its tests as results.sh describes.
run() {
    case $1 in
        Bench.upload) "${limited[@]}" tests/Backups/seaweed.py tests/Backups/run.sh bench ;;
        Bench.*) check_aloud "bench ${1#*.}" "${limited[@]}" artifacts/bin/Coterie.Bench/release/Coterie.Bench "${1#*.}"; finish ;;
        Soak.seeds.*) "${limited[@]}" tests/Soak/run.sh seeds ;;
        Soak.*) "${limited[@]}" tests/Soak/run.sh "${1#*.}" ;;
        Coterie.Simulator.Tests.*) run_simulator_part "$1" ;;
        Coterie.*) if runs_in_background "$1"; then run_in_halves "$1"; else run_project "$1" '*' "$1"; fi ;;
        *.*) "${limited[@]}" "${brief[@]}" "tests/${1%.*}/run.sh" "${1#*.}" ;;
        *) "${limited[@]}" "${brief[@]}" "tests/$1/run.sh" ;;
    esac
}

result='^\[(passed|failed|skipped)\] '

# Runs a suite into its log. One that ends badly without a failed test, or has no tests, counts as a failure itself.
run_logged() {
    local log="$results/$1.log" begun=$SECONDS TIMEFORMAT='%0U + %0S' cpu status
    cpu="$({ time { (run "$1") >"$log" 2>&1 </dev/null; }; } 2>&1)"
    status=$?
    if ! grep -qaE "$result" "$log" || { [[ $status -ne 0 ]] && ! grep -qa '^\[failed\] ' "$log"; }; then
        say "[failed] 0 $1 did not run to its end (exit status $status)" >>"$log"
    fi

    say "== $1, $((SECONDS - begun)) s, $((cpu)) s of CPU: $(counts "$log")"
    if grep -qa '^\[failed\] ' "$log" || [[ $1 =~ ^(Backups|Bench|Soak) ]]; then grep -vaE "$result" "$log"; fi
    [[ $tier != long ]] || remember "$1"
    return 0
}

counts() { awk '/^\[(passed|failed|skipped)\] / { n[$1]++ } END { printf "%d passed, %d failed, %d skipped\n", n["[passed]"], n["[failed]"], n["[skipped]"] }' "$@"; }

# A group of processes for each suite, so that an interrupted run leaves nothing behind.
set -m
declare -A running=()
end_all() {
    local group
    for group in "${!running[@]}"; do kill -TERM -- "-$group" 2>/dev/null; done
    wait
    exit 130
}
trap end_all INT TERM HUP

# Waits until at most so many suites run.
wait_for() {
    local ended
    while [[ ${#running[@]} -gt $1 ]]; do
        wait -n -p ended "${!running[@]}"
        unset "running[$ended]"
    done
}

# Starts suite $1 beside at most $2 others.
start() {
    wait_for "$2"
    run_logged "$1" &
    running[$!]="$1"
}

# One more suite than there are cores, since many wait more than they compute.
cores="$(nproc)"
for suite in "${wanted[@]}"; do
    runs_alone "$suite" || start "$suite" "$cores"
done

for suite in "${wanted[@]}"; do
    if runs_alone "$suite"; then start "$suite" 0; fi
done

wait_for 0

# The long tier's summary also covers the suites that ran earlier on these sources.
earlier=() not_run=()
if [[ $tier == long ]]; then
    for suite in $(suites); do
        if [[ " ${wanted[*]} " == *" $suite "* ]]; then continue; fi
        if has_run "$suite"; then earlier+=("$suite"); else not_run+=("$suite"); fi
    done
fi

# Prints the lines of the suites' logs that match $1, each after its suite's name if $2 is given.
logged() {
    local suite
    for suite in "${wanted[@]}" "${earlier[@]}"; do grep -aE "$1" "$results/$suite.log" | sed "s/^/${2:+$suite: }/"; done
}

all="$results/all"
logged "$result" >"$all"
if [[ -n "${COTERIE_ALLOWED_SKIPS:-}" ]]; then
    unexpected="$(grep -vFf <(grep -vE '^(#|$)' "$COTERIE_ALLOWED_SKIPS") "$all" | sed -nE 's/^\[skipped\] [0-9.]+ (.*) -- .*/\1/p')"
    [[ -z $unexpected ]] || sed "s|.*|[failed] 0 & was skipped, and is not in $COTERIE_ALLOWED_SKIPS|" <<<"$unexpected" >>"$all"
fi

say "== the slowest tests; all times and logs are in ${results#"$root/"}"
sort -k2,2nr "$all" | sed -nE '1,10s/^[^ ]+ ([^ ]+) /   \1 s  /p'
stale="$(logged '^stale seed: ')"
if [[ -n $stale ]]; then
    say "== planted mistakes that searched for a new seed; COTERIE_REWRITE=1 ./test.sh Simulator records it"
    say "$stale"
fi

if [[ $tier == long ]]; then
    say "== ${#wanted[@]} suites ran now, ${#earlier[@]} earlier on the same sources, and ${#not_run[@]} have not run on them"
    [[ ${#earlier[@]} -eq 0 ]] || say "from an earlier run: ${earlier[*]}"
    [[ ${#not_run[@]} -eq 0 ]] || say "not run yet: ${not_run[*]}"
    say "== aims, which fail nothing: $(logged '^aim met: ' | wc -l) met, $(logged '^aim missed: ' | wc -l) missed"
    logged '^(aim missed|bound broken|check failed): ' named
fi

sed -nE 's/^\[(skipped)\] [^ ]+ /\1: /p' "$all"
sed -nE 's/^\[(failed)\] [^ ]+ /\1: /p' "$all"
say "== $((SECONDS / 60)) min $((SECONDS % 60)) s"
counts "$all"
! grep -qa '^\[failed\] ' "$all"
