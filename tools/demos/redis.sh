# The Redis port: its replies against redis-server's, counters and sets under faults, real clients, the simulator, and its speed.
# It takes about ten minutes. `tools/demo redis speed` only measures the rates, in about a minute.
# shellcheck shell=bash disable=SC2317  # `claim` calls the functions that it is given.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/node.sh
. tools/lib/rates.sh
. tools/lib/suites.sh

case ${1:-} in '' | speed) ;; *) echo "tools/demo redis: unknown argument '$1'; there is only: speed" >&2; exit 2 ;; esac
if [ -z "${RINGKV_BIN:-}" ]; then
  tools/build kvnode kvctl kvbench
  if [ "${1:-}" != speed ]; then
    tools/install-packages tests
    tools/build kvsim simulation_planted
  fi
fi
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
dir=$scratch/cluster
seconds=${RINGKV_DEMO_SECONDS:-3} keys=50000
trap 'tools/cluster destroy --dir "$dir"; rm -rf "$scratch"' EXIT

# --- speed

rate() {
  settle "$dir"
  measure ops_per_s --connections 48 --depth 1 --value-size 100 --keys "$keys" --duration "$seconds" "$@"
}
native_rate() { rate --workload "$@"; }
redis_rate() { rate --workload "$1" --resp "$resp_addresses"; }

# claim_rate COMMAND NATIVE_NAME WORKLOAD [NATIVE_FLAG]
claim_rate() {
  compare 3 native_rate redis_rate "${@:3}" || return 0
  target "$1 reaches $ratio of the rate of $2, and 0.8 is wanted: $measured against $base a second (the median of $ratios)" \
    ratio_is '>=' 0.8
}

claim_speed() {
  local name
  three_nodes "$dir" "${RINGKV_DEMO_PORT:-24400}" -- --durability buffered
  eval "$(tools/cluster env --dir "$dir")"
  resp_addresses=$(for name in n1 n2 n3; do node_redis_url "$dir/$name"; done | sed 's|^redis://||' | paste -sd,)
  "$bin/kvbench" --workload get --connections 16 --depth 16 --value-size 100 --keys "$keys" --duration 0.1 >/dev/null
  claim_rate GET "a native get" get
  claim_rate SET "a native put that reads first" put --read-first
}

if [ "${1:-}" = speed ]; then claim_speed; claims_end; fi

# --- behaviour

# quietly COMMAND…: shows the end of its output only if it fails.
quietly() { "$@" >"$scratch/said" 2>&1 || { tail -n 30 "$scratch/said"; return 1; }; }

claim "100,000 random commands get the same replies as from redis-server, in RESP2" suite redis/comparison_test.py Random.test_resp2
claim "100,000 random commands get the same replies as from redis-server, in RESP3" suite redis/comparison_test.py Random.test_resp3
SPLIT_COMMANDS=50000 claim "100,000 more, half in each protocol, get the same replies when they are split at every byte" \
  suite redis/comparison_test.py -k split_at_every_byte
claim "the edge cases of every offered command get the replies of redis-server" suite redis/comparison_test.py EdgeCases
claim "malformed input gets the errors of redis-server" suite redis/comparison_test.py RawInput
claim "redis-cli, redis-benchmark and the clients of Python, Ruby and npm work unchanged" suite redis/clients_test.py
claim "8 clients at 3 nodes send 100,000 INCRs and as many SADDs while owners are killed and cut off; none is lost or counted twice" \
  suite redis/faults_test.py
sed -n 's/^increments: /   increments: /p' "$scratch/suite"
claim "without faults, exactly one of 50 concurrent SET NX wins" suite redis/cluster_test.py -k set_nx
claim "an Express session outlives the node that it used" suite redis/express_example_test.py Logins
claim "in the simulator, the scenarios of updates and of the Redis port pass" quietly \
  "$bin/simulation_planted" --gtest_filter='Updates.*:RespPort.*'
claim "in the simulator, counters, hashes and sets survive 6 seeds of random faults" quietly \
  "$bin/kvsim" --updates --seeds 6 --minutes 5 --jobs "$(nproc)"
RINGKV_CAUGHT_BY=Updates. claim "each planted fault of updates is caught by its scenario" \
  suite planted_test.py Planted.test_each_is_caught
claim_speed

claims_end
