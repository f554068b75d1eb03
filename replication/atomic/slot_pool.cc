#include "replication/atomic/slot_pool.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/plants.h"

namespace ringkv {

Partition SlotPool::partition_of(const AtomicAttempt& attempt) const {
  return view_.place(kSlotBucket, attempt.slot_key()).partition;
}

SlotPool::Reach SlotPool::reach_of(const AtomicAttempt& attempt) const {
  std::vector<NodeId> owners = view_.owners_of(partition_of(attempt));
  const size_t away = std::erase_if(owners, [this](NodeId owner) { return !view_.is_reachable(owner); });
  if (away > 0) return owners.size() > away ? Reach::kMajority : Reach::kMinority;
  const bool is_owner = std::ranges::contains(owners, view_.self());
  const bool is_near = view_.is_in_own_site(owners.front()) && !view_.is_far(owners.front());
  return is_owner || !is_near ? Reach::kAll : ideal_reach();
}

SlotPool::Reach SlotPool::ideal_reach() const {
  const bool has_others = view_.ring().description().members.size() > view_.ring().read_list(0).size();
  if (planted(Plant::kOwnSlots)) return Reach::kAll;
  return has_others ? Reach::kAllOthers : Reach::kAll;
}

// A commit needs no forwarding if this node is the slot's first owner. After a refusal that is no advantage,
// because this node may be the owner that can't vote.
AtomicAttempt SlotPool::make() {
  const bool takes_any_owner = std::exchange(replaces_refusing_slot_, false);
  constexpr int kNamesTried = 64;
  const std::pair ideal(ideal_reach(), ideal_reach() == Reach::kAll);
  AtomicAttempt best{boot_, last_name_ + 1};
  std::pair best_rank(Reach::kMinority, false);
  for (int i = 0; i < kNamesTried && best_rank < ideal; ++i) {
    const AtomicAttempt candidate{boot_, ++last_name_};
    const std::pair rank(reach_of(candidate), takes_any_owner || view_.first_owner(partition_of(candidate),
                                                                                   kNoSite) == view_.self());
    if (rank <= best_rank) continue;
    best = candidate;
    best_rank = rank;
  }
  return best;
}

bool SlotPool::give_up_if_owner_is_away(const AtomicAttempt& attempt) {
  if (reach_of(attempt) >= Reach::kAll) return false;
  give_up();
  takes_until_search_ = 0;
  replaces_refusing_slot_ = true;
  return true;
}

std::optional<AtomicAttempt> SlotPool::take() {
  // While a rack is down, every slot may lack an owner. So a search that has failed is not repeated at once.
  constexpr uint32_t kTakesBetweenSearches = 64;
  const Reach enough = takes_until_search_ == 0 ? ideal_reach() : found_;
  if (takes_until_search_ > 0) --takes_until_search_;
  std::optional<Reach> best;  // of the last free slot
  for (auto slot = free_.rbegin(); slot != free_.rend() && best < enough; ++slot) {
    const Reach reach = reach_of(*slot);
    if (reach <= best) continue;
    best = reach;
    std::iter_swap(slot, free_.rbegin());
  }
  if (best < enough && slots_ < kSlotsMax) {
    const AtomicAttempt made = make();
    if (const Reach reach = reach_of(made); reach > best) {
      best = reach;
      free_.push_back(made);
      ++slots_;
    }
  }
  if (best && Reach::kMinority < *best && *best < enough) {
    found_ = *best;
    takes_until_search_ = kTakesBetweenSearches;
  }
  if (free_.empty()) return std::nullopt;
  AtomicAttempt attempt = free_.back();
  free_.pop_back();
  ++attempt.number;
  return attempt;
}

}  // namespace ringkv
