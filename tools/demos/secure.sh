# TLS and tokens: the set-up on three machines, the clients, what is refused, changes under load, and the price in speed.
# It takes about six minutes. `tools/demo secure speed` only measures the rates.
# shellcheck shell=bash disable=SC2317  # `claim` calls the functions that it is given.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/rates.sh
. tools/lib/suites.sh

case ${1:-} in '' | speed) ;; *) echo "tools/demo secure: unknown argument '$1'; there is only: speed" >&2; exit 2 ;; esac
if [ -z "${RINGKV_BIN:-}" ]; then
  [ "${1:-}" = speed ] || tools/install-packages tests
  tools/build kvnode kvctl kvbench ringkv_shared
fi
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
base_port=${RINGKV_DEMO_PORT:-25400}
seconds=${RINGKV_DEMO_SECONDS:-3}
trap 'for name in tls plain; do tools/cluster destroy --dir "$scratch/$name"; done; rm -rf "$scratch"' EXIT

# --- speed

# within NAME COMMAND…: runs the command with the variables of that cluster.
within() { (eval "$(tools/cluster env --dir "$scratch/$1")" && "${@:2}"); }

# rate NAME WORKLOAD
rate() {
  local name
  for name in plain tls; do within "$name" settle "$scratch/$name"; done
  within "$1" measure ops_per_s --workload "$2" --durability buffered --connections 48 --depth 1 --value-size 100 --keys 100000 \
    --duration "$seconds"
}
plain_rate() { rate plain "$1"; }
tls_rate() { rate tls "$1"; }

claim_speed() {
  local name workload
  three_nodes "$scratch/plain" $((base_port + 100))
  three_nodes "$scratch/tls" "$base_port" --tls
  for name in plain tls; do
    within "$name" "$bin/kvbench" --workload get --connections 16 --depth 16 --value-size 100 --keys 100000 --duration 1 >/dev/null
  done
  for workload in get put; do
    compare 5 plain_rate tls_rate $workload || continue
    target "${workload}s over TLS reach $ratio of the plain rate, and 0.75 is wanted: $measured against $base a second (the median \
of $ratios)" ratio_is '>=' 0.75
  done
}

if [ "${1:-}" = speed ]; then claim_speed; claims_end; fi

# --- behaviour

claim "docs/deployment.md, and one kvnode command on each machine, set up a cluster on three network namespaces" \
  suite security/deployment_test.py
claim "kvctl writes and reads with a credentials file" suite security/set_up_test.py -k credentials_file_is_all
claim "curl reads with the CA and a token" suite security/cluster_tool_test.py -k clients_get_credentials
claim "redis-cli writes over TLS with a token, and no command works without one" \
  suite redis/security_test.py -k redis_cli_with_tls -k nothing_works_before_auth
claim "TLS 1.2 fails on the peer, client and HTTP ports" suite security/ports_test.py -k no_port_speaks_tls_1_2
claim "TLS 1.2 fails on the Redis port" suite redis/security_test.py -k tls_1_2
claim "an embedded peer joins with a join token and reads" suite python/security_test.py -k peer_joins_with_a_join_token
claim "a relay between two nodes sees no key or value" suite security/peers_test.py Eavesdropper

claim "a client without a token is refused" suite security/ports_test.py -k opens_the_client_port_without_a_token
claim "a token is refused in the wrong bucket" suite security/roles_test.py -k refused_by_name_elsewhere
claim "a revoked token is refused" suite security/kvctl_test.py -k test_a_token_is_printed_listed_and_revoked
claim "a client with another CA refuses the nodes" suite security/kvctl_test.py -k a_refused_login
claim "a removed node's directory is refused" suite security/removal_test.py -k a_removed_node_is_refused
claim "a member's key is refused under another member's id" suite security/peers_test.py -k cannot_greet_as_another

claim "no request fails while the nodes renew their certificates" suite security/under_load_test.py -k renew
claim "no request fails while the nodes reload their PKI files" suite security/under_load_test.py -k reload
claim "no request fails through a CA rotation" suite security/removal_test.py Rotation
claim "a relay sees the keys of a plain cluster, and none after kvctl tls enable" suite security/migration_test.py
claim_speed

claims_end
