#!/usr/bin/env bash
# Compares the event store with Marten on PostgreSQL: marten.sh [SECONDS [STORE ...]]. See bench/README.md.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

# The nodes are the command that users get, compiled ahead of time.
./coterie --version
export COTERIE_COMMAND="$PWD/artifacts/coterie/coterie"
exec dotnet run --configuration Release --project bench/Coterie.Bench.Marten -- "$@"
