#include "replication/atomic/intent_wait.h"

#include <algorithm>
#include <chrono>

#include "base/plants.h"

namespace ringkv {

void IntentWait::add_waiter(const AtomicAttempt& waiter, Duration round_trip) {
  if (was_due_ || waiter.began > holder_.began || planted(Plant::kNoPriority)) return;
  due_at_ = std::min(due_at_, since_ + std::chrono::milliseconds(10) + 4 * round_trip);
}

bool IntentWait::take_if_due(Time now) {
  if (now < due_at_) return false;
  due_at_ = now + std::chrono::seconds(1);
  was_due_ = true;
  return true;
}

}  // namespace ringkv
