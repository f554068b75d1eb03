#include "replication/atomic/slot_pool.h"

#include <algorithm>
#include <iterator>

namespace ringkv {

Partition SlotPool::partition_of(const AtomicAttempt& attempt) const {
  return view_.place(kSlotBucket, attempt.slot_key()).partition;
}

bool SlotPool::has_majority(const AtomicAttempt& attempt) const {
  std::vector<NodeId> owners = view_.owners_of(partition_of(attempt));
  const size_t away = std::erase_if(owners, [this](NodeId owner) { return !view_.is_reachable(owner); });
  return owners.size() > away;
}

// A commit needs no forwarding if this node is the slot's first owner.
AtomicAttempt SlotPool::make() {
  constexpr int kNamesTried = 64;
  AtomicAttempt best{boot_, last_name_ + 1};
  for (int i = 0; i < kNamesTried; ++i) {
    const AtomicAttempt candidate{boot_, ++last_name_};
    if (!has_majority(candidate)) continue;
    best = candidate;
    if (view_.first_owner(partition_of(best), kNoSite) == view_.self()) break;
  }
  return best;
}

std::optional<AtomicAttempt> SlotPool::take() {
  const auto usable = std::find_if(free_.rbegin(), free_.rend(),
                                   [this](const AtomicAttempt& last) { return has_majority(last); });
  if (usable != free_.rend()) {
    std::iter_swap(usable, free_.rbegin());
  } else if (slots_ < kSlotsMax) {
    const AtomicAttempt made = make();
    if (free_.empty() || has_majority(made)) {
      free_.push_back(made);
      ++slots_;
    }
  }
  if (free_.empty()) return std::nullopt;
  AtomicAttempt attempt = free_.back();
  free_.pop_back();
  ++attempt.number;
  return attempt;
}

}  // namespace ringkv
