# shellcheck shell=bash disable=SC2317  # `compare` calls the functions that it is given.
# Measures how soon a watcher hears of a put, and what waiting watches cost other requests, as ratios on three nodes. It takes a
# little over a minute.
#
# Usage: tools/demo watch [--small]
# --small uses 100 watches and one short round. It shows that the demo works, but its figures mean little.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/rates.sh

# A node reads the key of a waiting watch again every 10 s. A shorter measurement of the load could miss that.
case $* in
  '') keys=10000 watches=5000 rounds=3 put_seconds=1 load_seconds=10 warm_up=0.5 ;;
  --small) keys=200 watches=100 rounds=1 put_seconds=0.2 load_seconds=0.2 warm_up=0.1 ;;
  *) echo "tools/demo watch: unknown argument '$*'; there is only: --small" >&2; exit 2 ;;
esac
[ -n "${RINGKV_BIN:-}" ] || tools/build kvnode kvctl kvbench
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
dir=$scratch/cluster
trap 'tools/cluster destroy --dir "$dir"; rm -rf "$scratch"' EXIT

# Both times come from the same puts. The first function makes them, and the second one only reads its report.
put_time() {
  measure put_p50_us --workload watch --durability "$1" --keys "$keys" --warm-up 0.1 --duration "$put_seconds"
}
watcher_time() { figure p50_us <"$scratch/report"; }

get_rate() {
  settle "$dir"
  measure ops_per_s --workload get --connections 48 --depth 1 --keys "$keys" --warm-up "$warm_up" --duration "$load_seconds" "$@"
}
get_rate_beside_watches() { get_rate --watches "$watches"; }

three_nodes "$dir" "${RINGKV_DEMO_PORT:-24700}"
eval "$(tools/cluster env --dir "$dir")"
"$bin/kvbench" --workload get --keys "$keys" --durability buffered --warm-up 0.1 --duration 0.1 >/dev/null

for durability in synced buffered; do
  compare "$rounds" put_time watcher_time $durability &&
    at_most 2 µs "the time until a watcher hears of a $durability put against the put's own"
done
compare "$rounds" get_rate_beside_watches get_rate &&
  at_most 1.1 "a second" "the highest rate of gets without watches against that beside $watches waiting watches"
claims_end
