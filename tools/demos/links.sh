#!/usr/bin/env bash
# Measures a cluster of three nodes with a round trip of 150 ms between any two. It holds 4,658 keys of 10 KB.
#   get     the median time of a get with r = 1
#   scan    the time to list all keys
#   refill  the time from the start of an emptied node until it has all keys again
#   hints   the hints that 6 s of puts leave, although no node is down
# All four take about a minute.
#
# Usage: tools/demo links [get] [scan] [refill] [hints]
# RINGKV_DEMO_ROUND_TRIP sets another round trip in milliseconds. RINGKV_BIN names a folder of binaries to measure
# instead of building them.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh

[ $# -gt 0 ] || set -- get scan refill hints
for step in "$@"; do
  [[ $step =~ ^(get|scan|refill|hints)$ ]] || { echo "tools/demo links: no step '$step'; there are: get scan refill hints" >&2; exit 2; }
done
round_trip=${RINGKV_DEMO_ROUND_TRIP:-150}
if [[ ! $round_trip =~ ^[1-9][0-9]{1,2}$ ]]; then
  echo "tools/demo links: RINGKV_DEMO_ROUND_TRIP '$round_trip' isn't a number from 10 to 999" >&2
  exit 2
fi
keys=4658
[ -n "${RINGKV_BIN:-}" ] || tools/build kvnode kvctl kvbench
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
cluster() { tools/cluster "$1" --dir "$scratch/ring" "${@:2}"; }
trap 'cluster destroy; rm -rf "$scratch"' EXIT

bench() { "$bin/kvbench" --json --keys "$keys" --value-size 10000 "$@"; }
failures() { echo $(($(figure errors <<<"$1") + $(figure unknown <<<"$1") + $(figure misses <<<"$1"))); }
now_ms() { date +%s%3N; }
seconds_of() { printf '%d.%d s' $(($1 / 1000)) $(($1 % 1000 / 100)); }

measure_get() {
  local line median_us
  line=$(bench --no-load --workload get --r 1 --connections 3 --depth 16 --rate 100 --duration 3) || true
  median_us=$(figure p50_us <<<"$line")
  target "a get with r = 1 takes $((median_us / 1000)).$((median_us % 1000 / 100)) ms (target 5 ms)" test "$median_us" -le 5000
  claim "every get found its key" same 0 "$(failures "$line")"
}

measure_scan() {
  local began listed took
  began=$(now_ms)
  listed=$("$bin/kvctl" scan --timeout 60s | wc -l)
  took=$(($(now_ms) - began))
  target "a scan of $keys keys takes $(seconds_of "$took") (target 2 s)" test "$took" -le 2000
  claim "the scan listed every key" same "$keys" "$listed"
}

measure_refill() {
  local began took
  cluster stop n3
  cluster wipe n3
  began=$(now_ms)
  cluster start n3
  until [ "$(total partitions.incomplete n3)" -eq 0 ] || [ $(($(now_ms) - began)) -gt 180000 ]; do sleep 0.25; done
  took=$(($(now_ms) - began))
  target "refilling $(($(total rounds.bytes_received n3) / 1000000)) MB takes $(seconds_of "$took") (target 20 s)" test "$took" -le 20000
  claim "the emptied node has every key again" same "$keys" "$(total store.keys n3)"
}

measure_hints() {
  local before line stored
  before=$(total hints.stored n1 n2 n3)
  line=$(bench --workload put --connections 8 --depth 16 --duration 6) || true
  stored=$(($(total hints.stored n1 n2 n3) - before))
  target "$(figure ops <<<"$line") puts in 6 s leave $stored hints (target 50)" test "$stored" -le 50
  claim "every put succeeded" same 0 "$(failures "$line")"
}

cluster up --nodes 3 --base-port "${RINGKV_DEMO_PORT:-28800}" 2>/dev/null
eval "$(cluster env)"
bench --workload get --rate 10 --duration 1 >/dev/null
"$bin/kvctl" wait converged >/dev/null
cluster delay n1/n2/n3 $((round_trip / 2))
# A running node would take half a minute to forget how near the others were.
cluster down
cluster start n1 n2 n3
"$bin/kvctl" wait joined >/dev/null
sleep 8 # A node needs three probes of a member to know that it is far.
for step in "$@"; do
  case $step in
    get) measure_get ;;
    scan) measure_scan ;;
    refill) measure_refill ;;
    hints) measure_hints ;;
  esac
done
claims_end
