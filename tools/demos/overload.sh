# shellcheck shell=bash
# Overload: kvbench offers three nodes up to ten times the puts that they can serve, with and without admission. A quiet
# client at another address makes one put at a time. It takes about three minutes, and draws build/overload.svg.
# RINGKV_DEMO_SECONDS sets the length of each measurement. With RINGKV_BIN, nothing is built.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/node.sh

command -v gnuplot >/dev/null || { echo "tools/demo overload needs gnuplot (the package gnuplot-nox)" >&2; exit 2; }
[ -n "${RINGKV_BIN:-}" ] || tools/build kvnode kvctl kvbench
bin=${RINGKV_BIN:-$PWD/build/release/bin}
seconds=${RINGKV_DEMO_SECONDS:-10}
[[ $seconds =~ ^([2-9]|[1-9][0-9]{1,2})$ ]] || { echo "tools/demo overload: RINGKV_DEMO_SECONDS must be 2 to 999" >&2; exit 2; }
scratch=$(mktemp -d)
trap 'tools/cluster destroy --dir "$scratch/ring"; rm -rf "$scratch"' EXIT

# start QUEUE_DELAY
start() {
  [ ! -d "$scratch/ring" ] || tools/cluster destroy --dir "$scratch/ring" >&2
  tools/cluster up --dir "$scratch/ring" --nodes 3 --base-port "${RINGKV_DEMO_PORT:-28500}" -- --queue-delay "$1" >/dev/null
  eval "$(tools/cluster env --dir "$scratch/ring")"
}

# puts FLAG…: prints kvbench's figures, and adds the CPU time of the nodes and of kvbench for each successful put.
puts() {
  local pid nodes bench sampled=$((seconds - 1)) # kvbench must still run at the second reading.
  "$bin/kvbench" --json --workload put --connections 48 --value-size 1000 --warm-up 1 --duration "$seconds" "$@" >"$scratch/puts" &
  pid=$!
  sleep 1
  nodes=$(cpu_of_cluster "$scratch/ring") bench=$(cpu_of $pid)
  sleep $sampled
  nodes=$(($(cpu_of_cluster "$scratch/ring") - nodes)) bench=$(($(cpu_of $pid) - bench))
  wait $pid
  jq --argjson nodes $nodes --argjson bench $bench --argjson sampled $sampled '([.ops_per_s * $sampled, 1] | max) as $puts |
    .cost = "a put takes \($nodes / $puts | round) µs of CPU time in the nodes and \($bench / $puts | round) µs in kvbench"' "$scratch/puts"
}

quiet_puts() {
  local end=$((SECONDS + seconds))
  sleep 1
  while [ $SECONDS -lt $end ]; do
    curl -s -o /dev/null --noproxy '*' --interface 127.0.0.2 -X PUT -d v -w '{"code": "%{http_code}", "seconds": %{time_total}}\n' \
      "$RINGKV_URL/v1/kv/quiet" || true
    sleep 0.3
  done
}

# measure QUEUE_DELAY RATE: adds a line to the file of that name, and leaves all figures in `last`.
measure() {
  local quiet
  start "$1"
  quiet_puts >"$scratch/quiet" &
  quiet=$!
  puts --depth 1000 --rate "$2" >"$scratch/flood"
  wait $quiet
  jq --slurpfile quiet "$scratch/quiet" '. + {quiet_failed: ($quiet | map(select(.code | startswith("2") | not)) | length),
    quiet_ms: ($quiet | map(.seconds * 10000 | round / 10) | sort | .[length / 2 | floor])}' "$scratch/flood" >"$scratch/last"
  jq -r '"\(.rate) \(.ops_per_s) \(.quiet_ms)"' "$scratch/last" >>"$scratch/$1"
  jq -r --arg delay "$1" '"   --queue-delay \($delay), \(.rate) puts a second offered: \(.ops_per_s | round) succeed; \(.errors) failed, " +
    "\(.unknown) unknown; quiet client: \(.quiet_ms) ms, \(.quiet_failed) failed; \(.cost)"' "$scratch/last"
}

# shellcheck disable=SC2317 # claim and target call it.
holds() { jq -e "$1" "$scratch/last" >/dev/null; }

start off
puts --depth 8 >"$scratch/peak"
peak=$(jq '.ops_per_s | round' "$scratch/peak")
echo "   without admission and with 384 in flight, the nodes serve $peak puts a second; $(jq -r .cost "$scratch/peak")"
for percent in 50 100 300 1000; do
  measure off $((peak * percent / 100))
  measure 25ms $((peak * percent / 100))
done
mkdir -p build
(cd "$scratch" && gnuplot "$OLDPWD/tools/lib/overload.gnuplot") >build/overload.svg
echo "   the plot is in build/overload.svg"

claim "at ten times that load, no put ends unknown" holds '.unknown == 0'
claim "the quiet client is never refused" holds '.quiet_failed == 0'
target "the successful rate stays within 90 % of the peak" holds ".ops_per_s >= 0.9 * $peak"
target "the quiet client's median is at most 100 ms" holds '.quiet_ms <= 100'
claims_end
