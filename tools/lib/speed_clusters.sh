# shellcheck shell=bash disable=SC2154
# Starts, fills and observes the clusters of `tools/demo speed`. To be sourced after claims.sh, measure.sh and node.sh.
# It needs `bin`, `scratch`, `base_port` and `keys`. The functions act on the cluster in `ring`, which `use` chooses.

differences=0

# use NAME: directs kvctl and kvbench to that cluster.
use() {
  ring=$scratch/clusters/$1
  eval "$(tools/cluster env --dir "$ring")"
}

# start NAME PORT_OFFSET FLAG…: starts an empty cluster whose writes are buffered by default, and uses it. The flags are those
# of `tools/cluster up`.
start() {
  mkdir -p "$scratch/clusters"
  RINGKV_DURABILITY=buffered tools/cluster up --dir "$scratch/clusters/$1" --base-port $((base_port + $2)) "${@:3}" \
    2>"$scratch/said" || { cat "$scratch/said" >&2; return 1; }
  use "$1"
}

destroy_all() {
  local folder
  for folder in "$scratch"/clusters/*; do
    [ ! -d "$folder" ] || tools/cluster destroy --dir "$folder"
    rm -rf "$folder"
  done
}

# Adds the keys whose copies differ after hinted handoff to `differences`, and destroys the clusters.
check_and_destroy_all() {
  local folder found
  for folder in "$scratch"/clusters/*; do
    [ -d "$folder" ] || continue
    use "${folder##*/}"
    "$bin/kvctl" wait hints-drained >/dev/null || return 1
    found=$("$bin/kvctl" --json repair | figure differences) || return 1
    differences=$((differences + found))
  done
  destroy_all
}

# Replaces all clusters with three empty nodes.
start_empty() { check_and_destroy_all && start plain 0 --nodes 3; }

# Stores every key once.
fill() {
  "$bin/kvbench" --workload get --connections 16 --depth 16 --keys "$keys" --warm-up 0.1 --duration 0.5 >"$scratch/said" 2>&1 ||
    { cat "$scratch/said" >&2; return 1; }
}

cpu_microseconds() { cpu_of_cluster "$ring"; }
