#!/usr/bin/env bash
# Runs the Debian package on three hosts with a real systemd. They are set up by docs/guide/deploy.md with the last release's package,
# upgraded by apt under load, restarted in turn, and lose their power. It needs root, and Debian's mirror the first time.
# shellcheck disable=SC2317 # The functions are called through check.
set -uo pipefail
root="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)"
source "$root/tests/Packages/checks.sh"
base="$root/artifacts/systemd/debian"

make_base() {
    [[ ! -d $base ]] || return 0
    local mirror
    # shellcheck disable=SC2016 # apt expands it.
    mirror="$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' | grep -v security | head -n 1)"
    rm -rf --one-file-system "$base.new" && mkdir -p "$base.new" &&
        unshare --mount debootstrap --variant=minbase --include=systemd-sysv,iproute2,adduser,libssl3 bookworm "$base.new" "$mirror" &&
        rm "$base.new"/{etc/apt/sources.list,var/cache/apt/archives/*.deb} && : >"$base.new/etc/machine-id" && mv "$base.new" "$base"
}

if [[ $# -eq 0 ]]; then
    groups="$(findmnt --noheadings --first-only --types cgroup2 --output TARGET)"
    if [[ $EUID -ne 0 || -z $groups || $(uname -m) != x86_64 ]]; then
        skip "the package under systemd" "needs root, cgroup2 and x64"
        finish
    fi

    source "$root/tests/Packages/signing.sh"
    make_key
    check "the package is built and signed" "$root/package" "--key=$signing_key" linux-x64
    discard_key
    check "the last release's package is built" "$root/tests/released.sh" --packaged 0.13.0
    check "a Debian system is installed" make_base
    [[ $failed -eq 0 ]] || finish

    # The hosts' control groups lie below this script's own.
    group="$groups$(sed -n 's/^0:://p' /proc/self/cgroup)/coterie-hosts-$$"
    work="$(mktemp -d)"
    trap 'find "$group" -depth -type d -delete; rm -rf --one-file-system "$work"' EXIT
    mkdir "$group"
    (
        echo "$BASHPID" >"$group/cgroup.procs"
        exec unshare --net --mount --pid --cgroup --fork --kill-child --mount-proc "$0" "$work"
    )
    exit
fi

work="$1"
source "$root/tests/Systemd/hosts.sh"
released="$(dirname "$("$root/tests/released.sh" --packaged 0.13.0)")"
version="$(sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' "$root/Directory.Build.props")"
orders="$root/tests/Systemd/orders.py"
login=(--contact 10.0.0.1 --authority authority.pem --user root --password-file password)
PATH="$released:$PATH"
cd "$work" || exit
say 'a secret' >password

# The Nth block of commands in a page of the guide.
block() { code "$root/docs/guide/$1.md" bash "$2"; }

all() {
    local host
    for host in 1 2 3; do "$1" "$host" "${@:2}" || return; done
}

# The user coterie gets another numeric id on each host.
set_up() {
    boot "$1" && connect "$1" && cp authority.pem "10.0.0.$1".{pem,key} "$released"/../*.deb "host$1/root/" &&
        on "$1" "adduser --system --group --uid 90$1 --no-create-home coterie
            $(block deploy 2 | sed "s/^address=.*/address=10.0.0.$1/; s/^zone=.*/zone=zone-$1/")"
}

create_tables() {
    within 120 on 1 'coterie status --ready' && on 1 "echo 'a secret' | ($(block deploy 3))" &&
        APP_PASSWORD='change me' bash -e -c "$(block deploy 4 | sed 's/--user root/& --password-file password/')" &&
        coterie cql "${login[@]}" -e 'CREATE TABLE shop.orders (id int PRIMARY KEY)'
}

has_written() { [[ $(grep -c ^written writes) -ge $1 ]]; }
writes_go_on() { within 120 has_written $(($(grep -c ^written writes) + 100)); }
no_write_has_failed() { writes_go_on && ! grep ^failed writes; }

upgrade() {
    on "$1" "cd /srv/packages; $(block deploy/packages 2 | sed 's|^repository=.*|repository=file:/srv/packages/apt|')"
}

versions() { on 1 'coterie status --json' | grep -o "\"version\": *\"$version\"" | wc -l; }
is_ready() { on "$1" 'coterie status --ready --machine'; }
has_restarted() { prints '^[1-9]' on "$1" 'systemctl show --property NRestarts --value coterie'; }
waits() { prints 'waiting for the network' on "$1" 'systemctl show --property StatusText coterie'; }
share_backups() { on "$1" "$(block backups/directories 1)"; }

add_second_node() {
    on "$1" "sed -i '1a \"Nodes\": 2,' /etc/coterie/coterie.json; systemctl restart coterie" && within 180 is_ready "$1"
}

shorten_start() {
    mkdir "host$1/etc/systemd/system/coterie.service.d" &&
        say $'[Service]\nTimeoutStartSec=5s' >"host$1/etc/systemd/system/coterie.service.d/short.conf"
}

install_new() {
    boot "$1" && upgrade "$1" && on "$1" 'systemctl enable --now coterie' && within 120 is_ready "$1" &&
        on "$1" "coterie cql -e \"CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}\""
}

# A scheduled backup may be running, and then a manual one is refused.
back_up() { within 120 coterie backup "${login[@]}" && coterie backup --verify "${login[@]}"; }

make_network
check "certificates are made" bash -e -c "$(block deploy 1)"
check "three hosts run the last release" all set_up
check "they form a cluster, with TLS and passwords" create_tables
[[ $failed -eq 0 ]] || finish
/usr/bin/python3 "$orders" write >writes 2>driver.log &
writer=$!
check "they take writes" no_write_has_failed

check "apt upgrades one after the other from the signed repository" all upgrade
check "all run the new version" prints '^3$' versions
check "no write fails during the upgrade" no_write_has_failed
check "systemd restarts one after the other" all on 'systemctl restart coterie'
check "no write fails during the restarts" no_write_has_failed

on 3 'systemctl stop coterie'
check "an upgrade that would stop a quorum is refused" refuses 'not upgraded' on 1 'apt-get install --yes --reinstall coterie'
check "the node goes on serving" no_write_has_failed
on 3 'systemctl start coterie'

check "a backup by different users names the remedy" within 120 refuses 'through a group' coterie backup "${login[@]}"
check "the hosts share their backups through a group" all share_backups
check "a backup is complete, and one host can read all of it" back_up

check "a host runs two nodes" add_second_node 3
check "a start times out after five seconds" all shorten_start

check "all hosts lose their power" cut_power 1 2 3
check "they boot without a network" all boot
check "the nodes wait for it" within 120 all waits
check "systemd starts them again after that timeout" within 120 all has_restarted
check "the journal has that as a warning" prints 'waiting for the network' on 1 'journalctl --unit coterie --priority warning'
check "the usual timeout applies again" all on 'rm -r /etc/systemd/system/coterie.service.d; systemctl daemon-reload'
check "the network returns" all connect
check "the cluster serves again by itself" writes_go_on
kill "$writer"
check "every node is ready" within 120 all is_ready
check "no acknowledged write is lost" /usr/bin/python3 "$orders" check <writes

check "a fourth host runs the new package as it comes" install_new 4
check "its single node is upgraded with a warning" prints 'requests may fail' on 4 'apt-get install --yes --reinstall coterie 2>&1'
check "purging stops it, and keeps its data" \
    on 4 'apt-get purge --yes coterie; cd /var/lib/coterie; test -d store -a ! -e coterie.pid'
[[ $failed -eq 0 ]] || all on 'journalctl --unit coterie --lines 40'
finish
