// Inspects the members' pins of a cut. The checkers need this, because no reply shows their contents.
#pragma once

#include <algorithm>
#include <memory>
#include <set>
#include <vector>

#include "base/requests/admin_requests.h"
#include "storage/engine/engine.h"
#include "storage/record/record_codec.h"
#include "tools/simulation/machines/simulated_node.h"

namespace ringkv::simulation {

struct PinnedState {
  // All owners of these partitions have pinned the same records. An export may read any of the owners.
  std::set<Partition> agreed;
  bool has_intent = false;
};

// Call it right after the cut was taken. A pin that is gone by then counts as one that differs.
PinnedState pinned_state(const std::vector<std::unique_ptr<SimulatedNode>>& nodes, const CutReport& cut);

// Returns whether an atomic write has locked any key of the engine.
inline bool holds_intent(Engine& engine) {
  for (const auto cursor = engine.seek(Family::kData, "", ""); cursor->valid(); cursor->next()) {
    const Result<Record> record = decode_record(cursor->value());
    if (record.ok() && std::any_of(record->versions.begin(), record->versions.end(), has_intent)) return true;
  }
  return false;
}

}  // namespace ringkv::simulation
