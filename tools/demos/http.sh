# The HTTP port: keys with curl, siblings, the rate of gets against the native protocol's, metrics in a real Prometheus, and the
# console in headless Chromium. `tools/demo http speed` only measures the rate.
# shellcheck shell=bash disable=SC2317  # `claim` calls the functions that it is given.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/node.sh
. tools/lib/rates.sh
. tools/lib/suites.sh

case ${1:-} in '' | speed) ;; *) echo "tools/demo http: unknown argument '$1'; there is only: speed" >&2; exit 2 ;; esac
if [ -z "${RINGKV_BIN:-}" ]; then
  [ "${1:-}" = speed ] || tools/install-packages tests
  tools/build kvnode kvctl kvbench
fi
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
dir=$scratch/cluster
names=(n1 n2 n3)
seconds=${RINGKV_DEMO_SECONDS:-3}
trap 'tools/cluster destroy --dir "$dir"; rm -rf "$scratch"' EXIT

# --- speed

cpu_ticks() {
  local name
  for name in "${names[@]}"; do sed 's/.*) //' "/proc/$(node_pid "$dir/$name")/stat"; done | awk '{ sum += $12 + $13 } END { print sum }'
}

# native_gets FLAG…: prints the gets a second, and the CPU time of all nodes for one get in µs. That includes the second of warm-up.
native_gets() {
  local before rate
  before=$(cpu_ticks)
  rate=$(measure ops_per_s --workload get --connections 48 --depth 1 --duration "$seconds" "$@") || return 1
  awk -v rate="$rate" -v ticks=$(($(cpu_ticks) - before)) -v hz="$(getconf CLK_TCK)" -v seconds="$seconds" \
    'BEGIN { printf "%d %.1f\n", rate, ticks / hz * 1e6 / (rate * (seconds + 1)) }'
}
http_gets() { native_gets --http "$http_addresses"; }

claim_speed() {
  local name
  three_nodes "$dir" "${RINGKV_DEMO_PORT:-26400}"
  eval "$(tools/cluster env --dir "$dir")"
  http_addresses=$(for name in "${names[@]}"; do node_url "$dir/$name"; done | sed 's|^http://||' | paste -sd,)
  "$bin/kvbench" --workload get --connections 16 --depth 16 --duration 1 >/dev/null
  settle "$dir"
  compare 3 native_gets http_gets || return 0
  claim "keep-alive gets reach $ratio of the native rate, and 0.6 is wanted: $measured against $base a second, with \
$measured_note against $base_note µs of the nodes' CPU time each (the median of $ratios)" ratio_is '>=' 0.6
}

if [ "${1:-}" = speed ]; then claim_speed; claims_end; fi

# --- behaviour

claim "the README's curl lines run as written" suite manual/manual_test.py -k first_example_of_the_readme
claim "keys with all 256 bytes, a//b and .. come back exact, also through kvctl" suite http/keys_test.py -k path_is_decoded_once
claim "values of 0 bytes and 16 MiB come back exact, also through kvctl" suite http/keys_test.py -k smallest_and_the_largest_value
claim "two puts with one context give 409, and a put with that answer's context ends it" \
  suite http/keys_test.py -k two_puts_with_one_context
claim "promtool check metrics says nothing about a node's metrics" suite http/metrics_test.py -k lists_exactly_the_metrics
claim "after 1,000 puts the nodes' requests_total have risen by exactly 1,000" suite http/metrics_test.py -k thousand_puts_over_http
claim "a real Prometheus scrapes a cluster, MemberDown fires after a kill, and every dashboard query returns data" \
  suite http/alerts_test.py RealPrometheus
claim "headless Chromium shows the console without an error or a foreign request" \
  suite http/console_test.py -k without_errors_or_foreign_requests
claim "it shows a killed node within 10 s" suite http/console_test.py -k killed_nodes_are_shown
claim "it shows a key named <img src=x onerror=alert(1)> as text" suite http/console_test.py -k is_shown_as_text
claim_speed

claims_end
