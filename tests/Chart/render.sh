# shellcheck shell=bash
# The tests that need no cluster. Sourced by run.sh.

everything=(--set "dynamodb.enabled=true,console.enabled=true,prometheus.rules=true,prometheus.podMonitor=true")
everything+=(--set "backup.to=s3://bucket/a,backup.every=1h,backup.keep=7,backup.keepDaily=0,backup.rate=8MiB,backup.region=north"
    --set "backup.endpoint=https://s3.example,backup.existingSecret=keys,backup.authoritySecret=private,serviceAccount.annotations.role=r")
own_secrets=(--set "auth.existingSecret=a,tls.existingSecret=b,dynamodb.existingSecret=c,prometheus.existingSecret=d")

render() { helm template db "${chart:?}" --kube-version 1.30.0 "$@"; }
only() { render "${own_secrets[@]}" --show-only "templates/$1.yaml" "${@:2}" 2>/dev/null; }
pod_template() { only statefulset "$@" | grep -A 1000 '^  template:'; }
compact() { only "$@" | tr -d ' \n"'; }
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
check "there is no schedule without an address" omits Backup only configmap
check "the backup's values become keys" prints \
    'Backup:.Every:1h,Keep:7,KeepDaily:0,To:s3://bucket/a.*/s3-ca.crt,Endpoint:https://s3.example,Region:north,UploadBytesPerSecond:8MiB' \
    compact configmap "${everything[@]}"
check "the pods get the bucket's keys and authority" prints \
    'keys,key:AWS_ACCESS_KEY_ID.*keys,key:AWS_SECRET_ACCESS_KEY.*private.*path:s3-ca.crt' compact statefulset "${everything[@]}"
check "the account takes a role" prints 'annotations:role:r' compact account "${everything[@]}"
check "a new role restarts the pods" prints yes restarts --set serviceAccount.annotations.role=r
check "an existing account runs the pods, runs the check, may read zones, and is not created" same 3 \
    "$(render "${own_secrets[@]}" --set serviceAccount.existingName=mine 2>&1 | grep -cE '[nN]ame: mine|^kind: ServiceAccount')"
for value in replicas=0 replicaCount=5 storage.size=big newCluster=maybe backup.every=5m backup.to=s3://id:secret@bucket; do
    check "the schema refuses $value" refuses "${value%%[.=]*}" render --set "$value"
done
joining=(--set "join={a:7000,b:7000},clusterName=shop")
check "a second data centre lists the first one's nodes before its own" prints 'Join:.a:7000,b:7000,db-coterie-0' \
    compact configmap "${joining[@]}"
check "it cannot found a cluster" refuses 'cannot be combined' render "${own_secrets[@]}" "${joining[@]}" --set newCluster=true
for value in clusterName auth.existingSecret tls.existingSecret dynamodb.existingSecret; do
    check "it needs the cluster's $value" refuses "join needs.*$value" \
        render "${own_secrets[@]}" "${joining[@]}" --set "dynamodb.enabled=true,$value="
done
check "an authority that cannot be read is not generated" refuses 'no secret shared' render --set tls.authoritySecret=shared
check "a data centre can back up by itself" prints Scope:datacenter compact configmap "${everything[@]}" --set backup.scope=datacenter
check "replicas must fill the zones evenly" refuses 'a multiple of zones.count, 3' render --set zones.count=3,replicas=5
check "whole sets of zones are accepted" prints 'replicas: 6' only statefulset --set zones.count=3,replicas=6
check "the chart's own keys cannot be configured" refuses 'config.InitialNodes cannot be set' render --set config.InitialNodes=a:7000
several=(--set nodesPerPod=3)
check "one node in a pod needs no key and no further port" omits 'Nodes"|machine=true|cql-2' render "${own_secrets[@]}"
check "several nodes in a pod become a key" prints ',Nodes:3,' compact configmap "${several[@]}"
check "only the first node of each pod is listed" omits ':7001' only configmap "${several[@]}"
check "more nodes restart the pods" prints yes restarts "${several[@]}"
check "the pod has each node's ports, and is ready when all nodes are" prints \
    'cql-3,containerPort:9044.*peer-3,containerPort:7002.*admin-3,containerPort:9182.*majority=false&address=local&machine=true' \
    compact statefulset "${several[@]}"
check "no probe restarts all nodes of a pod because of the first" omits 'livenessProbe|startupProbe' only statefulset "${several[@]}"
check "the services have each node's ports" prints 'peer-3,port:7002.*cql-3,port:9044.*dynamodb-3,port:8002' \
    compact services "${everything[@]}" "${several[@]}"
check "each node is scraped as an instance of its own" prints 'port:admin-2.*/node2.*port:admin-3.*/node3' \
    compact prometheus "${everything[@]}" "${several[@]}"
check "the hook counts pods" prints 'shrink---to=5-' compact shrink-hook --set replicas=5 "${several[@]}"
for value in nodesPerPod=0 nodesPerPod=33; do
    check "the schema refuses $value" refuses nodesPerPod render --set "$value"
done
check "the number of nodes is not configured as a key" refuses 'the value nodesPerPod decides it' render --set config.Nodes=2
check "the configuration is checked before any node leaves" prints 'pre-rollback,pre-upgrade.*hook-weight:-1.*check-config' \
    compact check-hook
check "the check gets the new configuration" prints 'coterie/config:.*Wirte' compact check-hook --set config.Timeouts.Wirte=5s
check "it gets the memory limit of several nodes" prints 'limits:memory:2Gi' compact check-hook "${several[@]}"
check "a first rendering has no upgrade hooks" omits pre-upgrade render "${own_secrets[@]}" --set newCluster=true
check "the shrink hook learns the number of replicas so far" prints 'COTERIE_SHRINK_FROM.*key:replicas' compact shrink-hook
for template in check-hook shrink-hook test; do
    check "$template takes its resources from a value" prints 'cpu:2[^0-9]' compact "$template" --set hooks.resources.requests.cpu=2
done
check "no address is limited to IPv4" omits '0\.0\.0\.0' render "${everything[@]}" "${own_secrets[@]}"
check "an image of 0.11 keeps to IPv4" omits '\[::\]' render "${everything[@]}" "${own_secrets[@]}" --set image.tag=0.11.0
check "a pod is not ready at its predecessor's address" prints 'readyz.*address=local' only statefulset
check "values of an earlier chart give the hooks small resources" prints 'cpu:250m' compact shrink-hook --set hooks=null
check "the nodes' names have an address of each family" prints PreferDualStack only services
check "OpenShift can choose the user of every pod" omits 'runAsUser|runAsGroup|fsGroup:' render "${own_secrets[@]}" --set openShift=true
check "a check with a CSI volume runs under the nodes' account" prints 'serviceAccountName: db-coterie' \
    only check-hook --set 'extraVolumes[0].name=vault,extraVolumes[0].csi.driver=secrets'
check "any other does not wait for an account that a first sync creates" omits serviceAccountName only check-hook

# Prints whether the chart finds a root among these certificates.
has_root() {
    mkdir -p probe/templates && cp "${root:?}/$chart/templates/_secrets.tpl" probe/templates/ && cat "$@" >chain.pem &&
        say $'apiVersion: v2\nname: probe\nversion: 1.0.0' >probe/Chart.yaml &&
        say 'found: {{ include "coterie.hasRoot" .Values.pem | default "false" }}' >probe/templates/probe.yaml &&
        helm template probe --set-file pem=chain.pem | sed -n 's/^found: //p'
}

# The arguments are the kind of key, for openssl.
tells_roots_from_intermediates() (
    folder="$(mktemp -d)" && trap 'rm -r "$folder"' EXIT && cd "$folder" || exit
    issue() { openssl req -x509 -nodes -days 9999 -newkey "${@:2}" -keyout "$1.key" -out "$1.pem" -subj "/O=Shop/CN=$1" 2>/dev/null; }
    issue root "$@" && issue team "$@" -CA root.pem -CAkey root.key &&
        same 'true false true' "$(has_root root.pem) $(has_root team.pem) $(has_root team.pem root.pem)"
)

check "a root is told from an intermediate authority, with RSA" tells_roots_from_intermediates rsa:2048
check "and with elliptic curves" tells_roots_from_intermediates ec -pkeyopt ec_paramgen_curve:P-256
check "values that clear the user still work" omits 'runAsUser|runAsGroup|fsGroup:' \
    render "${own_secrets[@]}" --set podSecurityContext.runAsUser=null,podSecurityContext.runAsGroup=null,podSecurityContext.fsGroup=null
