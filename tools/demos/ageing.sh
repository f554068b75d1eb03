# A cluster after many restarts, beside one that has had the same writes and no restart: the sizes of contexts, counters and
# floors, and the rate of puts. It takes five to ten minutes.
#
# Usage: tools/demo ageing [RESTARTS]      The default is 300, and the least is 30.
# shellcheck shell=bash disable=SC2317  # `claim` and `compare` call the functions that they are given.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/rates.sh

restarts=${1:-300}
if [[ ! $restarts =~ ^[1-9][0-9]{1,3}$ ]] || [ "$restarts" -lt 30 ]; then
  echo "tools/demo ageing: RESTARTS must be a number from 30 to 9999, not '$restarts'" >&2
  exit 2
fi
[ -n "${RINGKV_BIN:-}" ] || tools/build kvnode kvctl kvbench
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
base_port=${RINGKV_DEMO_PORT:-25700}
seconds=${RINGKV_DEMO_SECONDS:-3}
declare -A base_of=([new]=$base_port [aged]=$((base_port + 100))) increments=([new]=0 [aged]=0)
trap 'for name in new aged; do tools/cluster destroy --dir "$scratch/$name"; done; rm -rf "$scratch"' EXIT

# NAME is `new` or `aged` in all these functions, and NUMBER is that of a node.
ctl() { "$bin/kvctl" --node "127.0.0.1:$((base_of[$1] + 11))" "${@:2}"; }
# http NAME NUMBER PATH CURL-FLAG…
http() { curl -sSf -H 'Content-Type: application/json' "${@:4}" "http://127.0.0.1:$((base_of[$1] + 10 * $2 + 3))/v1/$3"; }
# largest NAME JQ-FILTER: of the statistics of all nodes.
largest() { for node in n1 n2 n3; do ctl "$1" --json stats $node; done | jq -s "map($2) | max"; }

# await COMMAND…: tries for two minutes.
await() {
  for _ in $(seq 600); do
    if "$@" >/dev/null 2>&1; then return 0; fi
    sleep 0.2
  done
  "$@"
}

# A new key inherits the context of what was deleted in its partition. These deletes reach each of the 16 partitions.
deletes=$(jq -nc '{ops: [range(100) | "job:\(.)" | {op: "put", key: ., value: "x"}, {op: "delete", key: .}]}')

# write NAME NUMBER: what each boot writes.
write() {
  await http "$1" "$2" 'kv/config?w=3' -X PUT -d value
  http "$1" "$2" batch -d "$deletes" >/dev/null
  ctl "$1" incr counter >/dev/null
  increments[$1]=$((increments[$1] + 1))
}

# age RESTARTS: goes on until there have been so many. Every second one follows a kill -9.
restarted=0
age() {
  local number ways=(stop kill)
  for ((; restarted < $1; ++restarted)); do
    number=$((restarted % 3 + 1))
    tools/cluster "${ways[restarted % 2]}" --dir "$scratch/aged" n$number 2>/dev/null
    tools/cluster start --dir "$scratch/aged" n$number 2>/dev/null
    await all_up
    write aged $number
    write new $number
  done
}
all_up() { for asked in 1 2 3; do http aged "$asked" status | jq -e 'all(.members[]; .state == "up")' || return 1; done; }

shares() { ctl "$1" --json explain counter | jq '[.replicas[] | [.versions[].state[] | select(startswith("share "))] | length] | max'; }

unretired() { largest aged "$restarted - .\"boots.retired\""; }

# Shares are folded by an increment, once the batch after theirs is closed.
is_retired() {
  ctl aged incr counter && increments[aged]=$((increments[aged] + 1))
  [ "$(unretired)" -le 6 ] &&
    [ "$(largest aged '."boots.batches" - ."boots.batches_closed"')" = 0 ] &&
    ctl aged explain counter | grep -F 'retired boots' && [ "$(shares aged)" -le 20 ]
}

# Up to six ended boots make no batch. A few more restarts then let the rows be compared.
retire_all() {
  await is_retired
  while [ "$(unretired)" -gt 0 ]; do
    age $((restarted + 7 - $(unretired)))
    await is_retired
  done
}

# row NAME TEXT: prints the sizes, and leaves them in variables.
row() {
  local number
  for number in 1 2 3; do write "$1" $number; done
  ctl "$1" wait converged --timeout 2m >/dev/null
  ctl "$1" purge >/dev/null
  new_key=$(http "$1" 1 "kv/new:$EPOCHREALTIME" -X PUT -d value | jq '.context | length')
  old_key=$(http "$1" 1 'kv/config?format=json' | jq '.context | length')
  share_count=$(shares "$1") floor=$(largest "$1" '."floors.entries"') erased=$(largest "$1" '."floors.erased_entries"')
  echo "| $2 | $new_key | $old_key | $share_count | $floor | $erased |"
}

# bench NAME COMMAND…: runs kvbench, or a function that does, against that cluster.
bench() {
  (eval "$(tools/cluster env --dir "$scratch/$1")" &&
    "${@:2}" --workload put --durability buffered --connections 48 --depth 1 --value-size 100 --keys 100000 --duration "$seconds")
}
rate() {
  local name
  for name in new aged; do RINGKV_NODE=127.0.0.1:$((base_of[$name] + 11)) settle "$scratch/$name"; done
  bench "$1" measure ops_per_s
}
new_rate() { rate new; }
aged_rate() { rate aged; }

for name in new aged; do
  # With slower anti-entropy, the last ended boot often misses its batch.
  three_nodes "$scratch/$name" "${base_of[$name]}" -- --partitions 16 --anti-entropy-interval 500ms
  for number in 1 2 3; do write $name $number; done
done
echo "| | context of a new key | of one that every boot has written | shares of a counter | entries in a floor | in \`erased\` |"
echo "|---|---|---|---|---|---|"
row new "no restart"
age 30
retire_all
row aged "$restarted restarts"
floor_at_30=$floor erased_at_30=$erased
age "$restarts"
retire_all
row aged "$restarted restarts"
echo

claim "both contexts have fewer than 500 characters" test "$new_key" -lt 500 -a "$old_key" -lt 500
claim "the counter has at most 20 shares" test "$share_count" -le 20
claim "the counter is exact: ${increments[aged]}" same "${increments[aged]}" "$(ctl aged get counter)"
claim "floors and erased have no more entries than after 30 restarts" test "$floor" -le "$floor_at_30" -a "$erased" -le "$erased_at_30"

for name in new aged; do bench $name "$bin/kvbench" >/dev/null 2>&1; done
if compare 5 new_rate aged_rate; then
  target "puts on the aged cluster reach $ratio of the new one's rate, and 0.95 is wanted: $measured against $base a second (the \
median of $ratios)" ratio_is '>=' 0.95
fi
claims_end
