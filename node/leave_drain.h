// Lets a member that leaves its cluster finish the requests that it has accepted. Once a ring has removed it,
// the other members refuse its messages, so it must be done before it reports that it may go.
//
// It begins to refuse requests when it owns nothing and has nothing left to hand over. This class does no
// I/O. All calls happen on the loop thread.
#pragma once

#include <variant>

#include "base/plants.h"
#include "base/requests/client_message.h"
#include "base/requests/request_kinds.h"
#include "base/ring/peer_state.h"
#include "base/ring/ring_description.h"

namespace ringkv {

class LeaveDrain {
 public:
  static bool awaits_removal(const RingDescription& ring, NodeId self) {
    const Member* member = ring.change ? nullptr : ring.find_member(self);
    return member != nullptr && member->status == MemberStatus::kLeaving;
  }

  // Call it for each state that the node tells the members. `is_busy` says whether requests are under way.
  void hold_back(const RingDescription& ring, bool is_busy, PeerState& state) {
    if (planted(Plant::kLeaveWithoutDrain)) return;
    const bool has_handed_over = state.hints == 0 && state.former_untaken == 0;
    is_refusing_ = awaits_removal(ring, state.node) && (is_refusing_ || has_handed_over);
    // The members of every release wait for a leaver whose partitions are not all taken.
    if (is_refusing_ && is_busy && state.former_untaken == 0) state.former_untaken = 1;
  }

  bool is_refusing() const { return is_refusing_; }
  bool refuses(const ClientRequest& request) const {
    if (!is_refusing_ || request.is_accepted || std::holds_alternative<ClientCancelWait>(request.body))
      return false;
    const ServedBy server = traits_of(request).served_by;
    return server == ServedBy::kCoordinator || server == ServedBy::kWatches;
  }

 private:
  bool is_refusing_ = false;
};

}  // namespace ringkv
