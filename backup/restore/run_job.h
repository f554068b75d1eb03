// The keys that a restore sends as one run (docs/internals/runs.md). They have one bucket and one partition.
// If some are to be written only on a condition, the job first exports the cluster's keys in their range.
// This class is pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "backup/restore/key_job.h"
#include "base/requests/data_requests.h"

namespace ringkv::backup {

class RunJob {
 public:
  struct Key {
    KeyJob job;
    std::string encoded;  // by encode_run_key()
  };
  // The keys that a page has taken out of the run.
  struct Removed {
    uint64_t skipped = 0;
    uint64_t skipped_bytes = 0;
    std::vector<KeyJob> singles = {};
  };

  bool has_room_for(const Key& key) const;
  void add(Key key);
  // Call this after the last add().
  void sort();

  std::vector<Key>& keys() { return keys_; }
  size_t size() const { return keys_.size(); }
  size_t bytes() const { return bytes_; }  // of all keys that were added

  bool needs_export() const;
  const ExportOptions& next_export();
  Removed on_page(const ExportPage& page);

  ClientPut request() const;
  // Notes a failure of the export or the request. Returns true for the first one.
  bool on_failure(const Status& why);
  // Empties the run.
  std::vector<KeyJob> take_singles();

 private:
  enum class Fate : uint8_t { kStays, kSkipped, kSingle };

  static Fate decide(KeyJob& job, const WholeKey* found);

  std::vector<Key> keys_;
  size_t bytes_ = 0;
  ExportOptions export_;
  int pages_ = 0;
  int failures_ = 0;
};

}  // namespace ringkv::backup
