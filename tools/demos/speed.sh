# Measures most figures of docs/performance.md, in about seven minutes. A missed target does not fail the demo.
#   idle      the memory and CPU time of an idle node
#   systems   the table of `kvbench --compare`
#   single    one request at a time, against the bare limit
#   busy      48 connections, against the bare limit
#   cpu       the nodes' CPU time for a put at a low rate, against that at full load
#   latency   latency against offered load, which is also drawn in build/latency.svg
#   embedded  a store inside a process, beside RocksDB and SQLite: the table of docs/performance.md
#   larger    data larger than a node's memory, against data that fits
#   frozen    the p99 while one node of five is often frozen, against the usual
# The two sides of a ratio take turns, and the round with the median ratio is shown.
#
# Usage: tools/demo speed [STEP…]
# RINGKV_DEMO_SECONDS (2) and RINGKV_DEMO_ROUNDS (3) set the length and number of measurements. RINGKV_BIN names a folder of
# binaries to measure instead of building the preset dist.
# shellcheck shell=bash disable=SC2317  # Steps and measurements are called by name.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/node.sh
. tools/lib/rates.sh
. tools/lib/speed_clusters.sh

refuse() { echo "tools/demo speed: $1" >&2; exit 2; }

steps=(idle systems single busy cpu latency embedded larger frozen)
[ $# -gt 0 ] || set -- "${steps[@]}"
for step in "$@"; do
  [[ $step =~ ^[a-z]+$ && " ${steps[*]} " == *" $step "* ]] || refuse "no step '$step'; there are: ${steps[*]}"
done
seconds=${RINGKV_DEMO_SECONDS:-2} rounds=${RINGKV_DEMO_ROUNDS:-3}
[[ $seconds =~ ^(0\.[2-9]|[1-9][0-9]{0,2}(\.[0-9])?)$ ]] || refuse "RINGKV_DEMO_SECONDS '$seconds' isn't a number from 0.2 to 999"
[[ $rounds =~ ^[1-9][0-9]?$ ]] || refuse "RINGKV_DEMO_ROUNDS '$rounds' isn't a number from 1 to 99"
if [ -z "${RINGKV_BIN:-}" ]; then
  tools/install-packages benchmarks
  tools/build --preset dist kvnode kvctl kvbench bare_limit embedded_bench
fi
bin=${RINGKV_BIN:-$PWD/build/dist-tree/bin}
export RINGKV_BIN=$bin # for tools/cluster
scratch=$(mktemp -d)
base_port=${RINGKV_DEMO_PORT:-28400}
keys=100000
freezer=
trap 'thaw; destroy_all; rm -rf "$scratch"' EXIT

# --- What the steps share

# scaled FACTOR: prints that multiple of the usual length of a measurement.
scaled() { awk -v seconds="$seconds" -v factor="$1" 'BEGIN { printf "%.1f\n", seconds * factor }'; }

# ours FIGURE FLAG… and bare FIGURE FLAG…: print one figure of ringkv and of the bare limit.
ours() { settle "$ring" && measure "$1" --keys "$keys" "${@:2}"; }
bare() { settle "$ring" && "$bin/bare_limit" run --json --keys "$keys" "${@:2}" | figure "$1"; }

# show UNIT TEXT and at_least BOUND UNIT TEXT: print the last comparison, without and with a target.
show() { echo "   $2: $ratio ($measured against $base $1; the median of $ratios)"; }
at_least() { target "$3: $ratio, and at least $1 is wanted ($measured against $base $2; the median of $ratios)" ratio_is '>=' "$1"; }

# --- The steps

step_idle() {
  local before megabytes
  start_empty
  sleep "$(scaled 2.5)"
  before=$(cpu_microseconds)
  sleep "$(scaled 3)"
  megabytes=$(awk '/^VmRSS/ { printf "%.0f", $2 * 1.024 / 1000 }' "/proc/$(node_pid "$ring/n1")/status")
  awk -v us=$(($(cpu_microseconds) - before)) -v seconds="$(scaled 3)" -v megabytes="$megabytes" \
    'BEGIN { printf "   an idle node of three takes %.2f %% of a core and %d MB\n", us / 3 / seconds / 1e4, megabytes }'
}

step_systems() {
  start_empty
  "$bin/kvctl" bucket create exact --conflict consistent >/dev/null
  "$bin/kvbench" --compare --bucket exact --connections 48 --depth 1 --keys "$keys" --duration "$seconds" | tee "$scratch/table"
  claim "no request of the comparison failed" same 0 "$(grep -c ' failed)' "$scratch/table")"
}

bare_time() { bare p50_us --workload "$1" --connections 1 --depth 1 --duration "$(scaled 0.5)s"; }
our_time() { ours p50_us --connections 1 --depth 1 --warm-up 0.2 --duration "$(scaled 0.5)" --workload "$@"; }

step_single() {
  local workload
  local -A wanted=([get]=1.4 [put]=1.7)
  start_empty
  fill
  for workload in get put; do
    compare "$rounds" bare_time our_time "$workload" &&
      at_most "${wanted[$workload]}" µs "median time of one $workload at a time, with callbacks, to the bare limit's"
    compare "$rounds" bare_time our_time "$workload" --blocking &&
      at_most "${wanted[$workload]}" µs "median time of one blocking $workload at a time, to the bare limit's"
  done
}

bare_rate() { bare ops_per_s --workload "$1" --connections 48 --depth 1 --duration "${seconds}s"; }
our_rate() { ours ops_per_s --workload "$1" --connections 48 --depth 1 --duration "$seconds"; }
# The bare limit starts each run with an empty store too.
our_rate_from_empty() { start_empty && our_rate "$1"; }

step_busy() {
  start_empty
  fill
  compare "$rounds" bare_rate our_rate get && at_least 0.85 "a second" "gets on 48 connections, to the bare limit's"
  compare "$rounds" bare_rate our_rate_from_empty put && at_least 0.65 "a second" "puts on 48 connections, to the bare limit's"
}

# put_cost FLAG…: prints the CPU time of all nodes for one put in µs, and the puts a second.
put_cost() {
  local before rate
  settle "$ring"
  before=$(cpu_microseconds)
  rate=$(measure ops_per_s --workload put --keys "$keys" --connections 48 --depth 16 --warm-up 0.1 --duration "$seconds" "$@") ||
    return 1
  awk -v us=$(($(cpu_microseconds) - before)) -v rate="$rate" -v seconds="$seconds" \
    'BEGIN { printf "%.1f %d\n", us / (rate * (seconds + 0.1)), rate }'
}
put_cost_at_low_rate() { put_cost --rate 2000; }

step_cpu() {
  start_empty
  compare "$rounds" put_cost put_cost_at_low_rate &&
    at_most 7 µs "the nodes' CPU time for a put at 2,000 a second, to that at $base_note a second"
}

# at_rate RATE FLAG…: prints the rate, and the p50 and p99 in µs.
at_rate() {
  local median
  median=$(ours p50_us --connections 8 --depth 64 --warm-up 0.2 --rate "$@") || return 1
  echo "$1 $median $(figure p99_us <"$scratch/report")"
}

# sweep WORKLOAD RATE…: measures at each rate, and leaves the results in a file for the plot.
sweep() {
  local rate
  for rate in "${@:2}"; do at_rate "$rate" --workload "$1" --duration "$seconds"; done | tee "$scratch/$1" |
    awk -v workload="$1" '{ printf "   %d %ss a second: p50 %d µs, p99 %d µs\n", $1, workload, $2, $3 }'
}

step_latency() {
  local median tail
  start_empty
  fill
  sweep get 1000 5000 10000 20000 40000 60000
  sweep put 1000 2000 5000 10000 20000 30000
  mkdir -p build
  (cd "$scratch" && gnuplot "$OLDPWD/tools/lib/latency.gnuplot") >build/latency.svg
  echo "   the plot is in build/latency.svg"
  start_empty
  # This lasts long enough for the nodes to flush.
  at_rate 5000 --workload put --value-size 1KiB --duration "$(scaled 5)" >"$scratch/large"
  read -r _ median tail <"$scratch/large"
  echo "   5000 puts of 1 KiB a second: p50 $median µs, p99 $tail µs"
}

# measure_embedded MODE STORE: adds the figures of one fresh process to the store's file.
measure_embedded() { "$bin/embedded_bench" "$1" "$2" "$(mktemp -d -p "$scratch")" >>"$scratch/embedded-$2"; }

# embedded STORE FIGURE: prints the median of the rounds.
embedded() {
  sed -n "s/^$2 //p" "$scratch/embedded-$1" | sort -n | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'
}

# embedded_row FIGURE FORMAT TITLE: prints that figure of all stores.
embedded_row() {
  local store
  printf '| %s |' "$3"
  for store in "${stores[@]}"; do embedded "$store" "$1" | awk -v format=" $2 |" '{ printf format, $1 }'; done
  echo
}

# embedded_target STORE FIGURE BOUND TEXT
embedded_target() {
  ratio=$(echo "$(embedded "$1" "$2") $(embedded RocksDB "$2")" | awk '{ printf "%.2f", $1 / $2 }')
  target "$4, to RocksDB's: $ratio, and at most $3 is wanted" ratio_is '<=' "$3"
}

step_embedded() {
  local store round pid idle=() stores=(ringkv inline_writes in_memory shared RocksDB SQLite)
  [ -x "$bin/embedded_bench" ] || refuse "$bin has no embedded_bench; run tools/install-packages benchmarks, and build that target"
  for ((round = 0; round < rounds; ++round)); do
    for store in "${stores[@]}"; do measure_embedded times "$store" && measure_embedded synced "$store"; done
  done
  for store in "${stores[@]}"; do
    measure_embedded idle "$store" &
    idle+=($!)
  done
  for pid in "${idle[@]}"; do wait "$pid"; done
  echo "| | ringkv | with \`inline_writes\` | \`in_memory\` | \`shared\` | RocksDB | SQLite |"
  echo "|---|---|---|---|---|---|---|"
  embedded_row open '%.1f ms' "Opening a new store"
  embedded_row another '%.1f ms' "Opening and closing another"
  embedded_row put '%.1f µs' "Buffered put"
  embedded_row get '%.1f µs' "Get"
  embedded_row synced_1 '%.0f µs' "Synced put"
  embedded_row synced_16 '%.0f µs' "Synced puts from 16 threads, for one put"
  embedded_row put_many '%.1f µs' "Synced batches of 1,000, for one key"
  embedded_row scan '%.1f µs' "Scan with values, for one key"
  embedded_row scan_ahead '%.1f µs' "That scan with \`read_ahead\`"
  embedded_row threads %.0f "Threads of the idle process"
  embedded_row memory '%.0f MB' "Its resident memory"
  embedded_row added '%.0f MB' "The store's part of that"
  embedded_row wakeups %.1f "Its wake-ups a second"
  embedded_target ringkv put 4.5 "time of an embedded put"
  embedded_target inline_writes put 3 "time of a put with inline_writes"
  embedded_target ringkv open 3 "time to open a new store"
  embedded_target ringkv memory 1.5 "memory of the idle process"
}

# Appends the rates of a node and of plain RocksDB with this many keys to a file for each side and workload.
measure_with_keys() {
  local keys=$1 workload
  fill
  for workload in get put; do
    settle "$ring"
    "$bin/bare_limit" rocksdb --json --memory 32Mi --workload "$workload" --keys "$keys" --duration "${seconds}s" |
      figure ops_per_s >>"$scratch/RocksDB-$workload"
    ours ops_per_s --workload "$workload" --connections 48 --depth 16 --warm-up 0.5 --duration "$seconds" >>"$scratch/node-$workload"
  done
}

# This step has one round, because storing the keys takes most of its time.
step_larger() {
  local side workload
  start one 300 --nodes 1 --replicas 1 -- --memory 32Mi
  rm -f "$scratch"/{node,RocksDB}-{get,put}
  measure_with_keys 12500
  measure_with_keys 1250000
  for side in node RocksDB; do
    for workload in get put; do
      xargs <"$scratch/$side-$workload" | awk -v what="$side with 32 MiB, ${workload}s" \
        '{ printf "   %s of 1,250,000 keys, to those of 12,500: %.2f (%d against %d a second)\n", what, $2 / $1, $2, $1 }'
    done
  done
}

# Freezes n5 for 200 ms of every second, until `thaw`.
freeze() {
  frozen_pid=$(node_pid "$ring/n5")
  (while kill -STOP "$frozen_pid"; do sleep 0.2; kill -CONT "$frozen_pid"; sleep 0.8; done) >/dev/null 2>&1 &
  freezer=$!
}
thaw() {
  [ -n "$freezer" ] || return 0
  kill "$freezer" 2>/dev/null || true
  wait "$freezer" 2>/dev/null || true
  kill -CONT "$frozen_pid" 2>/dev/null || true
  freezer=
}
usual_tail() { ours p99_us --workload mixed --connections 48 --depth 1 --rate 1000 --warm-up 0.2 --duration "$seconds"; }
frozen_tail() {
  local status=0
  freeze
  usual_tail || status=$?
  thaw
  return "$status"
}

step_frozen() {
  start five 200 --nodes 5
  fill
  compare "$rounds" usual_tail frozen_tail &&
    show µs "p99 of 1,000 gets and puts a second with one node of five frozen for 200 ms of every second, to the usual"
}

for step in "$@"; do
  echo "tools/demo speed: $step, after $SECONDS s" >&2
  "step_$step"
  check_and_destroy_all
done
claim "all copies are equal afterwards: kvctl repair finds $differences differences" same 0 "$differences"
claims_end
