# Times each feature through each interface beside a peer, and prints the worst rows first. See `tools/demo breadth --help`.
# shellcheck shell=bash
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/rates.sh # It drops the caller's logins from the environment.
exec python3 -B tools/lib/breadth_demo.py "$@"
