# Backups, restores and ordinary files: other cluster sizes, faults, damage, and the price for clients.
# `tools/demo backup speed` only measures the clients' p99 beside a backup. `tools/demo backup fuzz` fuzzes the readers.
# `tools/demo backup moment` measures what a moment costs: the pause, the longest put, and the disk that the pins keep.
# shellcheck shell=bash disable=SC2317  # `claim` calls the functions that it is given.
set -euo pipefail
cd "$(dirname "$0")/../.."
. tools/lib/claims.sh
. tools/lib/measure.sh
. tools/lib/rates.sh
. tools/lib/suites.sh

case ${1:-} in
  '' | speed | moment | fuzz) ;;
  *) echo "tools/demo backup: unknown argument '$1'; there are: speed, moment, fuzz" >&2; exit 2 ;;
esac

# fuzz NAME
fuzz() {
  local corpus=build/fuzz/corpus/$1 seeds=()
  mkdir -p "$corpus"
  [ ! -d "tests/fuzz/$1.seeds" ] || seeds=("tests/fuzz/$1.seeds")
  "build/fuzz/bin/$1" -max_total_time="${RINGKV_DEMO_SECONDS:-30}" -max_len=65536 -timeout=10 -verbosity=0 \
    -artifact_prefix="build/fuzz/$1-" "$corpus" "${seeds[@]}"
}

if [ "${1:-}" = fuzz ]; then
  tools/build --preset fuzz backup_fuzz file_rows_fuzz
  claim "fuzzing finds no fault in the readers of manifests and of a backup's lines" fuzz backup_fuzz
  claim "fuzzing finds no fault in the readers of JSON lines and CSV" fuzz file_rows_fuzz
  claims_end
fi

if [ -z "${RINGKV_BIN:-}" ]; then
  tools/build kvnode kvctl kvbench
  [ -n "${1:-}" ] || tools/build test_clients
fi
bin=${RINGKV_BIN:-$PWD/build/release/bin}
scratch=$(mktemp -d)
dir=$scratch/cluster
keys=${RINGKV_DEMO_KEYS:-100000} seconds=${RINGKV_DEMO_SECONDS:-5}
backing_up=
trap 'stop_backups || true; tools/cluster destroy --dir "$dir"; rm -rf "$scratch"' EXIT

# --- speed

# Prints the p99 of a light load, in microseconds.
p99() { measure p99_us --keys "$keys" --value-size 1000 --workload mixed --connections 4 --depth 16 --rate 1000 --duration "$seconds"; }

# Makes one full backup after another at the default rate, so that one is running during a whole measurement.
start_backups() {
  rm -f "$scratch/stop"
  while [ ! -e "$scratch/stop" ]; do
    rm -rf "$scratch/backups"
    "$bin/kvctl" backup create "$scratch/backups" >"$scratch/said" 2>&1 || { cat "$scratch/said" >&2; exit 1; }
  done &
  backing_up=$!
}

stop_backups() {
  local process=$backing_up
  backing_up=
  [ -z "$process" ] || { touch "$scratch/stop" && wait "$process"; }
}

usual_p99() { settle "$dir" && p99; }
p99_beside_backups() { start_backups && p99 && stop_backups; }

claim_speed() {
  three_nodes "$dir" "${RINGKV_DEMO_PORT:-23400}"
  eval "$(tools/cluster env --dir "$dir")"
  "$bin/kvbench" --keys "$keys" --value-size 1000 --workload get --connections 8 --depth 16 --duration 1 >/dev/null
  "$bin/kvctl" wait converged --timeout 5m >/dev/null
  compare 3 usual_p99 p99_beside_backups || return 0
  target "beside a backup the clients' p99 is $ratio times the usual, and at most 2 is wanted: $measured against $base us \
(the median of $ratios)" ratio_is '<=' 2
}

if [ "${1:-}" = speed ]; then claim_speed; claims_end; fi

# --- the price of a moment

longest_put() { measure max_us --keys "$keys" --workload put --connections 4 --depth 16 --rate 1000 --warm-up 0.5 --duration 3; }

# The measurement covers the cut and the start of the copy. The backup is then killed, so its pins stay for their lease.
longest_put_beside_backup() {
  (sleep 1 && exec timeout 3 "$bin/kvctl" backup create "$scratch/backups" --full --moment require >/dev/null) &
  longest_put && { wait $! || [ $? = 124 ]; }
}

compacted_mib() { "$bin/kvctl" compact n1 --timeout 2m >/dev/null && echo $(($(total engine.table_bytes n1) >> 20)); }

# wait_for_pins COUNT
wait_for_pins() {
  for _ in $(seq 100); do [ "$(total cuts.pins n1)" != "$1" ] || return 0; sleep 0.1; done
  same "$1" "$(total cuts.pins n1)"
}

# A dump keeps its cut for as long as nobody reads its output.
show_pinned_disk() {
  local rate pinned unpinned
  "$bin/kvctl" dump --moment 2>"$scratch/said" | { until [ -e "$scratch/stop" ]; do sleep 0.1; done; cat >/dev/null; } &
  backing_up=$!
  wait_for_pins 1
  rate=$(measure ops_per_s --keys "$keys" --workload put --connections 8 --depth 16 --warm-up 0.1 --duration $((2 * seconds)))
  pinned=$(compacted_mib)
  wait_for_pins 1
  stop_backups
  wait_for_pins 0
  unpinned=$(compacted_mib)
  echo "ok after $((2 * seconds)) s with ${rate%.*} puts a second over $keys keys of 100 bytes, a node's pin keeps $((pinned - unpinned)) MiB:" \
    "its compacted tables have $pinned MiB with it, and $unpinned MiB without"
}

claim_moment() {
  local held_us holds pause_us
  keys=${RINGKV_DEMO_KEYS:-1000000}
  three_nodes "$dir" "${RINGKV_DEMO_PORT:-23400}"
  eval "$(tools/cluster env --dir "$dir")"
  "$bin/kvbench" --keys "$keys" --workload get --connections 8 --depth 64 --duration 1 >/dev/null
  show_pinned_disk
  settle "$dir"
  held_us=$(total cuts.held_us n1 n2 n3) holds=$(total cuts.holds n1 n2 n3)
  compare 3 longest_put longest_put_beside_backup || return 0
  held_us=$(($(total cuts.held_us n1 n2 n3) - held_us)) holds=$(($(total cuts.holds n1 n2 n3) - holds))
  pause_us=$((held_us / holds))
  target "a member pauses its commits for $pause_us us, and less than 50 ms is wanted (the mean of $holds holds)" [ "$pause_us" -lt 50000 ]
  echo "ok at 1,000 puts a second, the longest takes $measured us while a backup begins, and $base us without one (the median of $ratios)"
}

if [ "${1:-}" = moment ]; then claim_moment; claims_end; fi

# --- behaviour

claim "backups and dumps under transfers have the right sum, also with a dead node" suite backup/moment_test.py -k right_sum
claim "the quickstart's data and every kind of key go from 5 nodes into 1, and into 3 with other partitions; dumps and digests are equal" \
  suite backup/cluster_test.py OtherShapes
claim "a backup under load, with a node killed and another joining, has every write that was acknowledged before it began" \
  suite backup/cluster_test.py UnderLoad
claim "with 1 % of the keys changed or deleted, a backup writes at most 3 % of the full one's bytes; with none, it reads no record" \
  suite backup/create_test.py -k cost_follows_the_changes
claim "after everything is deleted and purged, a restore into the same cluster brings all keys back, and they outlast a repair" \
  suite backup/cluster_test.py -k deleted_and_purged
claim "kill -9 of a backup at random points spoils nothing, and the rerun finishes" suite backup/create_test.py -k kills
claim "kill -9 of a prune at random points spoils nothing, and the rerun finishes" suite backup/directory_test.py -k kills
claim "kill -9 of a restore at random points spoils nothing, and the rerun finishes" suite backup/restore_test.py -k kill
claim "verify names a flipped bit, a cut file and a missing parent, and restore then writes nothing" \
  suite backup/restore_test.py Damage
claim "verify refuses wrong lines, and a manifest that names a file outside its folder" suite backup/directory_test.py Verifying
claim "files written by Python's csv module load exactly, in each dialect and encoding" suite files/table_test.py Dialects
claim_speed
echo "not run: the price of a moment with a million keys; tools/demo backup moment measures it"
echo "not run: the fuzzers of lines, CSV and manifests need a build with clang; tools/demo backup fuzz runs them"

claims_end
