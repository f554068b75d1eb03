# Measures what small buckets cost beside millions of other keys, or takes a large cluster through its whole life.
# See `tools/demo large --help`.
# shellcheck shell=bash
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/rates.sh # It drops the caller's logins from the environment.
if [ "${1:-}" = cluster ]; then exec python3 -B tools/lib/large_cluster_demo.py "${@:2}"; fi
exec python3 -B tools/lib/large_demo.py "$@"
