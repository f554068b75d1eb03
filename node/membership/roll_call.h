// Reads that came while the ring isn't open: they wait until a majority of its voters has said that it holds
// no later one. Until a ring opens, partitions change hands without their owners being asked; owners that
// are cut off meanwhile would answer "not found" for what the new ones have acknowledged since.
//
// Epoch e + 2 is chosen by a majority that holds e + 1, and the majorities of neighbouring epochs meet. So
// where one majority still holds e, there is at most e + 1: without data, or open with the same owners. That
// is said of the time after the read came: one that comes during a call waits for the next. (Not so with a
// directory that was replaced or declared lost and lives on unaware: it answers by its last ring, open or
// not.)
//
// A request for a bucket that this node does not know waits here too (ring_spread.h).
//
// Loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "base/environment/random.h"
#include "base/time.h"
#include "gossip/electorate.h"
#include "gossip/messages.h"
#include "ringkv/status.h"

namespace ringkv {

class RollCall {
 public:
  struct Read {
    size_t bytes = 0;  // that `done` holds
    Time deadline;
    // Once. OK: it may be served. UNAVAILABLE at the deadline; OVERLOADED when too many wait already.
    std::function<void(Status)> done;
  };

  explicit RollCall(Random& random) : random_(random) {}

  void add(Read read);
  void on(NodeId from, const EpochHeld& answer);
  void forget(NodeId voter) { answers_.erase(voter); }  // it is asked again

  // After each of those, and as time passes: lets go who may go, and asks who must be asked.
  void advance(const Electorate& ring, Time now, GossipOutbox& outbox);

  // OK: the ring is open.
  void end_all(const Status& status);
  bool idle() const { return called_.empty() && next_.empty(); }

 private:
  bool is_latest(const Electorate& ring) const;
  void end_expired(const Electorate& ring, Time now);
  void end(std::vector<Read> reads, const Status& status);

  Random& random_;
  std::vector<Read> called_;  // came before the call under way began; empty: there is none
  std::vector<Read> next_;
  size_t held_bytes_ = 0;

  uint64_t call_ = 0;  // drawn, so that no answer to an earlier life counts
  std::map<NodeId, EpochHeld> answers_;
  Time ask_again_at_{};
};

}  // namespace ringkv
