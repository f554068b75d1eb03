// Counts the requests of clients that would be refused if the cluster required TLS and tokens.
// `kvctl tls status` shows the counts, and `kvctl tls require` looks at them.
//
// All calls happen on the loop thread.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/time.h"
#include "ringkv/security.h"

namespace ringkv {

class OpenUse {
 public:
  // Counts a request without a token. An unencrypted request never has a token.
  void count(bool encrypted, bool uses_keys, Time now) {
    const int64_t number = interval_of(now);
    Interval& interval = intervals_[static_cast<size_t>(number) % kIntervals];
    if (interval.number != number) interval = {.number = number};
    ++interval.tokenless;
    if (!encrypted) ++interval.plain;
    if (uses_keys) key_used_at_ = now;
  }

  // Sets the counts of the last 10 minutes, and the time since a key was last used.
  void fill(MemberTls& report, Time now) const {
    report.plain_requests = report.tokenless_requests = 0;
    for (const Interval& interval : intervals_) {
      if (interval_of(now) - interval.number >= static_cast<int64_t>(kIntervals)) continue;
      report.plain_requests += interval.plain;
      report.tokenless_requests += interval.tokenless;
    }
    if (key_used_at_)
      report.open_key_use_seconds = std::chrono::duration<double>(now - *key_used_at_).count();
  }

 private:
  static constexpr std::chrono::seconds kInterval{10};
  static constexpr size_t kIntervals = 60;

  struct Interval {
    int64_t number = 0;
    uint64_t plain = 0;
    uint64_t tokenless = 0;
  };

  static int64_t interval_of(Time time) { return time.time_since_epoch() / kInterval; }

  std::array<Interval, kIntervals> intervals_{};
  std::optional<Time> key_used_at_;
};

}  // namespace ringkv
