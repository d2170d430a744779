# shellcheck shell=bash
# shellcheck disable=SC2034 # The scripts that source this file use its variables.
# Commands for the release in $namespace, on a real cluster.

namespace="coterie-test-$RANDOM$RANDOM"
image="${COTERIE_IMAGE:-localhost/coterie:${version:?}}"
nodes=(--selector app.kubernetes.io/component=node)
login=(--authority /secrets/ca.crt --user root --password-file /secrets/password)
patience=300

kube() { kubectl --namespace "$namespace" "$@"; }
release() { helm --namespace "$namespace" "$1" coterie "${@:2}"; }
install() { release install "${chart:?}" --set-string "image.repository=${image%:*},image.tag=${image##*:}" "$@"; }
upgrade() { release upgrade "$chart" --reset-then-reuse-values "$@"; }
uninstall() { release uninstall && eventually omits '^pod/' kube get pods "${nodes[@]}" --output name; }
field() { kube get "${@:2}" --output "jsonpath=$1"; }
coterie() { kube exec "coterie-$1" -- coterie "${@:2}"; }
config() { field '{.data}' configmap/coterie; }

eventually() {
    local end=$((SECONDS + patience))
    until "$@" >/dev/null 2>&1; do
        ((SECONDS < end)) || { "$@"; return; }
        sleep 2
    done
}

# Waits until there are $1 pods and as many members, or $2, all ready, and no ranges move.
settled() {
    kube rollout status statefulset/coterie --timeout "$((2 * patience))s" >/dev/null &&
        eventually prints "^$1 $1\$" field '{.status.replicas} {.status.availableReplicas}' statefulset/coterie &&
        eventually prints "${2:-$1} of ${2:-$1} nodes ready" coterie 0 status &&
        eventually omits 'joining|leaving' coterie 0 status
}

# Each step builds on those before it, so the first failure ends the run.
step() {
    check_aloud "$@"
    [[ ${failed:?} -ne 0 ]] || return 0
    kube get pods --output wide
    kube logs --selector app.kubernetes.io/name=coterie --all-containers --prefix --tail 60
    kube logs client --timestamps 2>/dev/null | grep -v ' acknowledged ' | tail -n 20
    finish
}

clean_up() {
    release uninstall --ignore-not-found >/dev/null
    kubectl delete namespace "$namespace"
}
