# Measures ringkv, etcd, Valkey and dqlite, and prints a Markdown table. See `tools/demo compare --help`.
# shellcheck shell=bash
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/rates.sh # It drops the caller's logins from the environment.
exec python3 -B tools/compare/main.py "$@"
