# shellcheck shell=bash
# The tests that need no cluster. Sourced by run.sh.

everything=(--set "dynamodb.enabled=true,console.enabled=true,prometheus.rules=true,prometheus.podMonitor=true")
own_secrets=(--set "auth.existingSecret=a,tls.existingSecret=b,dynamodb.existingSecret=c,prometheus.existingSecret=d")

render() { helm template db "${chart:?}" --kube-version 1.30.0 "$@"; }
only() { render "${own_secrets[@]}" --show-only "templates/$1.yaml" "${@:2}" 2>/dev/null; }
pod_template() { only statefulset "$@" | grep -A 1000 '^  template:'; }
alerts() { grep -o 'alert: .*'; }

# Prints whether these options change the pods' template.
restarts() {
    local before after
    before="$(pod_template)" && after="$(pod_template "$@")" || return
    if [[ "$before" == "$after" ]]; then say no; else say yes; fi
}

check "the chart passes the linter" helm lint --strict --kube-version 1.30.0 "$chart"
check "it passes with all options" helm lint --strict --kube-version 1.30.0 "$chart" "${everything[@]}"
check "it has the product's version" same 2 "$(grep -cxE "(version|appVersion): ${version:?}" "$chart/Chart.yaml")"
check "existing secrets replace all generated ones" omits '^kind: Secret' render "${everything[@]}" "${own_secrets[@]}"
check "a second rendering cannot replace generated secrets" same 5 "$(render "${everything[@]}" 2>&1 | grep -cx 'immutable: true')"
check "a rendering gives no permission to found a cluster" omits InitialNodes only configmap
check "newCluster gives it" prints InitialNodes only configmap --set newCluster=true
check "a rendering has the hook" prints 'hook: pre-rollback,pre-upgrade' only shrink-hook
check "the cluster's name has the namespace" prints '"ClusterName": "db-coterie.shop"' only configmap --namespace shop
check "scaling and the permission to found restart no pod" prints no restarts --set replicas=5,newCluster=true
check "a change of configuration restarts the pods" prints yes restarts --set config.Timeouts.Write=5s
check "without zones it needs no rights" omits 'ClusterRole|RackFile' render "${own_secrets[@]}" --set zones.asRacks=false
check "it has all alert rules" same "$(alerts <packaging/monitoring/coterie-alerts.yml)" "$(only prometheus "${everything[@]}" | alerts)"
for value in replicas=0 replicaCount=5 storage.size=big newCluster=maybe; do
    check "the schema refuses $value" refuses "${value%%[.=]*}" render --set "$value"
done
check "the chart's own keys cannot be configured" refuses 'config.InitialNodes cannot be set' render --set config.InitialNodes=a:7000
