// The slots of one boot. A slot is a register that records whether an attempt has committed. Each slot serves
// one attempt at a time. This class is pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/requests/atomic_step.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

class SlotPool {
 public:
  static constexpr size_t kSlotsMax = 1024;

  SlotPool(const RingView& view, Boot boot) : view_(view), boot_(boot) {}

  // Returns the next attempt of a free slot, or nothing if all are busy.
  std::optional<AtomicAttempt> take();
  // Frees the attempt's slot. The attempt must have been abandoned, or applied to all its keys.
  void give_back(const AtomicAttempt& attempt) { free_.push_back(attempt); }
  // Drops one taken slot from the pool for good, because an intent may still need its decision.
  void give_up() { --slots_; }
  // Call this after the slot has refused a decision. It drops the slot and returns true if one of the slot's
  // owners can't be reached, because the refusals may then last until that owner is back.
  bool give_up_if_owner_is_away(const AtomicAttempt& attempt);
  void give_up_all() { slots_ = free_.size(); }

  size_t size() const { return slots_; }

 private:
  // How many of a slot's owners this node can reach. A bare majority may not be enough, because one of its
  // owners may still be catching up. With kAllOthers, this node is no owner, so its death leaves the slot a
  // spare one. The first owner is also near, so forwarding a commit costs little.
  enum class Reach : uint8_t { kMinority, kMajority, kAll, kAllOthers };

  Partition partition_of(const AtomicAttempt& attempt) const;
  Reach reach_of(const AtomicAttempt& attempt) const;
  Reach ideal_reach() const;
  AtomicAttempt make();

  const RingView& view_;
  const Boot boot_;
  uint64_t last_name_ = 0;
  size_t slots_ = 0;
  uint32_t takes_until_search_ = 0;
  Reach found_ = Reach::kAll;  // by the last search. Such a slot is good enough until the next one.
  bool replaces_refusing_slot_ = false;
  std::vector<AtomicAttempt> free_;  // the last attempt of each free slot
};

}  // namespace ringkv
