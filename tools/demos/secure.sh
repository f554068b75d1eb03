# TLS and tokens: the set-up on three machines, the clients, what is refused, changes under load, and the price in speed.
# It takes about six minutes. `tools/demo secure speed` only measures the rates.
# shellcheck shell=bash disable=SC2317  # `claim` calls the functions that it is given.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/node.sh
. tools/lib/suites.sh

case ${1:-} in '' | speed) ;; *) echo "tools/demo secure: unknown argument '$1'; there is only: speed" >&2; exit 2 ;; esac
if [ -z "${RINGKV_BIN:-}" ]; then
  [ "${1:-}" = speed ] || tools/install-packages tests
  tools/build kvnode kvctl kvbench ringkv_shared
fi
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
base_port=${RINGKV_DEMO_PORT:-25400}
seconds=${RINGKV_DEMO_SECONDS:-3} rounds=5
trap 'for name in tls plain other; do tools/cluster destroy --dir "$scratch/$name"; done; rm -rf "$scratch"' EXIT
unset RINGKV_NODE RINGKV_CREDENTIALS RINGKV_TOKEN RINGKV_CA REDISCLI_AUTH
export no_proxy=127.0.0.1

# up NAME PORT FLAG…
up() {
  tools/cluster up --dir "$scratch/$1" --base-port "$2" "${@:3}" 2>"$scratch/said" || { cat "$scratch/said" >&2; return 1; }
}
# within NAME COMMAND…: runs the command with the variables of that cluster.
within() { (eval "$(tools/cluster env --dir "$scratch/$1")" && "${@:2}"); }
admin() { within tls "$bin/kvctl" "$@"; }

# --- speed

# rate NAME WORKLOAD: prints the requests a second. It fails if a request did.
rate() {
  local line name
  for name in plain tls; do within "$name" settle "$scratch/$name"; done
  line=$(within "$1" "$bin/kvbench" --json --no-load --workload "$2" --durability buffered --connections 48 --depth 1 \
    --value-size 100 --keys 100000 --duration "$seconds") || return 1
  for name in errors unknown misses; do same 0 "$(figure $name <<<"$line")" >&2 || return 1; done
  figure ops_per_s <<<"$line"
}

claim_rate() {
  local round ratio plain tls
  for ((round = 0; round < rounds; ++round)); do
    plain=$(rate plain "$1")
    tls=$(rate tls "$1")
    awk '{ printf "%.2f %d %d\n", $1 / $2, $1, $2 }' <<<"$tls $plain" >>"$scratch/$1"
  done
  read -r ratio tls plain < <(sort -g "$scratch/$1" | sed -n "$(((rounds + 1) / 2))p")
  target "$1s over TLS reach $ratio of the plain rate, and 0.75 is wanted: $tls against $plain a second (the median of \
$(cut -d' ' -f1 "$scratch/$1" | xargs))" awk -v ratio="$ratio" 'BEGIN { exit !(ratio >= 0.75) }'
}

claim_speed() {
  local name
  up plain $((base_port + 100)) --nodes 3
  up tls "$base_port" --nodes 3 --tls
  for name in plain tls; do
    within "$name" "$bin/kvbench" --workload get --connections 16 --depth 16 --value-size 100 --keys 100000 --duration 1 >/dev/null
  done
  claim_rate get
  claim_rate put
}

if [ "${1:-}" = speed ]; then claim_speed; claims_end; fi

# --- clients

ca=$scratch/tls/tls/ca.pem
shop() { "$bin/kvctl" --credentials "$scratch/shop.json" "$@"; }

kvctl_works() {
  admin token create shop --role write --out "$scratch/shop.json" && shop put greeting hello && same hello "$(shop get greeting)"
}

curl_works() {
  local url
  url=$(node_url "$scratch/tls/n2" https)/v1/kv/by-curl
  curl --silent --show-error --fail --config "$scratch/tls/tls/curl.conf" --request PUT --data-binary hello "$url" >/dev/null &&
    same hello "$(shop get by-curl)"
}

redis_cli_works() {
  local command=(redis-cli -u "$(node_redis_url "$scratch/tls/n3" rediss)" --cacert "$ca" set by-redis-cli hello)
  [[ $("${command[@]}") == NOAUTH* ]] && same OK "$(REDISCLI_AUTH=$(jq -r .token "$scratch/shop.json") "${command[@]}")" &&
    same hello "$(shop get by-redis-cli)"
}

an_embedded_peer_works() {
  admin join-token create | RINGKV_LIBRARY=${RINGKV_LIBRARY:-$bin/../lib/libringkv.so.0} PYTHONPATH=python python3 -B -c '
import sys, ringkv
with ringkv.open(sys.argv[1], name="embedded", peer_address="127.0.0.1:0", join=[sys.argv[2]], join_token=input()) as db:
    db.wait_until_joined()
    db.put("by-peer", db.get("greeting").values[0])
' "$scratch/embedded" "127.0.0.1:$((base_port + 10))" && same hello "$(shop get by-peer)"
}

# handshake PORT FLAG
handshake() { openssl s_client -connect "127.0.0.1:$1" -CAfile "$ca" -verify_return_error "$2" </dev/null >/dev/null 2>&1; }
only_tls_1_3_works() {
  local port
  for port in $((base_port + 10)) $((base_port + 11)) $((base_port + 12)) $((base_port + 13)); do
    handshake "$port" -tls1_3 || { echo "port $port refuses TLS 1.3"; return 1; }
    ! handshake "$port" -tls1_2 || { echo "port $port accepts TLS 1.2"; return 1; }
  done
}

# --- refusals

# refused PATTERN COMMAND…: the command ends with FORBIDDEN, and its message matches.
refused() {
  local said code=0
  said=$("${@:2}" 2>&1) || code=$?
  echo "  $said"
  same 5 "$code" && grep -Eq "$1" <<<"$said"
}

a_revoked_token_is_refused() { shop get greeting >/dev/null && admin token revoke shop && refused 'token' shop get greeting; }
the_wrong_bucket_is_refused() { admin bucket create payroll && refused 'read.*payroll.*shop' shop get --bucket payroll salary; }
another_ca_is_refused() {
  up other $((base_port + 200)) --nodes 1 --tls &&
    refused 'CA' "$bin/kvctl" --credentials "$scratch/other/tls/admin.json" --node "$(node_address "$scratch/tls/n1")" get greeting
}

claim "docs/deployment.md, and one kvnode command on each machine, set up a cluster on three network namespaces" \
  suite security/deployment_test.py

up tls "$base_port" --nodes 3 --tls
claim "kvctl writes and reads with a credentials file" kvctl_works
claim "curl writes with the CA and a token" curl_works
claim "redis-cli writes over TLS with a token, and is refused without one" redis_cli_works
claim "openssl s_client -tls1_2 fails on the peer, client, Redis and HTTP ports, and -tls1_3 succeeds" only_tls_1_3_works
claim "an embedded peer joins with a join token, reads and writes" an_embedded_peer_works
claim "a relay between two nodes sees no key or value" suite security/peers_test.py Eavesdropper

claim "a client without a token is refused" \
  refused 'token' "$bin/kvctl" --node "$(node_address "$scratch/tls/n1")" --ca "$ca" get greeting
claim "a token is refused in the wrong bucket" the_wrong_bucket_is_refused
claim "a revoked token is refused" a_revoked_token_is_refused
claim "a client with another cluster's CA refuses the nodes" another_ca_is_refused
for name in tls other; do tools/cluster destroy --dir "$scratch/$name"; done
claim "a removed node's directory is refused" suite security/removal_test.py -k a_removed_node_is_refused
claim "a member's key is refused under another member's id" suite security/peers_test.py -k cannot_greet_as_another

claim "no request fails while the nodes renew their certificates" suite security/under_load_test.py -k renew
claim "no request fails while the nodes reload their PKI files" suite security/under_load_test.py -k reload
claim "no request fails through a CA rotation" suite security/removal_test.py Rotation
claim "no request fails while a cluster of the previous release is upgraded, enables TLS and requires it" suite compatibility/tls_upgrade_test.py
claim "a relay sees the keys of a plain cluster, and none after kvctl tls enable" suite security/migration_test.py
claim_speed

claims_end
