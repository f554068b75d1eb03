// Finds the present records for the changes of one run, which come in key order (docs/internals/runs.md). A
// key whose leaf is empty needs no read. All other keys are read by one job on a worker.
//
// Only read() runs on the worker. The loop thread must not use the object meanwhile.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "ringkv/status.h"
#include "storage/engine/engine.h"
#include "storage/place.h"
#include "storage/record_store.h"

namespace ringkv {

class RunRead {
 public:
  // The job stops once it has read so many bytes.
  static constexpr size_t kBytesMax = size_t{4} << 20;

  // Call this for each change, before it is staged. Returns whether the key's leaf was empty when the run
  // reached that leaf. The keys that the run has put there since then are pending.
  bool was_leaf_empty(const Place& place, const RecordStore& store);

  // The key must stay latched until its record has been used.
  void add(const Place& place);
  const std::vector<KeyIdentity>& keys() const { return keys_; }

  // Blocks. What it has read before an error can still be used.
  Status read(Engine& engine);

  // Returns the record of keys()[index], which is empty if the key is absent. Returns nullptr if the job has
  // not read the key.
  const StoredRecord* record_at(size_t index) const;

 private:
  bool wants_more() const { return records_.size() < keys_.size() && bytes_ < kBytesMax; }
  Status read_with_cursor(Engine& engine);
  Status look_up_next(Engine& engine);
  Status take_found(std::string record);

  std::optional<LeafId> last_leaf_;
  bool last_leaf_was_empty_ = false;

  std::vector<KeyIdentity> keys_;
  std::vector<std::string> storage_keys_;
  std::vector<StoredRecord> records_;  // of the first keys
  size_t bytes_ = 0;
};

}  // namespace ringkv
