# shellcheck shell=bash
# Hot keys: `kvctl hot` finds one, and `ringlab hotkey` measures each remedy. It takes about five minutes.
# RINGKV_DEMO_SECONDS sets the length of each measurement.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh

type gnuplot jq curl >/dev/null 2>&1 || tools/install-packages benchmarks
tools/build kvnode kvctl kvbench ringlab
bin=$PWD/build/release/bin
scratch=$(mktemp -d)
trap 'tools/cluster destroy --dir "$scratch/ring"; rm -rf "$scratch"' EXIT

tools/cluster up --dir "$scratch/ring" --base-port "${RINGKV_DEMO_PORT:-28700}" >&2
eval "$(tools/cluster env --dir "$scratch/ring")"
"$bin/kvbench" --workload get --keys 1000 --distribution hotspot:0.95 --duration 3 >&2
"$bin/kvctl" hot >&2
"$bin/kvctl" --json hot >"$scratch/hot"
claim "kvctl hot names the key with 95 % of the gets, its three owners and a remedy" \
  jq -e '.keys[0] | .key == "bench:0" and .share > 0.85 and (.owners | length) == 3 and .remedy == "cache"' "$scratch/hot"
claim "the HTTP port, which feeds the console, names it too" \
  same bench:0 "$(curl -s "$RINGKV_URL/v1/hot" | jq -r '.keys[0].key')"

mapfile -t owners < <(jq -r '.keys[0].owners[]' "$scratch/hot")
for owner in "${owners[@]}"; do "$bin/kvctl" --json stats "$owner"; done >"$scratch/stats"
claim "its gets shared quorum reads" jq -se 'map(."get.coalesced") | add > 0' "$scratch/stats"
claim "each owner coordinated at least a fifth of its gets" jq -se 'map(."get.count") | 5 * min >= add' "$scratch/stats"
tools/cluster destroy --dir "$scratch/ring"

mkdir -p build/ringlab
"$bin/ringlab" hotkey --seconds "${RINGKV_DEMO_SECONDS:-12}" --plot build/ringlab/hotkey.svg | tee "$scratch/table" >&2
for remedy in get-hot-spread get-hot-coalesced incr-hot-split; do
  read -r rate p99 < <(awk -v name=$remedy '$1 == name { print $6, $7 }' "$scratch/table")
  target "$remedy doubles the rate or halves the p99: $rate times the rate, $p99 times the p99" \
    awk -v rate="$rate" -v p99="$p99" 'BEGIN { exit !(rate >= 2 || p99 <= 0.5) }'
done
claims_end
