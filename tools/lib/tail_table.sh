# shellcheck shell=bash disable=SC2034,SC2154
# Measures the tail latency of a light load on three nodes: calm, and beside each kind of background work. Each run
# uses a new cluster, and takes about two minutes. tools/demos/catchup.sh sources this file.

fill_keys() { bench --workload get --connections 8 --depth 16 --duration 0.1 --warm-up 0.1 >/dev/null; }

# Empties the memtables, so that no measurement meets a flush by chance.
rest() {
  "$bin/kvctl" wait converged --timeout 5m >/dev/null
  "$bin/kvctl" compact >/dev/null
}

# measure NAME: appends "p50 p99 p99.9 ratio failures" to the file of that name. The first call of a run is the calm one.
measure() {
  local line p99
  line=$(light_load) || true
  p99=$(figure p99_us <<<"$line")
  calm_p99=${calm_p99:-$p99}
  echo "$(figure p50_us <<<"$line") $p99 $(figure p999_us <<<"$line") $((1000 * p99 / calm_p99))" \
    "$(($(figure errors <<<"$line") + $(figure unknown <<<"$line") + $(figure misses <<<"$line")))" >>"$scratch/$1"
  echo "$1: $(tail -1 "$scratch/$1")" >&2
}

measure_backups() {
  touch "$scratch/measuring"
  while [ -e "$scratch/measuring" ]; do
    "$bin/kvctl" backup create "$scratch/copy" >/dev/null 2>&1
    rm -rf "$scratch/copy"
  done &
  measure backup
  rm "$scratch/measuring"
  wait $!
}

# n3 misses an overwrite of every key. The others have clients before it returns.
measure_catch_up() {
  cluster stop n3 >&2
  fill_keys
  sleep 5
  bench --no-load --workload mixed --connections 4 --depth 16 --rate "$rate" --duration 2 >/dev/null
  cluster start n3 >&2
  measure catch-up
}

tail_run() {
  calm_p99=
  cluster up --nodes 3 --base-port "${RINGKV_DEMO_PORT:-28700}" 2>/dev/null
  eval "$(cluster env)"
  fill_keys
  rest && measure calm
  measure_backups
  rest && measure_catch_up
  rest && cluster add >&2 && measure join
  cluster destroy
}

# median_of NAME COLUMN: in thousands.
median_of() { cut -d' ' -f"$2" "$scratch/$1" | sort -n | awk '{ all[NR] = $1 } END { printf "%.1f", all[int((NR + 1) / 2)] / 1000 }'; }

tail_table() {
  local name
  keys=${RINGKV_DEMO_KEYS:-100000}
  for _ in $(seq "$1"); do tail_run; done
  echo '| beside | p50, ms | p99, ms | p99.9, ms | p99 as a multiple of the calm one |'
  for name in calm backup catch-up join; do
    echo "| $name | $(median_of "$name" 1) | $(median_of "$name" 2) | $(median_of "$name" 3) | $(median_of "$name" 4) |"
  done
  claim "every request was answered" same 0 "$(cat "$scratch"/{calm,backup,catch-up,join} | awk '{ sum += $5 } END { print sum }')"
}
