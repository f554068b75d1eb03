// I20: compares a node's bucket map with the records on its disk. It looks at each built partition whose
// records have changed since the last call.
#pragma once

#include <optional>
#include <vector>

#include "storage/engine/memory_engine.h"
#include "storage/record_store.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

class MapChecker {
 public:
  // No batch may be under way.
  std::optional<Violation> check(const RecordStore& store, const MemoryDisk& disk);

 private:
  struct Checked {
    Hash128 of_rows;
    Hash128 of_leaves;

    friend bool operator==(const Checked&, const Checked&) = default;
  };

  Boot boot_;
  std::vector<std::optional<Checked>> checked_;  // by partition
};

}  // namespace ringkv::simulation
