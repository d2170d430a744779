# shellcheck shell=bash
# Debian hosts with systemd as their first process, at 10.0.0.N. To be sourced in new namespaces for networks, mounts, processes and
# control groups, which take everything with them when they end. $base is a Debian system, and $work an empty folder.
# The hosts share this machine's kernel, so a power cut loses nothing that a process has written.

make_network() {
    mount -t tmpfs tmpfs /run
    umount --lazy /sys && mount -t sysfs sysfs /sys && mount -t cgroup2 cgroup2 /sys/fs/cgroup
    ip link set lo up
    ip link add hosts address 02:00:00:00:00:01 type bridge
    ip address add 10.0.0.254/24 dev hosts
    ip link set hosts up
    mkdir "${work:?}/backups"
}

# The id of host $1's first process.
init_of() { head -n 1 "/sys/fs/cgroup/host$1/payload/init.scope/cgroup.procs"; }

# Runs the script $2 as root on host $1.
on() { nsenter --target "$(init_of "$1")" --all --root --wd env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin bash -e -c "cd; $2"; }

# Boots host $1, without an address. Its disk is made at the first boot.
boot() {
    [[ -d "$work/host$1" ]] || cp -a "${base:?}" "$work/host$1"
    mkdir "/sys/fs/cgroup/host$1"
    (
        echo "$BASHPID" >"/sys/fs/cgroup/host$1/cgroup.procs"
        exec setsid --fork systemd-nspawn --boot --register=no --keep-unit --console=passive --link-journal=no --resolv-conf=off \
            --directory "$work/host$1" --machine "host$1" --network-bridge hosts \
            --bind "$work/backups:/mnt/backups" --bind-ro "${root:?}/artifacts/packages:/srv/packages"
    ) >"$work/host$1.log" 2>&1 </dev/null
    within 120 on "$1" 'systemctl is-active basic.target' || { cat "$work/host$1.log"; return 1; }
}

connect() { on "$1" "ip address add 10.0.0.$1/24 dev host0 && ip link set host0 up"; }

# Kills all processes of these hosts at once.
cut_power() {
    local host inits=()
    for host; do inits+=("$(init_of "$host")"); done
    kill -KILL "${inits[@]}"
    for host; do
        within 60 grep -qx 'populated 0' "/sys/fs/cgroup/host$host/cgroup.events" || return
        find "/sys/fs/cgroup/host$host" -depth -type d -delete
        within 60 bash -c "! ip link show vb-host$host"
    done
}
