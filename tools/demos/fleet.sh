#!/usr/bin/env bash
# Starts 100 nodes in five racks at once, with default flags. It shows how long they take to form a cluster, and what an
# idle node costs. It then kills one rack under load and starts it again. A run takes about two minutes.
#
# Usage: tools/demo fleet [--nodes N]      N is from 10 to 200.
# RINGKV_BIN names a folder with kvnode, kvctl and test_clients to use instead of building them.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/suites.sh

nodes=100
if [ $# -eq 2 ] && [ "$1" = --nodes ] && [[ $2 =~ ^[1-9][0-9]{1,2}$ ]] && [ "$2" -le 200 ]; then
  nodes=$2
elif [ $# -gt 0 ]; then
  echo "tools/demo fleet: the only flag is --nodes N, with N from 10 to 200" >&2
  exit 2
fi
[ -n "${RINGKV_BIN:-}" ] || tools/build kvnode kvctl test_clients
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

export FLEET_NODES=$nodes FLEET_FIGURES=$scratch/figures
: >"$scratch/figures"
tail -f --pid=$$ "$scratch/figures" >&2 &
claim "$nodes nodes form a cluster, lose a rack under load and take it back; no request fails and no write is lost" \
  suite cluster/fleet_test.py Fleet
read -r seconds < <(sed -n 's/.*all vote after \([0-9.]*\) s.*/\1/p' "$scratch/figures") || claims_end
target "they form within 30 s: $seconds s" awk -v seconds="$seconds" 'BEGIN { exit !(seconds <= 30) }'
claims_end
