// A second, read-only replica on a pin. It sees what a restart would find after a power cut at the pin.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "replication/replica/replica.h"

namespace ringkv {

struct PinnedReplica {
  struct Settings {
    Actor actor;
    TokenFunction token = &token_of;
    LeafLimits leaf_limits = {};
    std::vector<Partition> incomplete = {};  // The node knew of these, although its disk may not say so yet.
  };

  // Waits for the disk. The engine must outlive the result.
  static Result<std::unique_ptr<PinnedReplica>> open(Engine& pin, const Settings& settings);
  PinnedReplica(Engine& pin, const Settings& settings, RingDescription description, RecoveredStore recovered);

  // Returns the digests of the complete partitions that scans may read here.
  std::map<Partition, Hash128> digests() const;

  Engine& engine;
  const Ring ring;
  Wholeness wholeness{ring.partitions()};
  RecordStore store;
  const HintStore hints;  // It is empty, because scans read no hints.
  Replica replica;
};

}  // namespace ringkv
