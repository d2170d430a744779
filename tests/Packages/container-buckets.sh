#!/usr/bin/env bash
# Backs up from the image to an S3 server over HTTPS. container.sh runs it with the image loaded, under ../Backups/seaweed.py.
# shellcheck disable=SC2317 # The functions are called through check.
set -uo pipefail
# shellcheck source=tests/Packages/checks.sh
source "$(dirname "${BASH_SOURCE[0]}")/checks.sh"

# $1: the container's name, which is also its prefix in the bucket. The rest are options of podman.
backs_up() {
    local status
    podman run --detach --name "$1" --network host --env 'AWS_*' --env "COTERIE__S3__Endpoint=${COTERIE_S3_HTTPS:?}" "${@:2}" \
        localhost/coterie &&
        within 120 podman healthcheck run "$1" &&
        podman exec "$1" coterie backup --to "${COTERIE_BUCKET:?}/$1" &&
        podman exec "$1" coterie backup --to "$COTERIE_BUCKET/$1" --verify
    status=$?
    podman rm --force --volumes "$1"
    return "$status"
}

check "the image refuses a bucket whose authority it does not know" refuses 'TLS failed' backs_up unknown
check "it trusts the authorities in its bundle" backs_up bundle --volume "${COTERIE_S3_AUTHORITY:?}:/etc/ssl/certs/ca-certificates.crt:ro"
check "it trusts S3:AuthorityFile" backs_up private --volume "$COTERIE_S3_AUTHORITY:/ca.crt:ro" --env COTERIE__S3__AuthorityFile=/ca.crt
finish
