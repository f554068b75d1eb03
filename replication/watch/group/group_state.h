// Holds the keys of a watched group, and computes which of them a client with a given cursor lacks. This
// class is pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/requests/client_message.h"
#include "ringkv/group_watch.h"

namespace ringkv {

// The hash of a slice is the XOR of the first 8 bytes of its keys' watch cursors.
struct GroupCursor {
  uint64_t view = 0;       // the id of the GroupState that issued the cursor
  uint8_t next_slice = 0;  // If the last answer was full, the next one begins at this slice.
  std::array<uint64_t, kGroupSlices> hashes = {};
};
// An empty text is the cursor of a client that has no keys.
Result<GroupCursor> decode_group_cursor(std::string_view text);

struct GroupAnswer {
  ClientReply reply;
  bool has_news = false;
  Time is_for_arrivals_before = Time::max();
};

class GroupState {
 public:
  static constexpr size_t kChangesKept = 16;               // per slice
  static constexpr size_t kAnswerBytes = size_t{1} << 20;  // An answer of this size takes no further slice.

  explicit GroupState(uint64_t id) : id_(id) {}

  // Takes the result of a watch's get.
  void set(const std::string& key, WatchResult&& result);
  GroupAnswer answer(GroupCursor cursor) const;

  // Records that a listing contains the key. Returns true if the listed state equals the state that is held
  // here.
  bool confirm(const ScanEntry& listed, uint64_t listing);
  std::vector<std::string> missing_from(uint64_t listing) const;
  std::vector<std::string> expired_by(uint64_t now_ms) const;
  uint64_t first_expiry_ms() const { return expiries_.empty() ? 0 : expiries_.begin()->first; }

  uint64_t id() const { return id_; }
  size_t size() const { return size_; }
  size_t bytes() const { return bytes_; }

 private:
  struct Key {
    ScanEntry entry;
    uint64_t hash = 0;
    uint64_t last_listing = 0;
  };
  struct Slice {
    std::map<std::string, Key> keys;
    uint64_t hash = 0;
    // For each recent change, this holds the slice's hash before the change, and the changed key.
    std::vector<std::pair<uint64_t, std::string>> changes;

    // Adds the entries that a client with this hash lacks. Returns true if they replace its slice.
    bool add_changes_since(uint64_t known, std::vector<ScanEntry>& entries) const;
  };

  uint64_t id_;
  std::array<Slice, kGroupSlices> slices_;
  std::set<std::pair<uint64_t, std::string>> expiries_;
  size_t size_ = 0;
  size_t bytes_ = 0;
};

}  // namespace ringkv
