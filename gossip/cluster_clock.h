// What time it is in the cluster: the own clock, or the members' median where the own is off by more than the
// skew bound. From answers to this node's probes and greetings that came in time, so a reading is at most a
// second old; in between it goes on with this machine's monotonic time, so that a jump of the own clock shows
// at once.
//
// A core: no clock of its own. Loop thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/ids.h"
#include "base/time.h"

namespace ringkv {

// The cluster's time, for decisions that last.
struct ClusterTime {
  WallMicros now = 0;
  bool is_confirmed = false;  // see ClusterClock::is_confirmed

  uint64_t now_ms() const { return now / 1000; }
  // What has expired by this time may be erased. It is zero unless a majority of the clocks agrees.
  uint64_t confirmed_ms() const { return is_confirmed ? now_ms() : 0; }
};

class ClusterClock {
 public:
  static constexpr int64_t kSkewBoundMicros = 5'000'000;
  static constexpr Duration kHeardWithin = std::chrono::minutes(1);

  // Of the ring, this node not among them; others are forgotten.
  void set_members(const std::vector<NodeId>& others);

  // Its clock says `theirs`, just now. What strangers say doesn't count, nor what can't be the time.
  void on_heard(NodeId node, WallMicros theirs, Time now);

  // To be added to the own clock, which says `own`; 0 within the bound, and where fewer than a majority were
  // heard.
  int64_t correction_micros(WallMicros own, Time now) const;

  // So much later than by the corrected clock it may be, where the two clocks in the middle differ by more
  // than the bound and nobody is there to say which is right; else 0. A time of expiry counts from the later
  // one: when that turns out to be right, nothing has expired early.
  Duration doubt(WallMicros own, Time now) const;

  // A majority of the members, this node among them, was heard within a minute.
  bool heard_majority(Time now) const;

  // By the clocks of a majority of the members it is at least as late as by the corrected one, within the
  // bound: what has expired may be removed for good. That a majority was heard won't do: two wrong clocks are
  // the median of three that are heard of five.
  bool is_confirmed(WallMicros own, Time now) const;

  // The own clock with its correction.
  ClusterTime time(WallMicros own, Time now) const;

  // Of the member's clock against ours; nothing: it was not heard within a minute.
  std::optional<int64_t> offset_micros(NodeId node, WallMicros own, Time now) const;

 private:
  struct Reading {
    WallMicros wall = 0;
    Time at;

    std::optional<int64_t> offset_micros(WallMicros own, Time now) const;
  };

  // Of all clocks that were heard, and the own one, in order.
  std::vector<int64_t> offsets_micros(WallMicros own, Time now) const;
  bool is_majority(size_t members) const { return 2 * members > others_.size() + 1; }

  std::vector<NodeId> others_;  // in order
  std::map<NodeId, Reading> readings_;
};

}  // namespace ringkv
