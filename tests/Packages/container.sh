#!/usr/bin/env bash
# Follows docs/guide/containers.md word for word, with podman; then the same data is served with TLS and passwords.
# Run by run.sh where nobody else sees it. $1: the repository; $2: an empty folder in memory.
set -uo pipefail
root="$1" work="$2"
source "$root/tests/Packages/checks.sh"

# A machine that has no image yet. Nothing limits these containers, and crun does not start any beside both kinds of cgroups.
export CONTAINERS_CONF="$work/containers.conf" CONTAINERS_STORAGE_CONF="$work/storage.conf"
printf '[containers]\ncgroups = "disabled"\n[engine]\ncgroup_manager = "cgroupfs"\nevents_logger = "file"\n' >"$CONTAINERS_CONF"
printf '[storage]\ndriver = "overlay"\ngraphroot = "%s/images"\nrunroot = "%s/run"\n' "$work" "$work" >"$CONTAINERS_STORAGE_CONF"
if mountpoint --quiet /sys/fs/cgroup/unified; then umount /sys/fs/cgroup/unified; fi
ip address add 10.0.0.1/32 dev lo

block() { code "$root/docs/guide/containers.md" bash "$1"; }
cql() { podman exec "$1" coterie cql "${@:2}"; }
stops() {
    podman stop "$1" && [[ "$(podman inspect --format '{{.State.ExitCode}}' "$1")" == 0 ]] && podman logs "$1" 2>&1 | tail -n 1 | grep ' Stopped$'
}
runs_as() { [[ "$(ps -o uid= -p "$(podman inspect --format '{{.State.Pid}}' "$1")" | tr -d ' ')" == "$2" ]]; }
has_roots() { (("$(podman cp coterie:/etc/ssl/certs/ca-certificates.crt - | grep -ac 'BEGIN CERTIFICATE')" > 100)); }
lacks_sdk() { prints coterie.dll cat "/proc/$1/maps" >/dev/null && ! grep AWSSDK "/proc/$1/maps"; }
coterie() { podman run --rm --interactive --network host --user 0 --volume "$work/server:/server" --workdir /server localhost/coterie "$@"; }
is_set_up() {
    mkdir "$work/server"
    coterie cert authority && coterie cert node 10.0.0.1 || return
    printf 'root\na secret\n' >"$work/server/first-role"
    cat >"$work/server/coterie.json" <<END
{
  "ClusterName": "coterie",
  "DataDirectory": "/var/lib/coterie",
  "Cql": { "Address": "[::]:9042", "Tls": "Required" },
  "Peer": { "Address": "0.0.0.0:7000", "Advertise": "10.0.0.1:7000", "Tls": "Required" },
  "Admin": { "Address": "0.0.0.0:9180" },
  "Console": { "Address": "[::]:9080" },
  "Authentication": { "Enabled": true, "FirstRoleFile": "/etc/coterie/first-role" },
  "Tls": { "Certificate": "/etc/coterie/10.0.0.1.pem", "Key": "/etc/coterie/10.0.0.1.key", "Authorities": "/etc/coterie/authority.pem" },
  "InitialNodes": [ "10.0.0.1:7000" ]
}
END
    chown -R 10001 "$work/server"
}
asks() { echo "$1" | coterie cql --contact 10.0.0.1 --authority authority.pem --user root -e "SELECT * FROM k.t"; }

cd "$root/artifacts/packages" || exit 1
check "the image is loaded, and a container starts" bash -e -c "$(block 1; block 5 | head -n 1)"
check "it becomes healthy" within 60 podman healthcheck run coterie
check "it is not root" runs_as coterie 10001
check "it answers" bash -e -c "$(block 5 | tail -n 1)"
check "it takes a write" cql coterie -e "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}; CREATE TABLE k.t (id int PRIMARY KEY); INSERT INTO k.t (id) VALUES (42)"
check "it has the public root certificates" has_roots
check "without a bucket it has not loaded the AWS SDK" lacks_sdk "$(podman inspect --format '{{.State.Pid}}' coterie)"
check "it stops in order" stops coterie
check "it starts again" podman start coterie
check "what was written to the container is there" within 60 prints 42 cql coterie -e "SELECT * FROM k.t"
check "it stops in order again" stops coterie

check "one for tests starts on a network of containers" bash -e -c "$(block 6)"
check "it is reached from outside" within 60 podman run --rm --network host localhost/coterie cql -e "SELECT cluster_name FROM system.local"
check "and by other containers" podman run --rm localhost/coterie cql --contact "$(podman inspect --format '{{.NetworkSettings.IPAddress}}' db)" -e "SELECT cluster_name FROM system.local"
check "it stops in order, too" stops db

check "a server is set up" is_set_up
check "it starts with the same data" podman run --detach --name server --network host --volume coterie:/var/lib/coterie --volume "$work/server:/etc/coterie:ro" localhost/coterie
check "it becomes healthy, too" within 60 podman healthcheck run server
check "it serves over TLS, and with a password" within 60 prints 42 asks "a secret"
check "with a wrong one it does not" refuses 'password are incorrect' asks "a guess"
check "its console logs in to the node" within 60 prints '"t"' curl --silent --fail --noproxy '*' \
    --cacert "$work/server/authority.pem" --user 'root:a secret' https://10.0.0.1:9080/api/schema
check "it stops in order, as all others" stops server

check "it starts with a second node" podman run --detach --name machine --network host --env COTERIE__Nodes=2 \
    --volume coterie:/var/lib/coterie --volume "$work/server:/etc/coterie:ro" localhost/coterie
check "it becomes healthy with both" within 120 podman healthcheck run machine
check "they are one machine" within 60 prints '2 of 2 nodes ready, on 1 machine' podman exec machine coterie status
check "what was written is still there" within 60 prints 42 asks "a secret"
check "both stop in order" stops machine

"$root/tests/Packages/container-clusters.sh" "$root" || failed=1
[[ ${COTERIE_TIER:-} != long ]] || "$root/tests/Backups/seaweed.py" "$root/tests/Packages/container-buckets.sh" || failed=1
finish
