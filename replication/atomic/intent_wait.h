// Decides when a proposer has waited long enough for an intent. This class is pure.
#pragma once

#include "base/requests/atomic_step.h"
#include "base/time.h"

namespace ringkv {

class IntentWait {
 public:
  IntentWait(const AtomicAttempt& holder, Time now)
      : holder_(holder), since_(now), due_at_(now + holder.patience) {}

  // Shortens the wait if the waiter is at least as old as the holder. Every cycle of waiting attempts has
  // such a waiter, so this rule breaks every deadlock.
  void add_waiter(const AtomicAttempt& waiter, Duration round_trip, Time now);
  // Leaves the holder only enough time after `from` to finish if nothing hinders it.
  void shorten(Time from, Duration round_trip);
  // Returns true if the holder should be aborted now. The abort becomes due again a second later, in case it
  // fails.
  bool take_if_due(Time now);

  const AtomicAttempt& holder() const { return holder_; }
  Time due_at() const { return due_at_; }
  bool has_outlasted_patience(Time now) const { return now >= since_ + holder_.patience; }
  bool was_due() const { return was_due_; }

 private:
  AtomicAttempt holder_;
  Time since_;
  Time due_at_;
  bool was_due_ = false;
};

}  // namespace ringkv
