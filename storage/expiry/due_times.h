// Knows for each partition when the sweeper next has work there. Commits can only make that time earlier.
// The sweeper resets a partition before it reads the partition's entries, and then notes what is left.
//
// All calls happen on the loop thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <vector>

#include "base/ring/token.h"

namespace ringkv {

inline constexpr uint64_t kNeverExpires = std::numeric_limits<uint64_t>::max();

// A transient record of the partition has this RecordHead::due_ms.
struct DueRecord {
  Partition partition = 0;
  uint64_t due_ms = 0;
};

class DueTimes {
 public:
  // All partitions start as due.
  explicit DueTimes(uint32_t partitions) : partitions_(partitions), due_now_(partitions) {}

  void note(const DueRecord& record) {
    Due& due = partitions_[record.partition];
    if (record.due_ms != 0) {
      due.first_expiry_ms = std::min(due.first_expiry_ms, record.due_ms);
      first_expiry_ms_ = std::min(first_expiry_ms_, record.due_ms);
    } else if (!due.is_due_now) {
      due.is_due_now = true;
      ++due_now_;
    }
  }

  // Returns the partitions with work if the values that expire up to this time may go, and resets them.
  std::vector<Partition> take_due(uint64_t expired_until_ms) {
    std::vector<Partition> taken;
    first_expiry_ms_ = kNeverExpires;
    due_now_ = 0;
    for (Partition partition = 0; partition < partitions_.size(); ++partition) {
      Due& due = partitions_[partition];
      if (due.is_due_now || due.first_expiry_ms <= expired_until_ms) {
        taken.push_back(partition);
        due = {.is_due_now = false};
      }
      first_expiry_ms_ = std::min(first_expiry_ms_, due.first_expiry_ms);
    }
    return taken;
  }

  // Whether some record is due at any time, as a tombstone is.
  bool has_due_now() const { return due_now_ > 0; }
  uint64_t first_expiry_ms() const { return first_expiry_ms_; }

 private:
  struct Due {
    uint64_t first_expiry_ms = kNeverExpires;
    bool is_due_now = true;
  };

  std::vector<Due> partitions_;
  uint32_t due_now_;  // partitions
  uint64_t first_expiry_ms_ = kNeverExpires;
};

}  // namespace ringkv
