// Whether a node stands still just now: it was asked, and has said nothing for much longer than nodes use to.
// Who has a choice asks another one meanwhile, so that a pause of a node holds up the few requests that found
// it, and not all that come until somebody calls it down (Dean and Barroso, "The tail at scale", 2013:
// probation).
//
// A hint for whom to ask first, or as well, and no more: nobody is given up by it.
#pragma once

#include <algorithm>

#include "base/statistics/latency_estimate.h"
#include "base/time.h"

namespace ringkv {

class StallWatch {
 public:
  static constexpr Duration kSilenceMin = std::chrono::milliseconds(2);
  // Then it is tried again: the question may have been lost.
  static constexpr Duration kSilenceMax = std::chrono::seconds(1);

  // `usual`: from a question to the next thing that a node says. Borrowed, and shared with the watches of the
  // others: a node that is asked only while it pauses would seem to be slow by nature.
  explicit StallWatch(LatencyEstimate& usual) : usual_(usual) {}

  void on_asked(Time now) {
    if (!is_waited_for(now)) waits_until_ = now + kSilenceMax;
  }
  void on_heard(Time now) {
    if (is_waited_for(now)) usual_.add(silence(now));
    waits_until_ = Time::min();
  }

  // Nobody, until somebody was measured.
  bool is_stalled(Time now) const {
    return is_waited_for(now) && usual_.p95() > Duration() &&
           silence(now) > std::max(kSilenceMin, kTimesUsual * usual_.p95());
  }

 private:
  static constexpr int kTimesUsual = 3;

  bool is_waited_for(Time now) const { return now < waits_until_; }
  Duration silence(Time now) const { return now - (waits_until_ - kSilenceMax); }

  Time waits_until_ = Time::min();
  LatencyEstimate& usual_;
};

}  // namespace ringkv
