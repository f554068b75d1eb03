// Counts the delete markers of ordered buckets by Merkle leaf. A leaf counts a marker as a key, and the limit
// of a group must not (docs/internals/registers.md).
//
// A count is stored in every batch that changes its leaf. Release 0.3.0 keeps no counts, so the markers that
// it has left may be missing from them. A count is never too high.
//
// All calls happen on the loop thread. The format is drawn in marker_counts.cc.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string_view>

#include "ringkv/status.h"
#include "storage/engine/engine.h"
#include "storage/merkle/leaf_table.h"
#include "storage/record/record_codec.h"

namespace ringkv {

class MarkerCounts {
 public:
  // The part of a leaf's `keys` and `bytes` that belongs to markers.
  struct Count {
    uint64_t keys = 0;
    uint64_t bytes = 0;

    friend bool operator==(const Count&, const Count&) = default;
  };

  // Blocks. It leaves out a count that is malformed, or whose leaf has changed without it.
  static Result<MarkerCounts> recover(Engine& engine, const LeafTable& leaves);

  Count of_leaf(LeafId leaf) const;
  Count of_partition(Partition partition) const;

  // Call it for every change of a record.
  void on_change(LeafId leaf, std::string_view storage_key, const RecordHead& before,
                 const RecordHead& after);
  void drop(Partition partition);
  void put_changes(const LeafTable& leaves, Batch& batch);

 private:
  void set(LeafId leaf, Count count);

  std::map<LeafId, Count> by_leaf_;  // only leaves that have markers
  std::map<Partition, Count> by_partition_;
  std::set<LeafId> changed_;
};

}  // namespace ringkv
