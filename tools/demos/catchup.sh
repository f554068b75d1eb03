#!/usr/bin/env bash
# Measures how much a returning node slows a light load down. It takes the p99 of that load on a quiet cluster of
# three nodes, freezes one node under a heavy load until its hints overflow, and takes the p99 again while the node
# catches up. It prints the ratio of the two; the target is 3 or less. A run takes two to five minutes.
#
# Usage: tools/demo catchup [FREEZE-SECONDS [VALUE-BYTES [HINT-BUDGET [LIGHT-RATE]]]]
#        tools/demo catchup table [RUNS]     the tail beside a backup, a catch-up and a join (tools/lib/tail_table.sh)
# The defaults are 30 1000 32MiB 1000. RINGKV_BIN names a folder of binaries to measure instead of building them.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh

table_runs=''
[ "${1:-}" != table ] || { table_runs=${2:-3}; set --; }
freeze=${1:-30} value_bytes=${2:-1000} budget=${3:-32MiB} rate=${4:-1000}
keys=${RINGKV_DEMO_KEYS:-200000}
seconds=${RINGKV_DEMO_SECONDS:-15} # of each measurement
[ -n "${RINGKV_BIN:-}" ] || tools/build kvnode kvctl kvbench
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
cluster() { tools/cluster "$1" --dir "$scratch/ring" "${@:2}"; }
trap 'cluster destroy; rm -rf "$scratch"' EXIT

bench() { "$bin/kvbench" --json --keys "$keys" --value-size "$value_bytes" "$@"; }
light_load() { bench --no-load --workload mixed --connections 4 --depth 16 --rate "$rate" --duration "$seconds"; }

if [ -n "$table_runs" ]; then
  . tools/lib/tail_table.sh
  tail_table "$table_runs"
  claims_end
fi

cluster up --nodes 3 --base-port "${RINGKV_DEMO_PORT:-28700}" -- --hint-budget "$budget" 2>/dev/null
eval "$(cluster env)"
bench --workload get --connections 8 --depth 16 --duration 1 >/dev/null
"$bin/kvctl" wait converged --timeout 5m >/dev/null
settle "$scratch/ring"
usual=$(light_load | figure p99_us)
echo "usual p99: $usual us"

cluster pause n3 >&2
bench --no-load --workload put --connections 8 --depth 16 --duration "$freeze" >/dev/null || true
overflown=$(total hints.overflown n1 n2)
cluster resume n3 >&2
resumed=$SECONDS
worst=0 failed=0 received=0
for _ in $(seq 20); do
  line=$(light_load) || true
  p99=$(figure p99_us <<<"$line")
  worst=$((p99 > worst ? p99 : worst))
  failed=$((failed + $(figure errors <<<"$line") + $(figure unknown <<<"$line") + $(figure misses <<<"$line")))
  before=$received received=$(total rounds.keys_received n3) hints=$(total hints.count n1 n2)
  echo "$((SECONDS - resumed)) s after the return: p99 $p99 us, $hints hints left, $received records by anti-entropy"
  # The catch-up is over when anti-entropy has begun, and has brought next to nothing during a whole measurement.
  [ "$hints" -gt 0 ] || [ "$received" -eq 0 ] || [ $((received - before)) -gt $((keys / 100)) ] || break
done

awk -v worst="$worst" -v usual="$usual" -v seconds="$seconds" \
  'BEGIN { printf "p99 ratio: %.1f (the worst %d s of the catch-up against the usual; target 3)\n", worst / usual, seconds }'
claim "the hint budget overflowed: $overflown hints were refused" test "$overflown" -gt 0
claim "every request of the light load was answered: $failed failed" same 0 "$failed"
claim "the cluster converged" "$bin/kvctl" wait converged --timeout 5m
claims_end
