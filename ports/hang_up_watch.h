// Decides whether the client of one connection has given up on its writes. Such a client may already have
// sent newer values to another node, so the writes that have not begun must be dropped.
//
// The end of the connection alone doesn't show that. Some clients send their writes and close at once, or
// close only their side and then read the replies. A client therefore counts as having given up only if it
// has hung up and one of its writes has waited for kPatience. That verdict holds for all its writes.
//
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <optional>

#include "base/environment/transport.h"
#include "base/time.h"

namespace ringkv {

class HangUpWatch {
 public:
  // A healthy node reads and admits a write much sooner. The transport notices every stall of this length.
  static constexpr Duration kPatience = std::chrono::milliseconds(200);

  HangUpWatch(const Transport& transport, const Clock& clock, ConnectionId connection)
      : transport_(transport), clock_(clock), connection_(connection) {}

  void on_closed() {
    if (!hung_up_at_) hung_up_at_ = clock_.now();
  }

  // A port calls this before it submits a write. The wait counts only until the node has learned of the
  // hang-up, because even a healthy node takes long over a long pipeline.
  void on_write(Time arrived_at) { on_wait((hung_up_at_ ? *hung_up_at_ : clock_.now()) - arrived_at); }

  // A write has waited this long. A short wait costs no system call.
  void on_wait(Duration waited) {
    if (waited >= kPatience && has_hung_up()) has_given_up_ = true;
  }

  bool has_given_up() const { return has_given_up_; }

 private:
  // Many writes of a pipeline share one look at the socket.
  static constexpr Duration kLookPause = std::chrono::milliseconds(5);

  bool has_hung_up() {
    const Time now = clock_.now();
    if (!hung_up_at_ && now >= next_look_at_) {
      next_look_at_ = now + kLookPause;
      if (transport_.has_hung_up(connection_)) hung_up_at_ = now;
    }
    return hung_up_at_.has_value();
  }

  const Transport& transport_;
  const Clock& clock_;
  const ConnectionId connection_;
  std::optional<Time> hung_up_at_;  // when the node learned of it
  Time next_look_at_ = Time::min();
  bool has_given_up_ = false;
};

}  // namespace ringkv
