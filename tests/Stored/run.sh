#!/usr/bin/env bash
# Starts the program on what released versions stored, and reads, writes, repairs and restarts; then restores their backups.
# Builds it if sources have changed.
# ../install.sh Stored installs what it needs.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")"

../../coterie --version
/usr/bin/python3 -W ignore stored.py check ../../artifacts/coterie/coterie "$@"
