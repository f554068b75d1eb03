#include "replication/atomic/intent_wait.h"

#include <algorithm>
#include <chrono>

#include "base/plants.h"
#include "base/requests/atomic_turn.h"

namespace ringkv {

void IntentWait::add_waiter(const AtomicAttempt& waiter, Duration round_trip, Time now) {
  if (planted(Plant::kNoPriority)) return;
  if (waiter.began > holder_.began) return;
  // A write that takes its keys over from a read arrives just before that read's settlement.
  shorten(waiter.began == AtomicTurn::kGoesFirst ? now : since_, round_trip);
}

void IntentWait::shorten(Time from, Duration round_trip) {
  if (!was_due_) due_at_ = std::min(due_at_, from + std::chrono::milliseconds(10) + 4 * round_trip);
}

bool IntentWait::take_if_due(Time now) {
  if (now < due_at_) return false;
  due_at_ = now + std::chrono::seconds(1);
  was_due_ = true;
  return true;
}

}  // namespace ringkv
