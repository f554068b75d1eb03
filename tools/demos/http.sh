# The HTTP port: keys with curl, siblings, metrics in a real Prometheus, and the console in headless Chromium.
# shellcheck shell=bash
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/rates.sh # It drops the caller's logins from the environment.
. tools/lib/suites.sh

[ $# -eq 0 ] || { echo "tools/demo http: unknown argument '$1'; it takes none" >&2; exit 2; }
if [ -z "${RINGKV_BIN:-}" ]; then
  tools/install-packages tests
  tools/build kvnode kvctl kvbench
fi
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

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

claims_end
