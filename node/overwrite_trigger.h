// Decides when a store is rewritten because many of its large values have been overwritten.
//
// Large values lie in blob files, and only a rewrite frees a file in which some of them are still live. A
// rewrite is due once half of the store is such garbage, and so writes one byte for each byte that it frees.
// It is due sooner if the garbage has taken half of the disk's spare room.
//
// This class is pure. All calls happen on the loop thread.
#pragma once

#include <cstdint>

namespace ringkv {

class OverwriteTrigger {
 public:
  struct Sight {
    uint64_t live_bytes = 0;    // of all keys and values
    uint64_t stored_bytes = 0;  // of all files
    uint64_t blob_bytes = 0;
    uint64_t blob_garbage_bytes = 0;  // as far as compactions have found it
    uint64_t spare_bytes = 0;         // free beyond the reserve
    uint64_t disk_bytes = 0;
  };

  // Call at each look at the disk at which a rewrite could begin. After a result of true, only further
  // garbage counts, so a rewrite that fails is not repeated at once.
  bool is_due(const Sight& sight);

 private:
  // The lowest since a rewrite was last due:
  uint64_t least_found_bytes_ = 0;
  int64_t least_excess_bytes_ = INT64_MAX;  // of the files over the live data
};

}  // namespace ringkv
