# The HTTP port: keys with curl, siblings, the rate of gets against the native protocol's, metrics in a real Prometheus, and the
# console in headless Chromium. `tools/demo http speed` only measures the rate.
# shellcheck shell=bash disable=SC2317  # `claim` calls the functions that it is given.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/node.sh
. tools/lib/suites.sh

case ${1:-} in '' | speed) ;; *) echo "tools/demo http: unknown argument '$1'; there is only: speed" >&2; exit 2 ;; esac
if [ -z "${RINGKV_BIN:-}" ]; then
  [ "${1:-}" = speed ] || tools/install-packages tests
  tools/build kvnode kvctl kvbench
fi
PATH=$PWD/build/prometheus/usr/bin:$PATH
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
dir=$scratch/cluster
names=(n1 n2 n3)
seconds=${RINGKV_DEMO_SECONDS:-3} rounds=3
trap 'tools/cluster destroy --dir "$dir"; rm -rf "$scratch"' EXIT
export no_proxy=127.0.0.1

tools/cluster up --dir "$dir" --nodes 3 --base-port "${RINGKV_DEMO_PORT:-26400}"
eval "$(tools/cluster env --dir "$dir")"
mapfile -t urls < <(for name in "${names[@]}"; do node_url "$dir/$name"; done)

# http URL FLAG…: curl, which fails for an error status and sends the path as it is.
http() { curl --silent --show-error --fail --path-as-is "$@"; }
# status_of URL FLAG…: prints the status, and keeps the headers and the body.
status_of() { curl --silent --show-error --dump-header "$scratch/headers" --output "$scratch/body" --write-out '%{http_code}' "$@"; }
last_context() { sed -n 's/^Ringkv-Context: \(.*\)\r$/\1/p' "$scratch/headers"; }

# --- keys

readme_lines_run() {
  local line count=0
  echo 'fail' >"$scratch/.curlrc"
  while IFS= read -r line; do
    CURL_HOME=$scratch bash -o pipefail -c "$line" </dev/null >/dev/null 2>"$scratch/said" ||
      { echo "$line: $(tail -n 1 "$scratch/said")"; return 1; }
    count=$((count + 1))
  done < <(grep '^curl .*RINGKV_URL' README.md)
  [ "$count" -gt 0 ]
}

# round_trip PATH KEY_B64 FILE: puts the file at one node, and reads it at another one and with kvctl.
round_trip() {
  http "${urls[0]}/v1/kv/$1" --request PUT --data-binary "@$3" >/dev/null &&
    http "${urls[1]}/v1/kv/$1" | cmp - "$3" &&
    "$bin/kvctl" get --key-b64 "$2" | cmp - "$3"
}

odd_keys_are_exact() {
  local key encoded
  for key in a//b ..; do
    echo "value of $key" >"$scratch/value"
    round_trip "$key" "$(printf %s "$key" | base64)" "$scratch/value" || return 1
  done
  encoded=$(printf '%%%02X' {0..255})
  round_trip "$encoded" "$(printf %b "${encoded//%/\\x}" | base64 -w0)" "$scratch/value"
}

extreme_values_are_exact() {
  local bytes
  for bytes in 0 $((16 << 20)); do
    head -c "$bytes" /dev/urandom >"$scratch/value"
    round_trip blob "$(printf blob | base64)" "$scratch/value" || return 1
  done
}

cart=$RINGKV_URL/v1/kv/demo-cart
put_cart() { http "$cart" --request PUT --header "Ringkv-Context: $1" --data-binary "$2" >/dev/null; }
two_puts_give_siblings() {
  put_cart none bread && same 200 "$(status_of "$cart")" &&
    put_cart "$(last_context)" bread,milk && put_cart "$(last_context)" bread,eggs && same 409 "$(status_of "$cart")"
}
a_put_ends_siblings() { put_cart "$(last_context)" bread,eggs,milk && same bread,eggs,milk "$(http "$cart")"; }

# --- metrics

promtool_is_silent() {
  local url said
  for url in "${urls[@]}"; do
    said=$(http "$url/metrics" | promtool check metrics 2>&1) || { echo "$said"; return 1; }
    same '' "$said" || return 1
  done
}

requests_total() {
  local url
  for url in "${urls[@]}"; do http "$url/metrics"; done | awk '/^ringkv_requests_total\{/ { sum += $2 } END { printf "%d\n", sum }'
}
puts_are_counted_once() {
  local before
  before=$(requests_total)
  http "$RINGKV_URL/v1/kv/counted-[1-1000]" --request PUT --data-binary v >/dev/null &&
    same 1000 $(($(requests_total) - before))
}

# --- speed

cpu_ticks() {
  local name
  for name in "${names[@]}"; do sed 's/.*) //' "/proc/$(node_pid "$dir/$name")/stat"; done | awk '{ sum += $12 + $13 } END { print sum }'
}

# gets FLAG…: prints the gets a second, and the CPU time of all nodes for one get in µs. That includes the second of warm-up.
gets() {
  local before line name
  before=$(cpu_ticks)
  line=$("$bin/kvbench" --json --no-load --workload get --connections 48 --depth 1 --duration "$seconds" "$@")
  for name in errors unknown misses; do same 0 "$(figure $name <<<"$line")" >&2 || return 1; done
  awk -v rate="$(figure ops_per_s <<<"$line")" -v ticks=$(($(cpu_ticks) - before)) -v hz="$(getconf CLK_TCK)" -v seconds="$seconds" \
    'BEGIN { printf "%d %.1f\n", rate, ticks / hz * 1e6 / (rate * (seconds + 1)) }'
}

claim_speed() {
  local round native by_http ratio native_rate native_cpu http_rate http_cpu
  "$bin/kvbench" --workload get --connections 16 --depth 16 --duration 1 >/dev/null
  settle "$dir"
  for ((round = 0; round < rounds; ++round)); do
    native=$(gets)
    by_http=$(gets --http "$(IFS=,; echo "${urls[*]#http://}")")
    awk '{ printf "%.2f %s\n", $3 / $1, $0 }' <<<"$native $by_http" >>"$scratch/rounds"
  done
  read -r ratio native_rate native_cpu http_rate http_cpu < <(sort -g "$scratch/rounds" | sed -n "$(((rounds + 1) / 2))p")
  claim "keep-alive gets reach $ratio of the native rate, and 0.6 is wanted: $http_rate against $native_rate a second, with \
$http_cpu against $native_cpu µs of the nodes' CPU time each (the median of $(cut -d' ' -f1 "$scratch/rounds" | xargs))" \
    awk -v ratio="$ratio" 'BEGIN { exit !(ratio >= 0.6) }'
}

if [ "${1:-}" = speed ]; then claim_speed; claims_end; fi

claim "the README's curl lines run as written" readme_lines_run
claim "keys with all 256 bytes, a//b and .. come back exact, also through kvctl" odd_keys_are_exact
claim "values of 0 bytes and 16 MiB come back exact, also through kvctl" extreme_values_are_exact
claim "two puts with one context give 409" two_puts_give_siblings
claim "a put with that answer's context ends it" a_put_ends_siblings
claim "promtool check metrics says nothing about any node" promtool_is_silent
claim "after 1,000 puts the nodes' requests_total have risen by exactly 1,000" puts_are_counted_once
claim_speed
tools/cluster down --dir "$dir"
claim "a real Prometheus scrapes a cluster, MemberDown fires after a kill, and every dashboard query returns data" \
  suite http/alerts_test.py RealPrometheus
claim "headless Chromium shows the console without an error or a foreign request" \
  suite http/console_test.py -k without_errors_or_foreign_requests
claim "it shows a killed node within 10 s" suite http/console_test.py -k killed_nodes_are_shown
claim "it shows a key named <img src=x onerror=alert(1)> as text" suite http/console_test.py -k is_shown_as_text

claims_end
