# shellcheck shell=bash
# A release whose pods run several nodes, on a real cluster, beside a client that writes at QUORUM. Sourced by run.sh.
source tests/Chart/release.sh
source tests/Chart/client.sh

first_install() { install --set config.Timeouts.Write=20s,config.Timeouts.Read=20s && settled 3; }

# The heap limit stands for a small container, since not every test cluster enforces memory limits.
take_back() {
    upgrade --set nodesPerPod=2 --set-json 'extraEnv=[{"name":"DOTNET_GCHeapHardLimit","value":"0x10000000"}]' >/dev/null &&
        eventually prints 'a node needs at least' kube logs coterie-2 &&
        upgrade --set nodesPerPod=1 --set-json 'extraEnv=[]' >/dev/null && kube delete pod/coterie-2 && settled 3
}

add_nodes() { upgrade --set nodesPerPod=2 >/dev/null && settled 3 6 && refuses 'cannot be lowered' upgrade --set nodesPerPod=1; }
restart() { kube rollout restart statefulset/coterie && settled 3 6; }
scale() { upgrade --set "replicas=$1" >/dev/null && settled "$1" $((2 * $1)); }

kubectl create namespace "$namespace" || exit
trap clean_up EXIT
step "three pods run one node each" first_install
step "a client connects" start_client
step "a value with which no pod can start is taken back" failing_nothing take_back
step "each pod gains a node: no request fails" failing_nothing add_nodes
step "a rolling restart: no request fails" failing_nothing restart
step "3 to 4 pods: no request fails" failing_nothing scale 4
step "4 to 3 pods: no request fails" failing_nothing scale 3
