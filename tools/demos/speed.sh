# How fast: the table of `kvbench --compare`, then each figure as a ratio to what was measured beside it, three rounds, their
# median. A missed target does not fail the demo. Takes about ten minutes; of a machine that does other work at the same time the
# ratios are rougher, never the figures of another one.
#
# Other numbers of nodes, connections and keys: tools/demo growth. Gets inside a process: micro_bench.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/node.sh

tools/build kvnode kvctl kvbench bare_limit
bin=$PWD/build/release/bin
scratch=$(mktemp -d)
base_port=${RINGKV_DEMO_PORT:-28400}
seconds=${RINGKV_DEMO_SECONDS:-3} rounds=3
redis_pid=
trap 'tools/cluster destroy --dir "$scratch/three"; tools/cluster destroy --dir "$scratch/five"
      [ -z "$redis_pid" ] || kill "$redis_pid" 2>/dev/null || true; rm -rf "$scratch"' EXIT

# --- measuring

quotient() { awk -v a="$1" -v b="$2" 'BEGIN { if (a != "" && b > 0) printf "%.3f\n", a / b }'; }
median() { sort -g | awk '{ value[NR] = $1 } END { print value[int((NR + 1) / 2)] }'; }

# note MEASURE NUMBER: one round's. Where a command has failed there is none, and no target may be judged by that.
note() {
  [[ $2 =~ ^[0-9][0-9.]*$ ]] || { echo "tools/demo speed: $1 wasn't measured" >&2; exit 1; }
  echo "$2" >>"$scratch/$1"
}

# up NAME NODES PORT: an empty cluster, as the bare limit has one for each run.
up() {
  ring=$scratch/$1
  tools/cluster destroy --dir "$ring"
  tools/cluster up --dir "$ring" --nodes "$2" --base-port "$3" 2>>"$scratch/said" || { tail -n 3 "$scratch/said" >&2; return 1; }
  eval "$(tools/cluster env --dir "$ring")"
}

note_differences() { note differences "$("$bin/kvctl" --json repair | figure differences)"; }

# renew: three empty nodes for those that were measured.
renew() { note_differences; up three 3 "$base_port"; }

# load SIZE: all keys, for gets.
load() { "$bin/kvbench" --workload get --connections 16 --depth 16 --value-size "$1" --keys 100000 --duration 0.1 >/dev/null 2>>"$scratch/said"; }

# bare WORKLOAD DEPTH SIZE, ours WORKLOAD DEPTH SIZE FLAG…: a line of JSON. The bare limit is the buffered one throughout.
# `lasting` says how many seconds, where it matters.
bare() {
  settle "$ring"
  "$bin/bare_limit" run --json --workload "$1" --connections 48 --depth "$2" --value-size "$3" --keys 100000 --duration "${seconds}s"
}
ours() {
  local line name
  settle "$ring"
  line=$("$bin/kvbench" --json --no-load --workload "$1" --connections 48 --depth "$2" --value-size "$3" --keys 100000 \
    --duration "${lasting:-$seconds}" "${@:4}" 2>>"$scratch/said") || { tail -n 3 "$scratch/said" >&2; return 1; }
  for name in errors unknown misses; do note failed "$(figure $name <<<"$line")"; done
  echo "$line"
}

# pair NAME WORKLOAD DEPTH SIZE DURABILITY…: one after the other; each further durability against the same bare limit. Puts
# begin with an empty store, on both sides.
pair() {
  local name=$1 workload=$2 depth=$3 size=$4 limit line durability
  limit=$(bare "$workload" "$depth" "$size")
  note "$name-bare-p99" "$(figure p99_us <<<"$limit")"
  for durability in "${@:5}"; do
    [ "$workload" = get ] || renew
    line=$(ours "$workload" "$depth" "$size" --durability "$durability")
    note "$name-$durability-ops" "$(figure ops_per_s <<<"$line")"
    note "$name-$durability-p99" "$(figure p99_us <<<"$line")"
    note "$name-$durability" "$(quotient "$(figure ops_per_s <<<"$line")" "$(figure ops_per_s <<<"$limit")")"
    note "$name-$durability-tail" "$(quotient "$(figure p99_us <<<"$line")" "$(figure p99_us <<<"$limit")")"
  done
}
sum() { awk '{ sum += $1 } END { print sum + 0 }' "$scratch/$1"; }
last() { tail -n 1 "$scratch/$1"; }

# At half of what was just reached, from the intended start, with values that fill memtables.
half_rate() {
  local rate
  rate=$(awk -v ops="$(last put1k-buffered-ops)" 'BEGIN { printf "%d", ops / 2 }')
  note half-p999 "$(lasting=10 ours put 1 1024 --durability buffered --rate "$rate" | figure p999_us)"
}

redis_get() {
  local ops
  settle "$ring"
  "$redis" --port $((base_port + 90)) --bind 127.0.0.1 --save '' --appendonly no --dir "$scratch" >"$scratch/redis" 2>&1 &
  redis_pid=$!
  for _ in $(seq 100); do grep -q 'Ready to accept' "$scratch/redis" && break; sleep 0.05; done
  ops=$(redis-benchmark -p $((base_port + 90)) -c 50 -d 100 -n 200000 -t set,get --csv | tail -n 1 | cut -d, -f2 | tr -d '"')
  kill "$redis_pid"
  wait "$redis_pid" || true
  redis_pid=
  note put-to-redis "$(quotient "$(last put-d1-buffered-ops)" "$ops")"
  note get-to-redis "$(quotient "$(last get-d1-buffered-ops)" "$ops")"
}

# Of each of the three, ten seconds after the start: nobody asks anything.
idle() {
  local name pid before
  declare -A before=()
  sleep 10
  for name in n1 n2 n3; do
    pid=$(node_pid "$scratch/three/$name")
    note idle-megabytes "$(awk '/^VmRSS/ { printf "%.1f", $2 * 1.024 / 1000 }' "/proc/$pid/status")"
    before[$name]=$(ticks "$pid")
  done
  sleep 10
  for name in n1 n2 n3; do
    pid=$(node_pid "$scratch/three/$name")
    note idle-percent "$(awk -v ticks=$(($(ticks "$pid") - before[$name])) -v hz="$(getconf CLK_TCK)" \
      'BEGIN { printf "%.2f", ticks * 100 / hz / 10 }')"
  done
}
ticks() { sed 's/.*) //' "/proc/$1/stat" | awk '{ print $12 + $13 }'; }

# slow WORKLOAD: p99 with one node in five frozen for 200 ms of every second, and without.
slow() {
  local base line pid freezer
  base=$(lasting=5 ours "$1" 1 100 --rate 1000 | figure p99_us)
  pid=$(node_pid "$scratch/five/n5")
  (while kill -STOP "$pid"; do sleep 0.2; kill -CONT "$pid"; sleep 0.8; done) 2>/dev/null &
  freezer=$!
  line=$(lasting=5 ours "$1" 1 100 --rate 1000)
  kill "$freezer"
  wait "$freezer" 2>/dev/null || true
  kill -CONT "$pid"
  note "slow-$1" "$(quotient "$(figure p99_us <<<"$line")" "$base")"
}

# --- judging

# show TEXT MEASURE [at-least|at-most WANTED]: one line of the table, from all rounds.
show() {
  local measured=- met='' rule=${3:-}
  [ ! -s "$scratch/$2" ] || measured=$(median <"$scratch/$2")
  if [ -n "$rule" ]; then
    met=ok
    awk -v is="$measured" -v wanted="$4" -v rule="$rule" 'BEGIN { exit !(rule == "at-least" ? is >= wanted : is <= wanted) }' ||
      met=missed
  fi
  echo "| $met | $1 | ${rule/-/ } ${4:-} | $measured | $(xargs 2>/dev/null <"$scratch/$2") |"
}

up three 3 "$base_port"
idle
"$bin/kvctl" bucket create exact --conflict consistent >/dev/null
"$bin/kvbench" --compare --bucket exact --connections 48 --depth 1 --value-size 100 --keys 100000 --duration "$seconds"
echo

redis=$(command -v redis-server || true)
[ -n "$redis" ] || echo "redis isn't installed, the ratios to it aren't measured: apt-get install redis-server"
for ((round = 1; round <= rounds; ++round)); do
  echo "round $round of $rounds" >&2
  renew
  load 100
  pair get-d1 get 1 100 buffered
  pair get-d16 get 16 100 buffered
  pair put-d1 put 1 100 buffered synced
  [ -z "$redis" ] || redis_get
  pair put-d16 put 16 100 buffered synced
  note synced-tail "$(quotient "$(last put-d1-synced-p99)" "$(last put-d1-buffered-p99)")"
  renew
  load 1024
  pair get1k get 1 1024 buffered
  pair put1k put 1 1024 buffered
  half_rate
done
note_differences
tools/cluster destroy --dir "$scratch/three"

up five 5 $((base_port + 100))
load 100
for ((round = 1; round <= rounds; ++round)); do slow get; slow put; done

echo "| | figure | target | median | all rounds |"
echo "|---|---|---|---|---|"
show 'put, buffered, to the bare limit, 1 under way' put-d1-buffered at-least 0.55
show 'put, buffered, 16 under way' put-d16-buffered
show 'put, synced, to the same limit, 1 under way' put-d1-synced
show 'put, synced, 16 under way' put-d16-synced
show 'get, 1 under way' get-d1-buffered at-least 0.85
show 'get, 16 under way' get-d16-buffered
show 'put, buffered, 1 KiB, 1 under way' put1k-buffered
show 'get, 1 KiB, 1 under way' get1k-buffered
show 'p99 of puts, to that of the bare limit, 1 under way' put-d1-buffered-tail
show 'p99 of gets, to that of the bare limit, 1 under way' get-d1-buffered-tail
show 'p99 of synced puts, to that of buffered ones' synced-tail
show 'p99.9 of puts of 1 KiB in µs, at half the rate' half-p999 at-most 10000
show 'put, to the GET of redis-benchmark -c 50 -d 100' put-to-redis
show 'get, to the GET of redis-benchmark -c 50 -d 100' get-to-redis
show 'MB resident of an idle node' idle-megabytes
show 'per cent of a core of an idle node' idle-percent
show 'p99 of gets, one node in five frozen 200 ms a second, to that without' slow-get
show 'p99 of puts, one node in five frozen 200 ms a second, to that without' slow-put
echo
claim "all copies are equal after it: kvctl repair finds $(sum differences) differences" same 0 "$(sum differences)"
claim "no figure leaves out a request: $(sum failed) failed, had an unknown outcome or found no value" same 0 "$(sum failed)"

claims_end
