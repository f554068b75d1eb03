#include "replication/index/entry_sums.h"

#include <functional>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "storage/record/storage_key.h"

namespace ringkv {

void TokenSums::toggle(Token token, std::string_view entry) {
  sums_[token >> (64 - kTokenBits)] ^= std::hash<std::string_view>()(entry);
}

void TokenSums::toggle(const TokenSums& other) {
  for (size_t part = 0; part < sums_.size(); ++part) sums_[part] ^= other.sums_[part];
}

TokenRanges TokenSums::ranges_with_remainder() const {
  TokenRanges ranges;
  for (Partition part = 0; part < sums_.size(); ++part) {
    if (sums_[part] != 0) append_range(tokens_of_partition(part, uint32_t{1} << kTokenBits), ranges);
  }
  return ranges;
}

void EntrySums::on_step(const TokenSums& found, std::string next) {
  CHECK(walk_ != CheckWalk::kNone);
  sums_.toggle(found);
  position_ = std::move(next);
  if (position_.empty()) walk_ = walk_ == CheckWalk::kRecords ? CheckWalk::kEntries : CheckWalk::kNone;
}

// The change cancels out by itself if both walks see it, or if neither does.
void EntrySums::on_committed(const EntryChange& change) {
  CHECK(walk_ != CheckWalk::kNone);
  if (planted(Plant::kIndexSumsSkipWrites)) return;
  const bool is_seen_by_one_walk =
      walk_ == CheckWalk::kRecords ? change.storage_key < position_ : change.entry >= position_;
  if (is_seen_by_one_walk) sums_.toggle(token_at(change.storage_key), change.entry);
}

TokenRanges EntrySums::doubted() const {
  CHECK(walk_ == CheckWalk::kNone);
  if (planted(Plant::kIndexDoubtsNothing)) return {};
  return sums_.ranges_with_remainder();
}

}  // namespace ringkv
