// Decides whether a client that ties up memory is too slow. The client must send or read kWindowBytesMin
// bytes within each time window. A new window begins as soon as it has done so.
//
// Reading counts as progress, because the node stops reading from a client that has many unread answers.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

#include "base/time.h"
#include "ports/door_ticker.h"

namespace ringkv {

class ProgressWatch {
 public:
  static constexpr size_t kBytesPerSecondMin = size_t{16} << 10;
  static constexpr std::chrono::seconds kUploadWindow{10};
  static constexpr size_t kWindowBytesMin = kBytesPerSecondMin * kUploadWindow.count();

  void begin_window(Time now) {
    window_began_at_ = now;
    window_bytes_ = 0;
  }

  void on_received(size_t bytes) { window_bytes_ += bytes; }
  void on_written(size_t bytes) { unsent_bytes_ += bytes; }
  // `unsent_bytes` is the connection's current unsent output. Returns true if the client has read some output
  // since the last call.
  bool count_read(size_t unsent_bytes) {
    const size_t read = unsent_bytes_ - std::min(unsent_bytes_, unsent_bytes);
    window_bytes_ += read;
    unsent_bytes_ = unsent_bytes;
    return read > 0;
  }

  // Call it on each tick while the client has to make progress.
  bool is_too_slow(const DoorTick& tick, Duration window = kUploadWindow) {
    if (tick.was_stalled() || window_bytes_ >= kWindowBytesMin) begin_window(tick.now);
    return tick.now >= window_began_at_ + window;
  }
  size_t window_bytes() const { return window_bytes_; }

 private:
  Time window_began_at_;
  size_t window_bytes_ = 0;
  size_t unsent_bytes_ = 0;  // the last count plus the bytes written since
};

}  // namespace ringkv
