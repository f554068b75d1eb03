# The Redis port: its replies against redis-server's, counters and sets under faults, real clients, and the simulator.
# It takes about nine minutes.
# shellcheck shell=bash disable=SC2317  # `claim` calls the functions that it is given.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/rates.sh # It drops the caller's logins from the environment.
. tools/lib/suites.sh

[ $# -eq 0 ] || { echo "tools/demo redis: unknown argument '$1'; it takes none" >&2; exit 2; }
if [ -z "${RINGKV_BIN:-}" ]; then
  tools/install-packages tests
  tools/build kvnode kvctl kvbench kvsim simulation_planted
fi
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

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

claims_end
