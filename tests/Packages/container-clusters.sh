#!/usr/bin/env bash
# Runs the clusters of docs/guide/containers.md. Called by container.sh, which has set up podman and loaded the image. $1: the repository.
# shellcheck disable=SC2317 # The functions are called through check.
set -uo pipefail
cd "$1" || exit 1
# shellcheck source=/dev/null
source tests/Packages/checks.sh

follow() { bash -e -c "$(code docs/guide/containers.md bash "$1")"; }
http() { curl --silent --show-error --fail --noproxy '*' --max-time 60 "$@"; }
shell() { podman run --rm --network host localhost/coterie cql --consistency ALL "$@"; }
driver() { /usr/bin/python3 tests/Packages/published.py "$1"; }
writes() {
    shell -e "CREATE KEYSPACE IF NOT EXISTS k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3};
        CREATE TABLE IF NOT EXISTS k.t (id int PRIMARY KEY); INSERT INTO k.t (id) VALUES (42)"
}
lists_tables() {
    prints TableNames http --header 'X-Amz-Target: DynamoDB_20120810.ListTables' --header 'Content-Type: application/x-amz-json-1.0' \
        --data '{}' "http://127.0.0.1:$1"
}
address_of() { podman inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$1"; }
ends_disk_fault() {
    nsenter --net --target "$(podman inspect --format '{{.State.Pid}}' dev)" \
        curl --silent --show-error --fail --noproxy '*' --json '{"seconds": 0}' http://127.0.0.1:9180/lab/disk
}
dev_stops() {
    local volume node
    volume="$(podman volume inspect --format '{{.Mountpoint}}' coterie-dev)"
    podman stop --time 60 dev && prints '^0$' podman inspect --format '{{.State.ExitCode}}' dev && podman rm dev || return
    for node in 1 2 3; do prints ' Stopped$' tail -n 1 "$volume/dev/node$node/coterie.log" || return; done
}

check "dev starts in a container" follow 2
check "its console is published" within 120 http http://127.0.0.1:9080/
check "dev is healthy" within 60 podman healthcheck run dev
check "the shell writes from the host" within 60 writes
check "a stock driver uses all its nodes" within 60 prints '^9042 9043 9044$' driver 9042
check "DynamoDB's API is published" lists_tables 8000
check "its admin address stays inside" refuses 'Failed to connect' http "http://$(address_of dev):9180/healthz"
check "its nodes take the lab's faults" ends_disk_fault
check "dev stops all nodes in order" dev_stops

[[ "${COTERIE_TIER:-}" == long ]] || finish

check "dev starts on other ports" follow 3
check "the console answers there" within 120 http --header 'Origin: http://localhost:19080' http://localhost:19080/
check "it refuses another host name" refuses 403 http --header 'Host: shop.example:19080' http://127.0.0.1:19080/
check "the driver finds all nodes there, and the volume's data" within 60 prints '^19042 19043 19044$' driver 19042
check "DynamoDB's API answers there" lists_tables 18000
check "dev stops in order again" dev_stops

compose() { podman-compose --file packaging/compose.yaml --project-name coterie "$@"; }
all_ready() { within 180 prints '3 of 3 nodes ready' podman exec coterie_node1_1 coterie status; }
loses_volume() { compose down && podman volume rm coterie_node1 && follow 4; }

check "Compose starts three nodes" follow 4
check "they form one cluster" all_ready
check "it takes a write at all nodes" within 60 writes
check "it serves DynamoDB's API" lists_tables 8000
check "all containers are replaced, and one volume" loses_volume
check "the same three members are ready" all_ready
check "the data is there" within 60 prints 42 shell -e "SELECT * FROM k.t"
check "Compose stops them" compose down
finish
