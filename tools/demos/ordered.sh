# shellcheck shell=bash disable=SC2317  # `compare` calls the functions that it is given.
# Measures what ranges and large groups cost, as ratios on three nodes with buffered writes. It takes about a minute and a half.
#
# Usage: tools/demo ordered [--small]
# --small uses a few thousand keys and one short round. It shows that the demo works, but its figures mean little.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/rates.sh

case $* in
  '') few=10000 many=1000000 short=1000 long=100000 rounds=3 tenths=5 ;;
  --small) few=200 many=2000 short=200 long=1000 rounds=1 tenths=2 ;;
  *) echo "tools/demo ordered: unknown argument '$*'; there is only: --small" >&2; exit 2 ;;
esac
[ -n "${RINGKV_BIN:-}" ] || tools/build kvnode kvctl kvbench
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
dir=$scratch/cluster
trap 'wait; tools/cluster destroy --dir "$dir"; rm -rf "$scratch"' EXIT

# The buckets `few` and `many` have groups of 100 keys. `short` and `long` have one group. `plain` is not ordered, and has the
# same keys as `long`.
declare -A keys=([few]=$few [many]=$many [short]=$short [long]=$long [plain]=$long)
declare -A groups=([few]=$((few / 100)) [many]=$((many / 100)) [short]=1 [long]=1 [plain]=1)
declare -A next_key=([short]=$short [long]=$long [plain]=$long)
alone=(--connections 1 --depth 1)
crowd=(--connections 48 --depth 1)

fill() {
  local separator=(--separator /)
  [ "$1" != plain ] || separator=()
  "$bin/kvctl" bucket create "$1" "${separator[@]}" >/dev/null
  "$bin/kvbench" --workload get --bucket "$1" --keys "${keys[$1]}" --groups "${groups[$1]}" --connections 16 --depth 16 \
    --warm-up 0.1 --duration 0.1 >/dev/null
}

# bench FIGURE BUCKET FLAG…
bench() {
  settle "$dir"
  measure "$1" --bucket "$2" --keys "${keys[$2]}" --groups "${groups[$2]}" --warm-up 0.1 --duration "0.$tenths" "${@:3}"
}

# append BUCKET RATE TENTHS: prints the median time of puts of new keys.
append() {
  measure p50_us --workload append --bucket "$1" --keys "${next_key[$1]}" --groups 1 --rate "$2" --warm-up 0.1 --duration "$3"00ms
}

# skip_appended BUCKET RATE TENTHS: makes the next `append` begin behind the keys of this one.
skip_appended() { next_key[$1]=$((next_key[$1] + $2 * ($3 + 1) / 10 + 1)); }

# --- the latest keys

get_time() { bench p50_us "$1" --workload get "${alone[@]}"; }
tail_time() { bench p50_us "$1" --workload tail "${alone[@]}"; }
get_rate() { bench ops_per_s "$1" --workload get "${crowd[@]}"; }
tail_rate() { bench ops_per_s "$1" --workload tail "${crowd[@]}"; }
tail_time_of_few() { tail_time few; }
tail_time_of_many() { tail_time many; }

claim_latest_keys() {
  local bucket
  for bucket in few many; do
    compare "$rounds" get_time tail_time $bucket &&
      at_most 3 µs "the time for the latest 20 keys against a get, among ${keys[$bucket]} keys"
  done
  compare "$rounds" tail_time_of_few tail_time_of_many &&
    at_most 1.2 µs "the time for the latest 20 keys among $many keys against $few"
  compare "$rounds" tail_rate get_rate few &&
    at_most 3 "a second" "the highest rate of gets against that of reads of the latest 20 keys, among $few keys"
}

# --- large groups

put_rate_of_plain() { bench ops_per_s plain --workload put "${crowd[@]}"; }
put_rate_of_long() { bench ops_per_s long --workload put "${crowd[@]}"; }

append_time() {
  settle "$dir"
  append "$1" 1000 "$tenths" && skip_appended "$1" 1000 "$tenths"
}
append_time_of_plain() { append_time plain; }
append_time_of_long() { append_time long; }

read_time_beside_appends() {
  local appender failed=0 longer=$((tenths + 3))
  settle "$dir"
  append "$1" 200 "$longer" >/dev/null &
  appender=$!
  bench p50_us "$1" --workload tail --scan-length 100 "${alone[@]}" || failed=1
  wait "$appender" || failed=1
  skip_appended "$1" 200 "$longer"
  return "$failed"
}
read_time_of_short() { read_time_beside_appends short; }
read_time_of_long() { read_time_beside_appends long; }

claim_large_groups() {
  compare "$rounds" append_time_of_plain append_time_of_long &&
    at_most 1.5 µs "the time for a put of a new key to a group of $long keys against a plain bucket"
  compare "$rounds" put_rate_of_long put_rate_of_plain &&
    at_most 1.5 "a second" "the highest rate of overwrites in a plain bucket against a group of $long keys"
  compare "$rounds" read_time_of_short read_time_of_long &&
    at_most 2 µs "the time for 100 keys of a group of $long against one of $short, while others append"
}

three_nodes "$dir" "${RINGKV_DEMO_PORT:-24600}" -- --durability buffered
eval "$(tools/cluster env --dir "$dir")"
for bucket in many plain long few short; do fill $bucket; done
# A comparison that fails has recorded a failed claim already.
claim_latest_keys || true
claim_large_groups || true
claims_end
