// Compares Merkle leaves with the records that a read found on disk.
//
// A version that a partition's floor covers and the store doesn't hold counts as deleted, and the other
// owners are told so. If its record has vanished from the engine instead, the leaf still includes it. So the
// leaf tells a delete from a loss.
//
// Writes go on while a worker reads. The worker's snapshot holds whole batches, so the records of an intact
// leaf add up to a value that the leaf has had since the last commit before the read. This class keeps those
// values. One read therefore decides, however busy the leaf is.
//
// All calls happen on the loop thread.
#pragma once

#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include "storage/merkle/leaf_journal.h"
#include "storage/merkle/leaf_sums.h"
#include "storage/merkle/leaf_table.h"

namespace ringkv {

// A check in progress. It is begun before its read is handed to a worker, and must be finished once.
struct LeafCheck {
  BatchNumber last_committed = 0;  // when it began
};

class LeafAudit {
 public:
  // `leaves` outlives the audit.
  LeafAudit(const LeafTable& leaves, BatchNumber last_committed);

  void on_change(LeafId leaf, const Leaf& before, BatchNumber batch) {
    changes_.push_back({batch, leaf, before});
  }
  void on_committed(BatchNumber batch);
  // Whether a batch that is not committed yet changes the leaf.
  bool is_changed_by(LeafId leaf, BatchNumber batch) const;

  LeafCheck begin();
  // Returns the first leaf whose sum is wrong. A read that failed finishes its check with no sums.
  std::optional<LeafId> finish(LeafCheck check, const LeafSums& sums);

  // True if the leaf was empty when the store opened, or has passed a check since.
  bool is_verified(LeafId leaf) const;

 private:
  struct Change {
    BatchNumber batch = 0;
    LeafId leaf = 0;
    Leaf before;
  };

  bool has_had(LeafCheck check, LeafId leaf, const Leaf& value) const;
  void mark_verified(LeafId leaf);

  const LeafTable& leaves_;
  BatchNumber last_committed_;
  std::vector<Change> changes_;                        // in order; uncommitted, or needed by a check
  std::multiset<BatchNumber> checks_;                  // in progress
  std::unordered_map<Partition, LeafSet> unverified_;  // no entry: all leaves are verified
};

}  // namespace ringkv
