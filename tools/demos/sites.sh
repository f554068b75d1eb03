#!/usr/bin/env bash
# Gives a cluster of three nodes a second site, at a round trip of 150 ms. It measures local requests against a cluster of one site,
# cuts the sites apart, heals them, and gives one up. It also runs several nodes on one host. This takes about two minutes.
#
# Usage: tools/demo sites
# RINGKV_BIN names a folder of binaries to use instead of building them.
# shellcheck disable=SC2317  # `claim` and `compare` call the functions that they are given.
set -euo pipefail
shopt -s inherit_errexit
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/node.sh
. tools/lib/rates.sh

[ $# -eq 0 ] || { echo "tools/demo sites: it takes no arguments" >&2; exit 2; }
[ -n "${RINGKV_BIN:-}" ] || tools/build kvnode kvctl kvbench
unset RINGKV_SITE RINGKV_BUCKET
bin=${RINGKV_BIN:-$PWD/build/release/bin}
port=${RINGKV_DEMO_PORT:-29000}
keys=3000 value_bytes=10000
scratch=$(mktemp -d)
# The load in the background ends when its file is gone.
trap 'rm -f "$scratch/loading"; wait; tools/cluster destroy --dir "$scratch/two"; tools/cluster destroy --dir "$scratch/one"; rm -rf "$scratch"' EXIT

# quietly COMMAND…: shows the command's output only if it fails.
quietly() { "$@" >"$scratch/said" 2>&1 || { cat "$scratch/said" >&2; return 1; }; }
two() { quietly tools/cluster "$1" --dir "$scratch/two" "${@:2}"; }
one() { quietly tools/cluster "$1" --dir "$scratch/one" "${@:2}"; }
kvctl() { "$bin/kvctl" "$@"; }
eu() { kvctl --node "$(node_address "$scratch/two/n1")" "$@"; }
us() { kvctl --node "$(node_address "$scratch/two/n4")" "$@"; }
is() { awk "BEGIN { exit !($1) }"; }
eventually() { for _ in $(seq 240); do "$@" && return 0; sleep 0.25; done; return 1; }

# site_figure NAME: prints a figure of the site us, as n1 reports it in `kvctl site list`. It is -1 if there is none.
site_figure() { eu site list --json | grep -o '{"name":"us"[^}]*' | figure "$1" | grep . || echo -1; }
site_metric() {
  curl --silent --fail "$(node_url "$scratch/two/n1")/metrics" | awk -v name="$1" '
    index($1, name "{") == 1 && /site_name="us"/ { value = $NF } END { print value == "" ? -1 : value }'
}
figure_is() { is "$(site_figure "$1") $2"; }

# --- a second site

# Sends 200 requests a second to the bucket `shop`, and appends kvbench's reports to a file.
load_in_background() {
  touch "$scratch/loading"
  while [ -e "$scratch/loading" ]; do
    "$bin/kvbench" --json --no-load --bucket shop --site eu --workload mixed --keys 200 --rate 200 --warm-up 0.1 --duration 2 ||
      echo '{"errors":1}'
  done >"$scratch/load" &
}
sum_of() { grep -oE "\"($1)\":[0-9]+" "$scratch/load" | awk -F: '{ sum += $2 } END { print sum + 0 }'; }

add_site() {
  local name sent_before forecast ratio data=$((keys * value_bytes))
  quietly kvctl site rename default eu
  quietly kvctl bucket set '' --scope local
  quietly kvctl bucket create shop --scope local
  quietly kvctl bucket create stock --scope local
  quietly "$bin/kvbench" --bucket shop --workload get --keys 200 --rate 10 --warm-up 0.1 --duration 0.1
  quietly "$bin/kvbench" --bucket stock --workload get --keys "$keys" --value-size "$value_bytes" --rate 10 --warm-up 0.1 --duration 0.1
  quietly kvctl wait converged
  load_in_background
  for name in n4 n5 n6; do
    two add --site us
    quietly kvctl plan join "$name"
  done
  forecast=$(kvctl plan show --json | figure bytes_between_sites)
  claim "the forecast says that $((forecast / 1000000)) MB will travel between the sites, for $((data / 1000000)) MB of values" \
    is "$forecast >= 0.9 * $data && $forecast <= 1.2 * $data"

  # The links can be delayed only once the new nodes are members, so the transfer is held back until then.
  sent_before=$(total rounds.bytes_sent n1 n2 n3)
  quietly kvctl throttle 10KB
  quietly kvctl plan commit
  for name in n4 n5 n6; do eventually quietly kvctl stats "$name" 2>/dev/null; done
  two heal
  quietly kvctl throttle 100MB
  claim "the site us has joined" quietly kvctl wait joined --timeout 2m
  rm "$scratch/loading"
  wait
  for name in n4 n5 n6; do node_wait "$scratch/two/$name"; done
  claim "none of $(sum_of ops) requests failed meanwhile" same 0 "$(sum_of 'errors|unknown|misses')"
  ratio=$(awk "BEGIN { printf \"%.2f\", ($(total rounds.bytes_sent n1 n2 n3) - $sent_before) / $data }")
  claim "the first site sent $ratio times the data for three new copies" is "$ratio >= 1 && $ratio < 1.5"
  claim "the new nodes hold three copies of every key" same $((3 * (keys + 200))) "$(total store.keys n4 n5 n6)"
}

# The nodes still remember the round trips from before the delay, and a restart makes them measure again.
show_round_trip() {
  two down
  two start n1 n2 n3 n4 n5 n6
  quietly kvctl wait joined
  eventually figure_is round_trip_s '>= 0' || true
  local listed metric
  listed=$(site_figure round_trip_s) metric=$(site_metric ringkv_site_round_trip_seconds)
  claim "the round trip to us is $(printf '%.3f s in kvctl site list, and %.3f s' "$listed" "$metric") in the metrics" \
    is "$listed >= 0.14 && $metric >= 0.14"
}

# --- the speed of local requests

# median_us CLUSTER get|put|SET: prints the median time of one client's requests to the nodes n1 to n3.
median_us() {
  local target=(--node "$(node_address "$scratch/$1/n1")" --workload "$2" --warm-up 0.3)
  [ "$2" != SET ] || target=(--resp "$(node_redis_url "$scratch/$1/n1" | sed 's|^redis://||')" --workload put)
  measure p50_us "${target[@]}" --keys 200 --connections 1 --depth 1 --duration 1
}
in_one_site() { median_us one "$1"; }
in_two_sites() { median_us two "$1"; }

compare_speed() {
  local cluster request
  for cluster in one two; do
    quietly "$bin/kvbench" --node "$(node_address "$scratch/$cluster/n1")" --workload get --keys 200 --warm-up 0.1 --duration 0.1
  done
  for request in get put SET; do
    compare 3 in_one_site in_two_sites "$request" || continue
    at_most 1.5 µs "the time of a local $request against that in a cluster of one site"
  done
}

# --- a cut

# count_in SITE: increments a counter 25 times.
count_in() { for _ in $(seq 25); do "$1" --bucket shop incr visits >/dev/null || return 1; done; }
is_absent() { local code=0; "$1" --bucket shop get "$2" 2>/dev/null || code=$?; same 1 "$code"; }
none_is_back() { is_absent eu ada && is_absent eu bob && is_absent us ada && is_absent us bob; }
fails() { ! "$@" 2>/dev/null; }

cut_and_heal() {
  quietly eu --bucket shop put ada milk --scope global --w all
  quietly eu --bucket shop put bob tea --scope global --w all
  two partition eu/us
  claim "while the sites are cut apart, eu takes 25 increments and a delete" eval 'count_in eu && eu --bucket shop del ada'
  claim "us takes 25 increments and a delete too" eval 'count_in us && us --bucket shop del bob'
  claim "us still shows the key that eu has deleted" same milk "$(us --bucket shop get ada)"
  claim "a global put is not acknowledged" fails eu --bucket stock put global value --scope global --primary --timeout 1s
  eventually figure_is lag_s '>= 2' || true
  local listed metric
  listed=$(site_figure lag_s) metric=$(site_metric ringkv_site_lag_seconds)
  claim "the lag of us is $(printf '%.0f s in kvctl site list, and %.0f s' "$listed" "$metric") in the metrics" \
    is "$listed >= 2 && $metric >= 2"

  two heal
  claim "the sites converge after the heal" quietly kvctl wait converged --timeout 2m
  claim "both count all 50 increments" same '50 50' "$(eu --bucket shop get visits) $(us --bucket shop get visits)"
  claim "neither deleted key is back in either site" none_is_back
  claim "the lag is 0 again" eventually figure_is lag_s '== 0'
}

# --- a lost site

# It fails until the failure detector has called the nodes down.
preview_force() { eu ring force --lost n4,n5,n6 >"$scratch/preview" 2>&1 || [ $? -eq 1 ]; }

give_up_site() {
  local name told
  quietly us --bucket shop put global kept --scope global
  two partition eu/us
  quietly us --bucket shop put local lost
  two kill n4 n5 n6
  eventually preview_force || true
  told=$(grep -o 'local writes .*' "$scratch/preview" || true)
  claim "before us is given up, kvctl warns: $told" test -n "$told"
  quietly eu ring force --lost n4,n5,n6 --yes
  for name in n4 n5 n6; do quietly eu plan leave "$name"; done
  quietly eu plan commit
  quietly eu wait joined --timeout 2m
  claim "only eu is left, and it is healthy" eval 'figure_is nodes "== -1" && quietly eu health'
  claim "it has the last global write of us" same kept "$(eu --bucket shop get global)"
  claim "the local write that never left us is lost" is_absent eu local
}

# --- hosts

# All nodes of this cluster are in one rack, so only the host keeps the copies apart.
share_a_host() {
  local name
  eval "$(tools/cluster env --dir "$scratch/one")"
  quietly kvctl throttle 100MB
  for name in n4 n5; do
    one add --host n3
    quietly kvctl wait joined --timeout 2m
  done
  one kill n3 n4 n5
  claim "when a host with three of five nodes fails, a quorum of every key is left" \
    same 200 "$(kvctl scan --timeout 30s | wc -l)"
}

three_nodes "$scratch/two" "$port" -- --partitions 512
eval "$(tools/cluster env --dir "$scratch/two")"
add_site
show_round_trip
three_nodes "$scratch/one" $((port + 100)) --racks 1 -- --partitions 512
compare_speed
cut_and_heal
give_up_site
two destroy
share_a_host
claims_end
