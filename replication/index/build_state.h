// A member stores for each index how far its build has come, and its counts of keys. The commit thread writes
// that state in the same batch as the entries. The format is drawn in build_state.cc.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "replication/index/check_state.h"
#include "ringkv/status.h"
#include "storage/engine/engine.h"

namespace ringkv {

struct BuildState {
  IndexCounts counts = {};  // of the records that the walk has passed; every write keeps them current
  // The walk of the bucket goes on at this storage key. There is none once the walk has ended.
  std::optional<std::string> position = std::string();
  bool is_outdated = false;  // A partition was dropped, so the keys must be counted again.

  bool has_counted(std::string_view storage_key) const { return !position || storage_key < *position; }

  friend bool operator==(const BuildState&, const BuildState&) = default;
};
using BuildStates = std::map<uint64_t, BuildState>;  // by the id of the index

std::string build_state_key(uint64_t index);  // in Family::kMeta
// `generation` is that of the present boot.
std::string encode_build_state(const BuildState& state, uint64_t generation);

struct StoredBuildState {
  BuildState state;
  uint64_t generation = 0;
};
std::optional<StoredBuildState> decode_build_state(std::string_view bytes);

struct SavedIndexes {
  std::optional<CheckState> check = {};  // There is none after damage, and before the first index.
  BuildStates builds = {};
  uint64_t generation = 0;  // of the present boot
};

// Blocks. A build starts anew unless the last boot wrote its state, because a release before 0.6.0 changes
// records without their counts.
Result<SavedIndexes> recover_indexes(Engine& engine, uint64_t generation);

}  // namespace ringkv
