# How throughput, its price and memory change with the number of nodes, connections and keys: one table, on this machine. Puts are
# buffered, 100 bytes each. All nodes and the client share its cores, so what more nodes cost shows in the CPU column; what they bring
# needs more machines. About four minutes, and as long again for each million of keys.
#
# Usage: tools/demo growth [KEYS…]      Example: tools/demo growth 100000 1000000 10000000
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/node.sh

[ $# -gt 0 ] || set -- 100000 1000000
tools/build kvnode kvctl kvbench
bin=$PWD/build/release/bin
scratch=$(mktemp -d)
base_port=${RINGKV_DEMO_PORT:-28600}
seconds=${RINGKV_DEMO_SECONDS:-4}
memory_megabytes=268 # --memory, by default 256 MiB
largest=0 used=0
trap 'tools/cluster destroy --dir "$scratch/ring"; rm -rf "$scratch"' EXIT

# up NODES: as many copies, and three at most.
up() {
  tools/cluster up --dir "$scratch/ring" --nodes "$1" --replicas $(($1 < 3 ? $1 : 3)) --base-port "$base_port" 2>/dev/null
  eval "$(tools/cluster env --dir "$scratch/ring")"
}

# Of all nodes, in hundredths of a second; the most that one has ever taken, in MB.
cpu() { for folder in "$scratch"/ring/n?; do sed 's/.*) //' "/proc/$(node_pid "$folder")/stat"; done | awk '{ sum += $12 + $13 } END { print sum }'; }
megabytes() {
  for folder in "$scratch"/ring/n?; do grep '^VmHWM' "/proc/$(node_pid "$folder")/status"; done |
    awk '$2 > most { most = $2 } END { printf "%d", most * 1.024 / 1000 }'
}

# measure WORKLOAD CONNECTIONS DEPTH KEYS: operations a second, CPU of the nodes in µs for each, p99 in ms.
measure() {
  local before line name
  settle "$scratch/ring"
  before=$(cpu)
  line=$("$bin/kvbench" --json --no-load --workload "$1" --connections "$2" --depth "$3" --keys "$4" --duration "$seconds" --durability buffered)
  for name in errors unknown misses; do figure $name <<<"$line" >>"$scratch/failed"; done
  awk -v ops="$(figure ops_per_s <<<"$line")" -v p99="$(figure p99_us <<<"$line")" -v ticks=$(($(cpu) - before)) \
    -v hz="$(getconf CLK_TCK)" -v seconds=$((seconds + 1)) \
    'BEGIN { printf "%d/s, %d µs, %.1f ms", ops, ticks * 1e6 / hz / (ops * seconds), p99 / 1000 }'
}

# row TEXT CONNECTIONS DEPTH KEYS
row() {
  local put get
  put=$(measure put "${@:2}")
  get=$(measure get "${@:2}")
  used=$(megabytes)
  largest=$((used > largest ? used : largest))
  echo "| $1 | $put | $get | $used MB |"
}

# load KEYS: and read them until the caches are full.
load() {
  "$bin/kvbench" --json --workload get --connections 16 --depth 64 --keys "$1" --duration 1 >/dev/null 2>&1
  used=$(megabytes)
  largest=$((used > largest ? used : largest))
  settle "$scratch/ring"
  "$bin/kvbench" --json --no-load --workload get --connections 16 --depth 64 --keys "$1" \
    --duration $(($1 < 1000000 ? 3 + $1 / 40000 : 30)) >/dev/null
}

echo "| | put | get | largest node |"
echo "|---|---|---|---|"
for nodes in 1 2 5 3; do
  [ -z "${RINGKV_NODE:-}" ] || tools/cluster destroy --dir "$scratch/ring"
  up "$nodes"
  load 100000
  row "$nodes $([ "$nodes" = 1 ] && echo node || echo nodes)" 48 16 100000
done
for connections in 10 100 1000; do row "3 nodes, $connections connections, 1 under way on each" "$connections" 1 100000; done
for keys in "$@"; do
  load "$keys"
  row "3 nodes, $keys keys" 48 16 "$keys"
done
echo
claim "no node took more than --memory and 100 MB: $largest MB" test "$largest" -le $((memory_megabytes + 100))
failed=$(awk '{ sum += $1 } END { print sum + 0 }' "$scratch/failed")
claim "no figure leaves out a request: $failed failed, had an unknown outcome or found no value" same 0 "$failed"
claims_end
