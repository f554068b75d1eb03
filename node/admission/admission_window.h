// Decides how many requests a node lets run at once. That is as many as have succeeded within the queue
// delay, plus a fixed number. By Little's law, the window grows while requests take less than that delay, and
// shrinks otherwise.
//
// Requests are counted by their weights. This class is pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>

#include "base/time.h"

namespace ringkv {

class AdmissionWindow {
 public:
  explicit AdmissionWindow(size_t places_min) : places_(places_min) {}

  // A request has succeeded, and widens the window until that time.
  void widen(size_t weight, Time until) {
    places_ += weight;
    ends_[std::chrono::ceil<std::chrono::milliseconds>(until)] += weight;
  }

  size_t places(Time now) {
    while (!ends_.empty() && ends_.begin()->first <= now) places_ -= ends_.extract(ends_.begin()).mapped();
    return places_;
  }

 private:
  size_t places_;
  std::map<Time, size_t> ends_;  // It has at most one entry for each millisecond of the delay.
};

}  // namespace ringkv
