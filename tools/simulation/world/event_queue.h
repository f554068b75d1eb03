// Virtual time. One queue for all that happens in a simulation: events run in order of time, those of one
// moment in order of insertion, so that a run depends on its seed and nothing else.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <queue>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/time.h"

namespace ringkv::simulation {

class EventQueue {
 public:
  using Event = std::function<void()>;

  Time now() const { return now_; }

  void at(Time time, Event event) {
    CHECK(time >= now_);
    const Entry entry{time, ++last_order_, slot_for(std::move(event))};
    if (time > now_ + kSoon) return later_.push(entry);
    if (time == now_ + kSoon) return ticks_.push_back(entry);
    soon_.push_back(entry);
    auto place = soon_.end() - 1;
    for (; place != soon_.begin() && place[-1].time <= time; --place) *place = place[-1];
    *place = entry;
  }
  void after(Duration delay, Event event) { at(now_ + delay, std::move(event)); }

  // Runs all that is due until then, also what those events add.
  void run_until(Time end) {
    while (const std::optional<Entry> next = take_due(end)) run(*next);
    now_ = std::max(now_, end);
  }

  uint64_t events_run() const { return events_run_; }

 private:
  // Nearly all events are ticks, segments and writes, of which few are pending at once; time-outs are many.
  static constexpr Duration kSoon = std::chrono::milliseconds(10);

  struct Entry {
    Time time;
    uint64_t order;
    uint32_t slot;

    // The soonest on top of the heap.
    friend bool operator<(const Entry& a, const Entry& b) {
      return a.time != b.time ? a.time > b.time : a.order > b.order;
    }
  };

  // Events stay where they are while their entries move.
  uint32_t slot_for(Event&& event) {
    if (free_slots_.empty()) {
      slots_.push_back(std::move(event));
      return static_cast<uint32_t>(slots_.size() - 1);
    }
    const uint32_t slot = free_slots_.back();
    free_slots_.pop_back();
    slots_[slot] = std::move(event);
    return slot;
  }

  std::optional<Entry> take_due(Time end) {
    Entry next{.time = end, .order = UINT64_MAX, .slot = 0};
    if (!soon_.empty()) next = std::max(next, soon_.back());
    if (!ticks_.empty()) next = std::max(next, ticks_.front());
    if (!later_.empty()) next = std::max(next, later_.top());
    if (next.order == UINT64_MAX) return std::nullopt;
    if (!soon_.empty() && soon_.back().order == next.order) {
      soon_.pop_back();
    } else if (!ticks_.empty() && ticks_.front().order == next.order) {
      ticks_.pop_front();
    } else {
      later_.pop();
    }
    return next;
  }

  void run(const Entry& next) {
    now_ = next.time;
    const Event event = std::exchange(slots_[next.slot], nullptr);
    free_slots_.push_back(next.slot);
    ++events_run_;
    event();
  }

  Time now_{std::chrono::hours(1)};
  uint64_t last_order_ = 0;
  uint64_t events_run_ = 0;
  std::vector<Entry> soon_;  // sorted, the soonest last
  std::deque<Entry> ticks_;  // all as far ahead, so they come in order
  std::priority_queue<Entry> later_;
  std::vector<Event> slots_;
  std::vector<uint32_t> free_slots_;
};

}  // namespace ringkv::simulation
