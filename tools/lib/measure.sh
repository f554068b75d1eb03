# shellcheck shell=bash disable=SC2154
# What the demos that measure share. To be sourced; wants `bin`, the folder of the binaries.

# figure NAME: of the line of JSON on standard input.
figure() { grep -o "\"$1\":[0-9.]*" | head -1 | cut -d: -f2; }

# total STATISTIC NODE…: the sum of a statistic over these nodes.
total() { for node in "${@:2}"; do "$bin/kvctl" --json stats "$node" | tr -d ' ' | figure "$1"; done | awk '{ sum += $1 } END { printf "%d", sum }'; }

# cpu_of PID…: prints the time in µs that the threads of these processes have run.
cpu_of() {
  local pid
  for pid in "$@"; do cat "/proc/$pid"/task/*/schedstat; done | awk '{ sum += $1 } END { printf "%.0f\n", sum / 1000 }'
}

# cpu_of_cluster FOLDER: prints that time for all nodes of the cluster there. It needs node.sh.
cpu_of_cluster() {
  local node pids=()
  for node in "$1"/n[0-9]*; do pids+=("$(node_pid "$node")"); done
  cpu_of "${pids[@]}"
}

# settle FOLDER: waits, a minute at most, until the cluster there has flushed and compacted what was written to it. That would
# count as the price of whatever is measured next.
settle() {
  local node figures
  for _ in $(seq 300); do
    figures=$(for node in "$1"/n[0-9]*; do "$bin/kvctl" --json stats "${node##*/}"; done)
    grep -Eq '"engine.(compactions_running|flushes_running|compaction_pending)": *[1-9]' <<<"$figures" || return 0
    sleep 0.2
  done
}
