# shellcheck shell=bash disable=SC2317  # `compare` calls the functions that it is given.
# Measures atomic writes on three nodes: their rate against single puts, the sales of one product, and for how long a dead
# coordinator blocks a key. It takes about a minute.
#
# Usage: tools/demo atomic [--small]
# --small makes one short round. It shows that the demo works, but its figures mean little.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/rates.sh

case $* in
  '') rounds=3 seconds=4 sale_seconds=10 warm_up=1 ;;
  --small) rounds=1 seconds=0.5 sale_seconds=1 warm_up=0.2 ;;
  *) echo "tools/demo atomic: unknown argument '$*'; there is only: --small" >&2; exit 2 ;;
esac
[ -n "${RINGKV_BIN:-}" ] || tools/build kvnode kvctl kvbench
bin=${RINGKV_BIN:-$PWD/build/release/bin}
port=${RINGKV_DEMO_PORT:-24900}
scratch=$(mktemp -d)
dir=$scratch/cluster
trap 'tools/cluster destroy --dir "$dir"; rm -rf "$scratch"' EXIT
load=(--bucket shop --connections 48 --depth 1 --warm-up "$warm_up")

rate_of() {
  settle "$dir"
  measure ops_per_s --workload "$1" "${load[@]}" --duration "$seconds"
}
put_rate() { rate_of put; }
atomic_rate() { rate_of atomic; }
sold() { figure "$1" <"$scratch/sales"; }

# write_after_kill NUMBER: kills that node while it coordinates the atomic writes of 16 buyers. It then writes the
# stock through the next node, and adds the milliseconds since the kill to `blocked`.
write_after_kill() {
  local buyer killed_at
  # The range in the URL makes curl repeat the request until one fails.
  curl -s --no-progress-meter --fail-early --parallel --parallel-max 16 -H 'Content-Type: application/json' \
    -d '{"ops": [{"op": "update", "key": "bench:stock", "ops": [{"op": "incr"}]}, {"op": "put", "key": "last", "value": "v"}]}' \
    "http://127.0.0.1:$((port + 10 * $1 + 3))/v1/atomic?bucket=shop&timeout=[5000-15000]ms" >/dev/null &
  buyer=$!
  sleep 0.5
  tools/cluster kill --dir "$dir" "n$1"
  killed_at=$(date +%s%3N)
  wait "$buyer" || true
  "$bin/kvctl" --node "127.0.0.1:$((port + 10 * ($1 % 3 + 1) + 1))" --bucket shop --timeout 30s incr bench:stock >/dev/null
  blocked+=($(($(date +%s%3N) - killed_at)))
  tools/cluster start --dir "$dir" "n$1"
  "$bin/kvctl" wait joined
}

three_nodes "$dir" "$port"
eval "$(tools/cluster env --dir "$dir")"
"$bin/kvctl" wait joined >&2
"$bin/kvctl" bucket create shop --conflict consistent >&2

compare "$rounds" put_rate atomic_rate &&
  target "atomic writes of two keys against single consistent puts: $ratio, and at least 0.2 is wanted ($measured against $base a second; the median of $ratios)" \
    ratio_is '>=' 0.2

settle "$dir"
"$bin/kvbench" --json --workload sale "${load[@]}" --duration "$sale_seconds" >"$scratch/sales"
sales=$(sold ops_per_s)
target "sales a second of one product with 48 buyers: $sales, and at least 300 are wanted" test "${sales%.*}" -ge 300
target "no buyer starves: each bought $(sold fewest_successes) to $(sold most_successes) times, and the slowest sale took $(($(sold max_us) / 1000)) ms" \
  test "$(sold fewest_successes)" -gt 0
claim "no sale fails or has an unknown outcome" same "0 0" "$(sold errors) $(sold unknown)"

# A kill between two atomic writes blocks nothing, so the longest time is the one that counts.
blocked=()
for number in $(seq "$rounds"); do write_after_kill "$number" >&2; done
echo "ok a key takes a write $(printf '%s\n' "${blocked[@]}" | sort -n | tail -1) ms after its coordinator is killed (the longest of ${blocked[*]})"
claims_end
