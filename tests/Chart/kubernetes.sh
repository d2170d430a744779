# shellcheck shell=bash
# The life of one release on a real cluster, beside a client that writes at QUORUM. Sourced by run.sh.
source tests/Chart/release.sh
source tests/Chart/client.sh

options=(--set "dynamodb.enabled=true,console.enabled=true,config.Timeouts.Write=20s,config.Timeouts.Read=20s,minReadySeconds=0")

secrets() { field '{.items[*].data}' secret coterie-{auth,authority,dynamodb,tls} | cksum; }

first_install() {
    kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted &&
        install --wait && release test && settled 3 && prints InitialNodes config &&
        refuses TLS coterie 0 cql -e 'SELECT key FROM system.local'
}

racks_are_zones() {
    local pod zone
    for pod in 0 1 2; do
        zone="$(field '{.metadata.labels.topology\.kubernetes\.io/zone}' node "$(field '{.spec.nodeName}' "pod/coterie-$pod")")" &&
            prints "${zone:-rack1}" coterie "$pod" cql "${login[@]}" -e 'SELECT rack FROM system.local' || return
    done
}

roll_back() { release rollback 1 && settled 3; }

reconfigure() {
    upgrade "${options[@]}" >/dev/null && settled 3 &&
        prints AWS_SECRET_ACCESS_KEY coterie 0 access-key create root --data /var/lib/coterie/data
}

# The first rollback would return to the revision with the wrong key. Helm leaves it pending, and the second ends that.
mistype() {
    local good
    good="$(release status | sed -n 's/^REVISION: //p')"
    refuses 'did you mean Timeouts:Write' upgrade --set config.Timeouts.Wirte=5s && omits Wirte config &&
        refuses "Tls:Authorities.*cannot be used" upgrade --set tls.existingSecret=absent &&
        refuses 'did you mean Timeouts:Write' release rollback && release rollback "$good"
}

# The steps of the guide. A mistyped key is among the reused values, so adding the right one does not help.
cure_crash_loop() {
    upgrade --no-hooks --set config.Timeouts.Wirte=5s >/dev/null && eventually prints 'not a known key' kube logs coterie-2 &&
        refuses 'not a known key' upgrade --set config.Timeouts.Write=20s &&
        upgrade --set config.Timeouts.Wirte=null >/dev/null && delete_unready && settled 3
}

renew() {
    local pod
    upgrade --set tls.generation=2 >/dev/null || return
    for pod in 0 1 2; do eventually prints 'Now using new certificates' kube logs "coterie-$pod" || return; done
    release test
}

scale_too_far() {
    refuses "Keyspace 'shop' keeps 3 replicas" upgrade --set replicas=2 && omits leaving coterie 0 status && settled 5
}

scale_by_mistake() {
    kube scale statefulset/coterie --replicas 2 &&
        eventually prints 'fewer than a majority' refuses . coterie 0 status --ready &&
        prints 'coterie-4.*no answer.*down' coterie 0 status &&
        refuses 'Start or remove coterie-4' upgrade --set replicas=3 &&
        refuses 'timed out' kube wait pod/coterie-0 --for condition=Ready=false --timeout 15s &&
        prints '^true true$' field '{..conditions.ready}' endpointslices --selector kubernetes.io/service-name=coterie &&
        kube scale statefulset/coterie --replicas 5 && settled 5
}

lose_volume() {
    local before
    before="$(field '{.metadata.uid}' "pvc/data-coterie-$1")" &&
        kube delete "pvc/data-coterie-$1" --wait=false && kube delete "pod/coterie-$1" &&
        eventually omits "$before" field '{.metadata.uid}' "pvc/data-coterie-$1"
}

# After all three, every row that the client finds has been refilled.
lose_volumes() {
    local pod
    for pod in 0 1 2; do lose_volume "$pod" && settled 3 || return; done
}

# A node refills from all other replicas, so it cannot finish while one of them is down.
refill_slowly() {
    kube scale statefulset/coterie --replicas 4 && kube wait pod/coterie-4 --for delete --timeout "${patience}s" && lose_volume 0 &&
        eventually prints 'coterie-0.*incomplete' coterie 1 status &&
        refuses 'pre-upgrade hooks failed' upgrade --set podAnnotations.restart=now --timeout 20s &&
        eventually prints 'Waiting until coterie-0' kube logs job/coterie-shrink &&
        prints '^true false 0$' field '{range .status.containerStatuses[0]}{.started} {.ready} {.restartCount}{end}' pod/coterie-0 &&
        kube scale statefulset/coterie --replicas 5 && settled 5
}

delete_pods() { kube delete pods "${nodes[@]}" && settled 5; }

# Runs the hook $1 as a tool that uses `helm template` would, with replicas=$2, and prints the exit code of its first pod.
rendered_hook() {
    local pods=(pods --selector "job-name=coterie-$1") code='{.items[*].status.containerStatuses[0].state.terminated.exitCode}'
    kube delete --ignore-not-found --cascade=foreground "job/coterie-$1" >/dev/null &&
        release template "$chart" "${own_image[@]}" --set "replicas=$2" --show-only "templates/$1-hook.yaml" 2>/dev/null |
        kube create --filename - >/dev/null &&
        eventually prints '[0-9]' field "$code" "${pods[@]}" && field "$code" "${pods[@]}" &&
        kube delete --cascade=foreground "job/coterie-$1" >/dev/null
}

sync_while_down() {
    kube scale statefulset/coterie --replicas 0 && eventually omits '^pod/' kube get pods "${nodes[@]}" --output name &&
        prints '^0$' rendered_hook check 5 && prints '^0$' rendered_hook shrink 5 && prints '^6[49]' rendered_hook shrink 4 &&
        kube scale statefulset/coterie --replicas 5 && settled 5
}

reinstall() {
    local before
    before="$(secrets)" && uninstall && refuses 'a cluster of 5 nodes' install &&
        install "${options[@]}" --set replicas=5,tls.generation=2 && settled 5 &&
        omits InitialNodes config && same "$before" "$(secrets)" && release test
}

delete_data() {
    kube delete pod/client && uninstall && kube delete pvc --all && refuses 'its volume claims are gone' install &&
        kube delete configmap/coterie secret/coterie-{auth,authority} &&
        kube create secret generic own --from-literal 'password=my own'
}

alone=(--set "replicas=1,auth.existingSecret=own,tls.existingSecret=coterie-tls")

# No host fits the first install's pods, so its claims stay unbound. The second has a wrong value, for the next step.
retry_install() {
    refuses 'deadline exceeded|timed out' install "${alone[@]}" --set replicas=3,nodeSelector.absent=label --wait --timeout 10s &&
        uninstall && install "${alone[@]}" --set config.Timeouts.Write=soon && prints InitialNodes config
}

repair_install() {
    eventually prints Timeouts:Write kube logs coterie-0 &&
        upgrade --set config.Timeouts.Write=20s && delete_unready && settled 1 && release test
}

# The configuration still has the permission to found. The claim is first bound, then deleted, then replaced by an unbound
# one. The unbound claims of the first install are there throughout.
install_after_data() {
    local claim='{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "data-coterie-0"},
        "spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": "absent", "resources": {"requests": {"storage": "1Gi"}}}}'
    prints InitialNodes config && uninstall && omits InitialNodes install "${alone[@]}" --dry-run=server &&
        kube delete pvc/data-coterie-0 && omits InitialNodes install "${alone[@]}" --dry-run=server &&
        kube create --filename - <<<"$claim" &&
        omits InitialNodes install "${alone[@]}" --dry-run=server
}

kubectl create namespace "$namespace" || exit
trap clean_up EXIT
step "an install without values gives three nodes with TLS and a password" first_install
step "each node's rack is its host's zone" racks_are_zones
step "a client connects" start_client
step "3 to 5 replicas: no request fails, and no pod restarts" restarting_nothing scale 5
step "a rollback to the first install hands the data over" restarting_nothing roll_back
step "a change of configuration: no request fails" failing_nothing reconfigure
step "a mistyped key or secret is refused, and no pod restarts" restarting_nothing mistype
step "without the hooks, a mistyped key fails one pod, and the guide's steps mend it" failing_nothing cure_crash_loop
step "a renewed certificate: no request fails, and no pod restarts" restarting_nothing renew
step "a rolling restart without minReadySeconds: no request fails" failing_nothing restart
step "each pod in turn loses its volume, and refills" failing_nothing lose_volumes
step "3 to 5 replicas, on old volumes" restarting_nothing scale 5
step "5 to 3 replicas" restarting_nothing scale 3
step "3 to 5 replicas again" restarting_nothing scale 5
step "scaling below the replication factor is refused before any node leaves" restarting_nothing scale_too_far
step "kubectl scale by mistake: the service keeps its pods, and nothing is lost" losing_nothing scale_by_mistake
step "a refilling node is healthy and not ready, and holds up an upgrade" losing_nothing refill_slowly
step "all pods are deleted: nothing is lost" losing_nothing delete_pods
step "while no node answers, rendered hooks pass unless replicas falls" losing_nothing sync_while_down
step "uninstall and install: the data and the secrets are the same" losing_nothing reinstall
step "an install is refused after its claims were deleted" delete_data
step "an install may found a cluster after one whose claims were never bound" retry_install
step "an upgrade repairs a failed first install, with existing secrets" repair_install
step "an install may not found one if a claim was ever bound" install_after_data
