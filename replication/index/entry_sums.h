// Compares the entries that a member's records should have with those that it stores, without any look-up.
// One walk hashes the due entries, and a second walk hashes the stored ones. The hashes of equal entries
// cancel out, so only the parts of the ring in which something remains need look-ups.
//
// A write that races with a step may be counted wrongly. That causes needless look-ups, but hides no fault,
// because the write has made its own entries right.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "replication/index/check_state.h"
#include "storage/buckets/token_ranges.h"

namespace ringkv {

// The XOR of the hashes of some entries, for each of 4,096 equal parts of the ring.
class TokenSums {
 public:
  void toggle(Token token, std::string_view entry);
  void toggle(const TokenSums& other);
  TokenRanges ranges_with_remainder() const;

 private:
  static constexpr unsigned kTokenBits = 12;

  std::vector<uint64_t> sums_ = std::vector<uint64_t>(size_t{1} << kTokenBits);
};

// A write has added or removed this entry.
struct EntryChange {
  std::string storage_key;
  std::string entry;
};

class EntrySums {
 public:
  CheckWalk walk() const { return walk_; }  // It is kNone once both walks have ended.
  const std::string& position() const { return position_; }

  // `next` is empty at the end of the present walk.
  void on_step(const TokenSums& found, std::string next);
  void on_committed(const EntryChange& change);
  TokenRanges doubted() const;

 private:
  CheckWalk walk_ = CheckWalk::kRecords;
  std::string position_;
  TokenSums sums_;
};

}  // namespace ringkv
