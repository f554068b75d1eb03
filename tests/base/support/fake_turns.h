// The turns of a loop whose time passes only when a test says so.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "base/environment/time_slice.h"

namespace ringkv {

class FakeTurns final : public Turns {
 public:
  // A slice has time for three such requests.
  static constexpr Duration kCostlyRequest = TimeSlice::kLength / 3;

  Position position() const override {
    if (each_check_finds_work) last_reading_ = time_ += kCostlyRequest;
    return {turn_, last_reading_};
  }
  Time now() const override {
    ++readings;
    return last_reading_ = time_;
  }
  void postpone(std::function<void()> step) override { postponed_.push_back(std::move(step)); }

  // The work reads the clock at its end, as a request does.
  void work(Duration time = kCostlyRequest) { last_reading_ = time_ += time; }
  void work_without_reading(Duration time) { time_ += time; }
  void next_turn() { ++turn_; }
  // Returns false if nothing was postponed.
  bool resume() {
    next_turn();
    const auto steps = std::exchange(postponed_, {});
    for (const auto& step : steps) step();
    return !steps.empty();
  }

  bool each_check_finds_work = false;  // for work that doesn't call back
  mutable int readings = 0;            // by the slices

 private:
  uint64_t turn_ = 1;
  mutable Time time_;
  mutable Time last_reading_;
  std::vector<std::function<void()>> postponed_;
};

}  // namespace ringkv
