# Measures what small buckets cost beside millions of other keys. See `tools/demo large --help`.
# shellcheck shell=bash
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/rates.sh # It drops the caller's logins from the environment.
exec python3 -B tools/lib/large_demo.py "$@"
