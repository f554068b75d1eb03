# shellcheck shell=bash
# Measures a mirror of 10,000 keys with 100 writes a second on three nodes: its reads, the time until a change arrives, and the nodes'
# CPU time without and with 1,000 more watchers of the group. It takes about a minute.
#
# Usage: tools/demo mirror [--small]
# --small uses 200 keys and 10 watchers. It shows that the demo works, but its figures mean little.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/node.sh
. tools/lib/rates.sh

# A node compares a watched group with its owners every 10 s, and the CPU time must include that.
case $* in
  '') keys=10000 watchers=1000 seconds=20 warm_up=3 ;;
  --small) keys=200 watchers=10 seconds=0.3 warm_up=0.1 ;;
  *) echo "tools/demo mirror: unknown argument '$*'; there is only: --small" >&2; exit 2 ;;
esac
[ -n "${RINGKV_BIN:-}" ] || tools/build kvnode kvctl kvbench
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
dir=$scratch/cluster
trap 'tools/cluster destroy --dir "$dir"; rm -rf "$scratch"' EXIT

cpu_ms() {
  for node in "$dir"/n[0-9]*; do sed 's/.*) //' "/proc/$(node_pid "$node")/stat"; done |
    awk -v hertz="$(getconf CLK_TCK)" '{ sum += $12 + $13 } END { printf "%d", sum * 1000 / hertz }'
}

# Reads kvbench's standard error, and prints the nodes' CPU time during its measurement.
measured_cpu_ms() {
  local line before
  while read -r line; do
    [ "$line" = "kvbench: measuring" ] || { echo "$line" >&2; continue; }
    before=$(cpu_ms)
    sleep "$seconds"
    echo $(($(cpu_ms) - before))
  done
}

reported() { figure "$1" <"$scratch/report"; }

# run WATCHERS FLAG…: shows how soon changes arrive, and sets `cpu`.
run() {
  cpu=$({ "$bin/kvbench" --json --workload mirror --bucket flags --keys "$keys" --rate 100 --warm-up "$warm_up" --duration "$seconds" \
    --watches "$@" >"$scratch/report"; } 2>&1 | measured_cpu_ms)
  claim "beside $1 watchers, every put succeeds and reaches the mirror" same "0 0 0" "$(reported errors) $(reported unknown) $(reported misses)"
  target "beside $1 watchers, 99% of the changes arrive within $(($(reported p99_us) / 1000)) ms, and at most 200 is wanted (the median is\
 $(($(reported p50_us) / 1000)) ms, the slowest $(($(reported max_us) / 1000)) ms)" test "$(reported p99_us)" -le 200000
}

three_nodes "$dir" "${RINGKV_DEMO_PORT:-24700}"
eval "$(tools/cluster env --dir "$dir")"
"$bin/kvctl" bucket create flags --separator / >/dev/null

run 0
target "a read of the mirror takes $(reported mirror_read_ns) ns, and at most twice the $(reported map_read_ns) ns of std::map is wanted" \
  test "$(reported mirror_read_ns)" -le $((2 * $(reported map_read_ns)))
cpu_alone=$cpu
run "$watchers" --no-load
echo "ok in $seconds s, the nodes used $cpu_alone ms of CPU time with one mirror, and $cpu ms with $watchers more watchers"
claims_end
