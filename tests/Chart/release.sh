# shellcheck shell=bash
# shellcheck disable=SC2034 # The scripts that source this file use its variables.
# Commands for the release in $namespace, on a real cluster.

namespace="coterie-test-$RANDOM$RANDOM"
image="${COTERIE_IMAGE:-localhost/coterie:${version:?}}"
own_image=(--set-string "image.repository=${image%:*},image.tag=${image##*:}")
nodes=(--selector app.kubernetes.io/component=node)
login=(--authority /secrets/ca.crt --user root --password-file /secrets/password)
patience=300
nodes_per_pod=1

kube() { kubectl --namespace "$namespace" "$@"; }
release() { helm --namespace "$namespace" "$1" coterie "${@:2}"; }
install() { release install "${chart:?}" "${own_image[@]}" "$@"; }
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

# Waits until there are $1 pods, all their nodes are ready members, and no ranges move.
settled() {
    local members=$(($1 * nodes_per_pod))
    kube rollout status statefulset/coterie --timeout "$((2 * patience))s" >/dev/null &&
        eventually prints "^$1 $1\$" field '{.status.replicas} {.status.availableReplicas}' statefulset/coterie &&
        eventually prints "$members of $members nodes ready" coterie 0 status &&
        eventually omits 'joining|leaving' coterie 0 status
}

scale() { upgrade --set "replicas=$1" >/dev/null && settled "$1" && omits InitialNodes config; }
restart() { kube rollout restart statefulset/coterie && settled 3; }

# Kubernetes does not replace a pod that has never been ready, even after its template has been corrected.
delete_unready() {
    field '{range .items[*]}{.metadata.name} {.status.containerStatuses[0].ready}{"\n"}{end}' pods "${nodes[@]}" |
        awk '$2 != "true" { print $1 }' | xargs --no-run-if-empty kubectl --namespace "$namespace" delete pod --ignore-not-found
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
