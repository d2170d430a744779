#!/usr/bin/env bash
# Follows docs/guide/deploy.md word for word, on three servers with networks and systems of their own; then one dies and one is cut off.
# Run by run.sh where nobody else sees it. $1: the repository; $2: an empty folder in memory.
set -uo pipefail
root="$1" work="$2"
source "$root/tests/Packages/checks.sh"

# The commands of the guide: the Nth block of them.
block() { code "$root/docs/guide/deploy.md" bash "$1"; }
on() { ip netns exec "server$1" chroot "$work/server$1/root" /bin/bash -c "$2"; }
coterie() { "$work/server1/root/usr/lib/coterie/coterie" "$@"; }

# A server has no systemd here: what the unit says is done without it.
systemctl='#!/bin/bash
[[ "$*" == "enable --now coterie" ]] || exit 0
setsid setpriv --reuid coterie --regid coterie --init-groups $(sed -n "s/^ExecStart=//p" /lib/systemd/system/coterie.service) >/root/node.log 2>&1 </dev/null &'

mkdir -p /run/netns
ip link add bridge type bridge
ip address add 10.0.0.254/24 dev bridge
ip link set bridge up
mkdir "$work/own" "$work/backups"
for i in 1 2 3; do
    ip netns add "server$i"
    ip link add "cable$i" type veth peer name eth0 netns "server$i"
    ip link set "cable$i" master bridge up
    ip -n "server$i" address add "10.0.0.$i/24" dev eth0
    ip -n "server$i" link set eth0 up
    ip -n "server$i" link set lo up
    server="$work/server$i"
    mkdir -p "$server"/{upper,work,root}
    mount -t overlay overlay -o "lowerdir=/,upperdir=$server/upper,workdir=$server/work" "$server/root"
    mount -t proc proc "$server/root/proc"
    mount --rbind /dev "$server/root/dev"
    mount -t tmpfs tmpfs "$server/root/run"
    mount -t tmpfs tmpfs "$server/root/root"
    mkdir -p "$server/root/mnt/backups"
    mount --bind "$work/backups" "$server/root/mnt/backups"
    printf '%s\n' "$systemctl" >"$server/root/usr/local/bin/systemctl"
    chmod +x "$server/root/usr/local/bin/systemctl"
    cp "$root"/artifacts/packages/coterie_*_amd64.deb "$server/root/root/"
done

# Somebody's own machine has the archive.
tar -xzf "$root"/artifacts/packages/coterie-*-linux-x64.tar.gz -C "$work/own"
PATH="$(echo "$work"/own/coterie-*/):$PATH"
cd "$work/own" || exit 1
check "certificates are made" bash -e -c "$(block 1)"
for i in 1 2 3; do cp authority.pem "10.0.0.$i.pem" "10.0.0.$i.key" "$work/server$i/root/root/"; done
for i in 1 2 3; do
    check "server $i is set up" on "$i" "set -e; $(block 2 | sed "s/^address=.*/address=10.0.0.$i/; s/^zone=.*/zone=zone-$i/")"
done

forms() {
    for _ in $(seq 600); do
        on 1 "curl --silent --fail http://127.0.0.1:9180/readyz" >/dev/null && return
        sleep 0.1
    done
    cat "$work"/server*/root/root/node.log
    return 1
}
# Runs commands, and gives each call of coterie the password.
says() { APP_PASSWORD='change me' bash -e -c "coterie() { printf 'a secret\\n' | command coterie \"\$@\"; }; $1"; }
query() { printf 'change me\n' | bash -c "coterie cql --authority authority.pem --user app --contact 10.0.0.$1 --consistency $2 -e \"$3\""; }
addition() { echo "INSERT INTO shop.cart (customer, sku, line, quantity) VALUES ('$1', '$2', $(</proc/sys/kernel/random/uuid), 1)"; }
check "they form a cluster" forms
check "the first role is made" on 1 "set -e; printf 'a secret\n' | ($(block 3))"
check "a write goes in, over TLS and with a password" says "$(block 4)"
check "the application reads it" bash -c "$(declare -f query); query 2 QUORUM 'SELECT sku FROM shop.cart' | grep -q tea"
driver() { /usr/bin/python3 "$root/tests/Packages/driver.py" "$@" | grep -x '3 servers'; }
if /usr/bin/python3 -c 'import cassandra.cluster' 2>/dev/null; then
    check "so does one with the stock driver for Python, through all three" driver 10.0.0.1 "change me"
    check "with another password it does not" refuses 'password are incorrect' driver 10.0.0.1 "a guess"
else
    skip "three servers with the stock driver for Python" "python3-cassandra is not installed"
fi
# The curl options of a request to an admin address or a console from another machine; the last argument is what must come back.
answers() { [[ "$(curl --silent --cacert authority.pem --output /dev/null --write-out '%{http_code}' "${@:1:$#-1}")" == "${*: -1}" ]]; }
check "the cart refuses a statement that could lose an addition" \
    refuses 'add.wins' query 1 QUORUM "DELETE FROM shop.cart WHERE customer = 'ann'"
check "a backup is made, verified and restored" prints '5b6962dd' says "$(block 5)"
check "an operator looks from another machine" says "$(block 6)"
zones() { says "coterie ring --json --contact 10.0.0.1 --authority authority.pem --user root" | grep -o 'zone-[0-9]' | sort -u | wc -l; }
check "each server is in its own zone" prints '^3$' zones
check "and nobody does without a password" answers https://10.0.0.1:9180/api/status 401
check "the console lets a role in" answers --user "app:change me" https://10.0.0.2:9080/api/cluster 200
check "and nobody else" answers https://10.0.0.2:9080/api/cluster 401
check "a user's certificate reads the metrics" bash -e -c "$(declare -f answers); $(block 7); answers --cert prometheus.pem --key prometheus.key https://10.0.0.1:9180/metrics 200"
check "nobody gets in without a password" refuses 'the cluster requires a login' coterie cql --authority authority.pem --contact 10.0.0.1 -e 'SELECT * FROM shop.cart'
check "nobody gets in without TLS" refuses 'This server requires TLS' bash -c "echo change me | coterie cql --user app --contact 10.0.0.1 -e 'SELECT * FROM shop.cart'"
measured() {
    local metrics name
    metrics="$(on 1 "curl --silent --fail http://127.0.0.1:9180/metrics")" || return 1
    for name in $(grep -oh 'coterie_[a-z_]*' "$root"/packaging/monitoring/*); do
        grep -q "^$name[ {]" <<<"$metrics" || { echo "$name is not measured"; return 1; }
    done
}
check "what was not granted is refused" refuses 'has no DROP permission' query 1 ONE 'DROP TABLE shop.cart'
kill -9 "$(cat "$work/server3/root/var/lib/coterie/coterie.pid")"
check "one server dies, and the others take writes" query 1 QUORUM "$(addition ben milk)"
check "alerts and the dashboard look at what is measured" measured
on 3 "systemctl enable --now coterie"
back() {
    for _ in $(seq 600); do
        query 3 QUORUM "SELECT customer FROM shop.cart" 2>/dev/null | grep -q ben && return
        sleep 0.1
    done
    return 1
}
check "it comes back, and knows what it has missed" back
ip link set cable2 down
check "one is cut off, and the others take writes" query 1 QUORUM "$(addition cat fish)"
# Asked from its own side.
alone() { on 2 "printf 'change me\n' | coterie cql --authority /root/authority.pem --user app --contact 10.0.0.2 --consistency $1 -e 'SELECT customer FROM shop.cart' 2>&1"; }
knows() { alone ONE | grep -w ben; }
# Before it has noticed that the others are gone, and after.
admits() { refuses '^ReadTimeout: .* received only 1 responses of 2|^Unavailable: .* QUORUM' alone QUORUM; }
check "the one that is cut off answers at ONE" knows
check "and says at QUORUM that it cannot" admits
ip link set cable2 up
finish
