#!/usr/bin/env bash
# Builds bin/kvnode and lib/libringkv.so in build/profiled, with profile-guided and link-time optimisation. It needs GCC, and
# kvctl and kvbench in build/dist-tree. A first build counts what embedded stores, a client and three local nodes run, and
# the second is optimised for that. The sources must not change in between.
set -euo pipefail
cd "$(dirname "$0")/../.."

build() {
  cmake --preset profiled -DRINGKV_PROFILE="$1" >&2
  cmake --build build/profiled --target kvnode ringkv_shared train_library >&2
}

scratch=$(mktemp -d)
trap 'tools/cluster destroy --dir "$scratch/ring"; rm -rf "$scratch"' EXIT
base_port=${RINGKV_TRAINING_PORT:-28900}
ln -s "$PWD/build/profiled/bin/kvnode" "$PWD/build/dist-tree/bin/kvctl" "$scratch"
export RINGKV_BIN=$scratch
unset RINGKV_CREDENTIALS RINGKV_TOKEN RINGKV_TOKEN_FILE RINGKV_CA RINGKV_SITE

load() { build/dist-tree/bin/kvbench --json --connections 24 --keys 20000 --duration 2 "$@" >/dev/null; }

run_embedded() { build/profiled/bin/train_library embedded "$(mktemp -d -p "$scratch")"; }

require_profile() {
  [ -z "$(find build/profiled -path "*/$1.dir/*.gcda" -print -quit)" ] || return 0
  echo "tools/package: the training run left no profile of $1; --no-profile packs the plain dist build" >&2
  exit 1
}

train() {
  local client=127.0.0.1:$((base_port + 11))
  tools/cluster up --dir "$scratch/ring" --nodes 3 --base-port "$base_port" -- --durability buffered
  load --node "$client" --workload get --depth 1
  build/profiled/bin/train_library client "$client"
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
run_embedded
require_profile ringkv_units
train
require_profile kvnode
build use
run_embedded # This checks that the optimised library works.
