// Holds back a ring that gives this node and others their votes, until a majority of the earlier voters has
// that ring on disk.
//
// Roll calls (roll_call.h) and restored directories (gossip/older_copy.h) rely on this rule: while a majority
// of the voters of epoch e holds no later ring, epoch e + 2 cannot be chosen. Adding one voter keeps the
// rule, because the majorities of the two epochs overlap. Several new voters could be a majority by
// themselves, so they wait here. A node that waits is like one that the ring has not reached, so nothing
// needs to be stored.
// All calls happen on the loop thread.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "base/ring/ring_description.h"
#include "base/time.h"
#include "gossip/messages.h"

namespace ringkv {

class VoteGate {
 public:
  explicit VoteGate(NodeId self) : self_(self) {}

  // Call before `next` replaces `held`. If it returns true, the ring must not be adopted yet.
  bool holds_back(const RingDescription& held, const RingDescription& next, std::string_view encoded);

  // `from` has this ring on disk.
  void on_held(NodeId from, const EpochHeld& held);
  // `from` has sent this ring. If it is a new voter too, it has passed its own gate.
  void on_sent(NodeId from, const RingChosen& ring);
  // Asks the earlier voters that have not answered yet.
  void advance(Time now, GossipOutbox& outbox);

  // Returns the encoded ring that was held back, once it may be adopted.
  std::optional<std::string> released() const;
  bool is_idle() const { return !wait_; }

 private:
  struct Wait {
    RingChosen ring;
    std::set<NodeId> new_voters = {};
    std::set<NodeId> unheard = {};  // the earlier voters that have not answered
    size_t answers_needed = 0;
    Time ask_at = {};
    bool has_asked = false;
  };

  const NodeId self_;
  std::optional<Wait> wait_;
};

}  // namespace ringkv
