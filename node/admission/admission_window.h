// Decides how many requests a node lets run at once. This window is a fixed minimum plus the number of
// requests that succeeded during the last queue delay. By Little's law, the window grows while requests take
// less than that delay, and shrinks otherwise.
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
  explicit AdmissionWindow(size_t places_min) : parts_(places_min * kPartsOfPlace) {}

  // A request that took longer than its delay counts for less. All writes of a commit end at one moment, so
  // the window would otherwise grow with each commit, however long that took.
  void on_success(size_t weight, Time started, Duration delay, Time now) {
    size_t parts = weight * kPartsOfPlace;
    if (now - started > delay)
      parts = parts * static_cast<size_t>(delay.count()) / static_cast<size_t>((now - started).count());
    parts_ += parts;
    ends_[std::chrono::ceil<std::chrono::milliseconds>(now + delay)] += parts;
  }

  size_t places(Time now) {
    while (!ends_.empty() && ends_.begin()->first <= now) parts_ -= ends_.extract(ends_.begin()).mapped();
    return parts_ / kPartsOfPlace;
  }

 private:
  static constexpr size_t kPartsOfPlace = 1024;

  size_t parts_;
  std::map<Time, size_t> ends_;  // It has at most one entry for each millisecond of the delay.
};

}  // namespace ringkv
