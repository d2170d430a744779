#!/usr/bin/env bash
# What finds more the longer it runs. COTERIE_HOURS says how long the simulator tries fresh seeds.
# usage: run.sh seeds | day | crashes | lab
set -uo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." || exit
source tests/results.sh

# Other seeds at every run. A run can be repeated with the number of its first.
first=$(($(date +%s) * 1000))

case "${1:-}" in
    seeds)
        # The swarm is one of many workloads, so it gets half of the time for itself.
        half="$(LC_ALL=C awk -v hours="${COTERIE_HOURS:-1}" 'BEGIN { print hours / 2 }')"
        check_aloud "simulated clusters, fresh seeds" ./coterie-sim --seeds fresh --hours "$half"
        check_aloud "the swarm, fresh seeds" ./coterie-sim --workload swarm --seeds fresh --hours "$half"
        ;;
    day) check_aloud "a simulated day of carts, events and queues, seeds from $first" ./coterie-sim --workload day --seeds "$first-$((first + 3))" ;;
    crashes) check_aloud "images of killed stores" ./coterie-sim --crash-images 10000 ;;
    lab) for fault in failover pause partition; do check_aloud "lab $fault" ./coterie lab "$fault" --rounds 20; done ;;
    *) say "usage: run.sh seeds | day | crashes | lab" >&2; exit 64 ;;
esac
finish
