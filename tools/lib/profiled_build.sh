#!/usr/bin/env bash
# Builds build/profiled/bin/kvnode with profile-guided and link-time optimisation. It needs GCC, and kvctl and kvbench in
# build/dist-tree. A first kvnode counts what it runs while three local nodes serve a load, and the second is optimised for that.
set -euo pipefail
cd "$(dirname "$0")/../.."

build() {
  cmake --preset profiled -DRINGKV_PROFILE="$1" >&2
  cmake --build build/profiled --target kvnode >&2
}

scratch=$(mktemp -d)
trap 'tools/cluster destroy --dir "$scratch/ring"; rm -rf "$scratch"' EXIT
base_port=${RINGKV_TRAINING_PORT:-28900}
ln -s "$PWD/build/profiled/bin/kvnode" "$PWD/build/dist-tree/bin/kvctl" "$scratch"
export RINGKV_BIN=$scratch
unset RINGKV_CREDENTIALS RINGKV_TOKEN RINGKV_TOKEN_FILE RINGKV_CA

load() { build/dist-tree/bin/kvbench --json --connections 24 --keys 20000 --duration 2 "$@" >/dev/null; }

train() {
  local client=127.0.0.1:$((base_port + 11))
  tools/cluster up --dir "$scratch/ring" --nodes 3 --base-port "$base_port" -- --durability buffered
  load --node "$client" --workload get --depth 1
  load --node "$client" --workload put --depth 1 --keys 1000000
  load --node "$client" --workload mixed --depth 8 --value-size 1024 --durability synced --no-load
  load --resp "127.0.0.1:$((base_port + 12))" --workload mixed --no-load
  load --http "127.0.0.1:$((base_port + 13))" --workload mixed --no-load
  "$scratch/kvctl" --node "$client" bucket create registers --conflict consistent >&2
  load --node "$client" --bucket registers --workload mixed --depth 1 --keys 2000
  tools/cluster down --dir "$scratch/ring" # A node writes its counts when it exits.
}

build generate
find build/profiled -name '*.gcda' -delete
train
if [ -z "$(find build/profiled -name '*.gcda' -print -quit)" ]; then
  echo "tools/package: the training run left no profile; --no-profile packs the plain dist build" >&2
  exit 1
fi
build use
