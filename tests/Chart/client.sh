# shellcheck shell=bash
# A client pod that writes at QUORUM and reads its writes back, and checks on its log. Needs release.sh.
source packaging/build.sh

rounds() { kube logs client | grep -c '^acknowledged'; }
has_rounds() { (($(rounds) >= $1)); }
failures() { kube logs client | grep -c '^request'; }

# Runs a command. Then the client must find every write that was ever acknowledged.
losing_nothing() {
    "$@" && eventually has_rounds $(($(rounds) + 2)) && kube logs client | grep '^acknowledged' | tail -n 1 | grep 'missing 0$'
}

failing_nothing() {
    local before
    before="$(failures)"
    losing_nothing "$@" && same "$before" "$(failures)"
}

containers() { field '{.items[*].status.containerStatuses[*].containerID}' pod coterie-{0,1,2}; }

restarting_nothing() {
    local before
    before="$(containers)" && failing_nothing "$@" && same "$before" "$(containers)"
}

start_client() {
    (lock_build && build build tests/Chart/Client) &&
        kube create configmap client --from-file artifacts/bin/Coterie.Chart.Client/release/coterie.dll &&
        sed "s|@IMAGE@|${image:?}|" tests/Chart/client.yaml | kube create --filename - &&
        eventually has_rounds 1
}
