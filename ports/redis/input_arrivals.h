// Remembers when the input of a connection has arrived, for as long as that input waits to be served.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <list>
#include <optional>

#include "base/time.h"

namespace ringkv {

class InputArrivals {
 public:
  void add(size_t bytes, Time arrived_at) {
    if (parts_.empty() || arrived_at >= parts_.back().arrived_at + kPrecision)
      parts_.push_back({.arrived_at = arrived_at});
    parts_.back().bytes += bytes;
  }

  // Forgets this many of the oldest bytes, or all if fewer wait.
  void remove(size_t bytes) {
    while (bytes > 0 && !parts_.empty()) {
      const size_t removed = std::min(bytes, parts_.front().bytes);
      bytes -= removed;
      parts_.front().bytes -= removed;
      if (parts_.front().bytes == 0) parts_.pop_front();
    }
  }

  std::optional<Time> oldest() const {
    if (parts_.empty()) return std::nullopt;
    return parts_.front().arrived_at;
  }

 private:
  // Bytes that arrive within this time share a part, so a client can't make the list grow quickly.
  static constexpr Duration kPrecision = std::chrono::milliseconds(10);

  struct Part {
    Time arrived_at;
    size_t bytes = 0;
  };

  std::list<Part> parts_;  // An empty list takes no memory, unlike a deque.
};

}  // namespace ringkv
