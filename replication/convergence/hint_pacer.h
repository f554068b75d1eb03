// Keeps the hints that other nodes replay to this one within the transfer pace.
//
// A hint is written at once, but its acknowledgement waits until the pace allows for the hint's bytes. Each
// sender has only a window of unacknowledged hints, so all senders together slow down to the pace, whatever
// their number and release. Hints get three quarters of the pace, or all of it while anti-entropy waits for
// them. The same bytes are charged to anti-entropy, which gets what the hints leave.
//
// This is a protocol core. All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>

#include "replication/convergence/transfer_pace.h"
#include "replication/protocol/messages.h"

namespace ringkv {

class HintPacer {
 public:
  // The longest delay is well below a sender's timeout for a hint.
  static constexpr Duration kDelayMax = std::chrono::seconds(1);
  // While this many acknowledgements are delayed, further hints are acknowledged without delay.
  static constexpr size_t kDelayedMax = 16'384;

  // `pace` outlives the pacer.
  explicit HintPacer(TransferPace& pace) : pace_(pace) {}

  void on_hint(NodeId from, const ReplicaPut& hint, Time now, bool has_whole_pace = false);
  // Returns true if the acknowledgement must not be sent yet. tick() then sends it when it is due.
  bool delays(NodeId to, const ReplicaPutAck& ack);
  void tick(Time now, MessageOutbox& outbox);
  bool is_idle() const { return delayed_.empty(); }

 private:
  struct Delayed {
    Time due;
    std::optional<ReplicaPutAck> ack;  // set once the hint is on disk
  };

  TransferPace& pace_;
  Time paid_at_{};  // when the pace will have allowed for all hints so far
  std::map<std::pair<NodeId, RequestNumber>, Delayed> delayed_;
};

}  // namespace ringkv
