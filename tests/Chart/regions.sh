# shellcheck shell=bash
# Two releases, in two namespaces, as the data centres east and west of one cluster. Sourced by run.sh.
source tests/Chart/release.sh

prefix="$namespace"
busybox="${COTERIE_BUSYBOX_IMAGE:-busybox}"
small=(--set "resources.requests.cpu=50m,resources.requests.memory=512Mi,minReadySeconds=0,dynamodb.enabled=true")

# Runs a command for the release of the region $1.
at() { namespace="$prefix-$1" "${@:2}"; }
contact() { say "coterie-0.coterie-nodes.$prefix-$1.svc.cluster.local:7000"; }
cql() { coterie 0 cql "${login[@]}" --consistency "$1" -e "$2"; }
all_ready() { eventually prints "$1 of $1 nodes ready" coterie 0 status && eventually omits 'joining|leaving' coterie 0 status; }

# The same steps as in the guide.
copy_secrets() {
    local name
    for name in auth authority dynamodb; do
        kubectl --namespace "$prefix-east" get secret "coterie-$name" --output go-template \
            --template "{\"apiVersion\": \"v1\", \"kind\": \"Secret\", \"metadata\": {\"name\": \"shared-$name\"}, \"data\": {
                {{- \$comma := \"\" }}{{ range \$key, \$value := .data }}{{ \$comma }}\"{{ \$key }}\": \"{{ \$value }}\"
                {{- \$comma = \",\" }}{{ end }}}}" | at west kube create --filename - || return
    done
}

found_east() {
    at east install "${small[@]}" --set clusterName=shop,datacenter=east && at east settled 3 &&
        at east eventually cql QUORUM "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'east': 3}" &&
        at east cql QUORUM "CREATE TABLE shop.orders (id text PRIMARY KEY); INSERT INTO shop.orders (id) VALUES ('before')"
}

join_west() {
    copy_secrets &&
        at west install "${small[@]}" --set "clusterName=shop,datacenter=west,join={$(contact east)}" \
            --set auth.existingSecret=shared-auth,tls.authoritySecret=shared-authority,dynamodb.existingSecret=shared-dynamodb &&
        at west all_ready 6 && at west omits InitialNodes config && at west release test
}

point_east_at_west() { at east upgrade --set "join={$(contact west)}" && at east omits InitialNodes config && at east all_ready 6; }

replicate() {
    at east cql QUORUM "ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'east': 3, 'west': 3}" &&
        at west eventually prints before cql LOCAL_QUORUM 'SELECT * FROM shop.orders' && at west all_ready 6
}

# Adds or deletes, by $1, a route in each pod of east that drops the packets for west.
route() {
    local addresses pod
    addresses="$(at west field '{.items[*].status.podIP}' pods "${nodes[@]}")" || return
    for pod in 0 1 2; do
        at east kube debug "coterie-$pod" --image "$busybox" --image-pull-policy IfNotPresent --profile netadmin \
            --custom <(say '{"securityContext": {"runAsUser": 0, "runAsNonRoot": false}}') -- \
            sh -c "for address in $addresses; do ip route $1 blackhole \$address; done" || return
    done
}

cut_apart() {
    local region
    route add || return
    for region in east west; do
        at "$region" eventually refuses Unavailable cql EACH_QUORUM "INSERT INTO shop.orders (id) VALUES ('unknown')" &&
            at "$region" cql LOCAL_QUORUM "INSERT INTO shop.orders (id) VALUES ('only $region')" &&
            at "$region" prints '^true true true$' field '{.items[*].status.containerStatuses[0].ready}' pods "${nodes[@]}" || return
    done
    at east omits 'only west' cql LOCAL_QUORUM 'SELECT * FROM shop.orders'
}

heal() {
    route del && at east all_ready 6 &&
        at east eventually prints 'only west' cql LOCAL_ONE 'SELECT * FROM shop.orders' &&
        at west eventually prints 'only east' cql LOCAL_ONE 'SELECT * FROM shop.orders'
}

shrink_west() {
    at east cql QUORUM "ALTER KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'east': 3, 'west': 2}" &&
        at west all_ready 6 && at west upgrade --set replicas=2 && at west all_ready 5 &&
        at east prints 'coterie-2.*east' coterie 0 status
}

kubectl create namespace "$prefix-east" && kubectl create namespace "$prefix-west" || exit
trap 'at east clean_up; at west clean_up' EXIT
at east step "the first release founds the cluster" found_east
at west step "the second joins it as another data centre" join_west
at east step "an upgrade ends the first one's permission to found a cluster" point_east_at_west
at west step "a keyspace gets copies in both" replicate
at east step "while they are cut apart, each stays ready and takes local writes" cut_apart
at east step "after the cut, each gets the other's writes" heal
at west step "scaling one release down removes only its own node" shrink_west
