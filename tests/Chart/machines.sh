# shellcheck shell=bash
# A release whose pods run several nodes, on a real cluster, beside a client that writes at QUORUM. Sourced by run.sh.
# Its certificate is as from cert-manager, and its user as on OpenShift: one that the image does not know, in the group 0.
source tests/Chart/release.sh
source tests/Chart/client.sh
source tests/Chart/certificates.sh

first_install() {
    issue coterie-tls serverAuth,clientAuth &&
        install --set config.Timeouts.Write=20s,config.Timeouts.Read=20s,minReadySeconds=0,tls.existingSecret=coterie-tls \
            --set podSecurityContext.runAsUser=1000680000,podSecurityContext.runAsGroup=0,podSecurityContext.fsGroup=1000680000 &&
        settled 3
}

too_many=(--set "nodesPerPod=4,resources.requests.memory=1Gi,resources.limits.memory=1Gi")
refuse_too_many() { refuses 'a node needs at least' upgrade "${too_many[@]}"; }

take_back() {
    upgrade "${too_many[@]}" --no-hooks >/dev/null && eventually prints 'a node needs at least' kube logs coterie-2 &&
        upgrade --set nodesPerPod=1,resources.limits.memory=2Gi >/dev/null && delete_unready && settled 3
}

add_nodes() {
    nodes_per_pod=2
    upgrade --set nodesPerPod=2 >/dev/null && settled 3 && refuses 'cannot be lowered' upgrade --set nodesPerPod=1
}

refuse_certificate() {
    issue server-only serverAuth && refuses 'it is for servers only' upgrade --set tls.existingSecret=server-only
}

# Connects to the node $2 of the pod $1, because a node looks for new files only then.
uses_new_certificate() {
    coterie "$1" cql "${login[@]}" --contact "127.0.0.1:$((9041 + $2))" -e 'SELECT key FROM system.local' &&
        prints "^node$2: .*Now using new certificates" kube logs "coterie-$1"
}

renew() {
    local pod node
    issue coterie-tls serverAuth,clientAuth || return
    for pod in 0 1 2; do
        for node in 1 2; do eventually uses_new_certificate "$pod" "$node" || return; done
    done
    release test
}

kubectl create namespace "$namespace" || exit
trap clean_up EXIT
step "three pods run one node each" first_install
step "a client connects" start_client
step "more nodes than fit the memory limit are refused, and no pod restarts" restarting_nothing refuse_too_many
step "without the hooks, that value fails one pod, and is taken back" failing_nothing take_back
step "each pod gains a node: no request fails" failing_nothing add_nodes
step "a certificate that other nodes would refuse is refused, and no pod restarts" restarting_nothing refuse_certificate
step "an existing secret is renewed in place: no request fails, and no pod restarts" restarting_nothing renew
step "a rolling restart without minReadySeconds: no request fails" failing_nothing restart
step "3 to 4 pods: no request fails" failing_nothing scale 4
step "4 to 3 pods: no request fails" failing_nothing scale 3
