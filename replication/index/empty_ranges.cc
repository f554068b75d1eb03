#include "replication/index/empty_ranges.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/check.h"
#include "base/plants.h"

namespace ringkv {

std::vector<EntryRange> EmptyRanges::to_read(const EntryRange& bounds) const {
  std::vector<EntryRange> parts;
  std::string from = bounds.lower;
  auto known = ranges_.upper_bound(from);
  if (known != ranges_.begin()) --known;
  for (; known != ranges_.end() && known->first < bounds.upper; ++known) {
    if (from < known->first) parts.push_back({from, known->first});
    from = std::max(from, known->second.upper);
  }
  if (from < bounds.upper) parts.push_back({std::move(from), bounds.upper});
  return parts;
}

EmptyRanges::Ticket EmptyRanges::begin_read() { return *reads_.insert(added_before_ + added_.size()); }

std::optional<std::vector<std::string_view>> EmptyRanges::added_since(Ticket ticket) const {
  if (ticket < added_before_) return std::nullopt;
  return std::vector<std::string_view>(added_.begin() + static_cast<ptrdiff_t>(ticket - added_before_),
                                       added_.end());
}

void EmptyRanges::end_read(Ticket ticket, const std::vector<EntryRange>& found_empty) {
  const auto read = reads_.find(ticket);
  CHECK(read != reads_.end());
  reads_.erase(read);
  ++reads_ended_;
  const bool knows_added = ticket >= added_before_;
  if (knows_added && !found_empty.empty()) {
    for (const EntryRange& range : found_empty) remember(range);
    // The read's snapshot may be older than these entries.
    for (size_t i = ticket - added_before_; i < added_.size(); ++i) {
      if (planted(Plant::kGapOutlivesRead)) break;
      cut(added_[i]);
    }
    keep_to_limit();
  }
  while (!added_.empty() && (reads_.empty() || added_before_ < *reads_.begin())) forget_oldest_added();
}

void EmptyRanges::on_added(std::string entry) {
  if (!planted(Plant::kEntryKeepsGap)) cut(entry);
  keep_to_limit();
  if (reads_.empty()) return;
  added_bytes_ += sizeof(std::string) + entry.size();
  added_.push_back(std::move(entry));
  while (added_bytes_ > kAddedBytesMax) forget_oldest_added();
}

void EmptyRanges::forget_oldest_added() {
  added_bytes_ -= sizeof(std::string) + added_.front().size();
  added_.pop_front();
  ++added_before_;
}

// The range absorbs those that it touches.
void EmptyRanges::remember(EntryRange range) {
  if (range.lower >= range.upper || std::max(range.lower.size(), range.upper.size()) > kBoundBytesMax) return;
  auto known = ranges_.upper_bound(range.lower);
  if (known != ranges_.begin() && std::prev(known)->second.upper >= range.lower) --known;
  while (known != ranges_.end() && known->first <= range.upper) {
    range.lower = std::min(range.lower, known->first);
    range.upper = std::max(range.upper, known->second.upper);
    known = ranges_.erase(known);
  }
  ranges_.emplace(std::move(range.lower), Known{std::move(range.upper), reads_ended_});
}

void EmptyRanges::cut(const std::string& entry) {
  auto known = ranges_.upper_bound(entry);
  if (known == ranges_.begin() || entry >= std::prev(known)->second.upper) return;
  Known before = std::move((--known)->second);
  std::string lower = std::move(ranges_.extract(known).key());
  if (entry.size() >= kBoundBytesMax) return;
  const int splits = before.splits + 1;
  if (lower < entry) ranges_.emplace(std::move(lower), Known{entry, before.found_by, splits});
  std::string behind = entry + '\0';
  if (behind < before.upper && splits <= kSplitsMax)
    ranges_.emplace(std::move(behind), Known{std::move(before.upper), before.found_by, splits});
}

void EmptyRanges::keep_to_limit() {
  const auto is_older = [](const auto& a, const auto& b) { return a.second.found_by < b.second.found_by; };
  while (ranges_.size() > kRangesMax)
    ranges_.erase(std::min_element(ranges_.begin(), ranges_.end(), is_older));
}

}  // namespace ringkv
