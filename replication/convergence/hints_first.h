// Decides whether periodic anti-entropy waits for the hints of a member that has returned. It would otherwise
// send the same writes again (docs/internals/anti-entropy.md#hints-go-first).
//
// A holder's *backlog* for a member is its first walk over that member's hints after the return. Later walks
// don't count, because a slow member gets new hints all the time. Each RoundDigests says whether its sender
// has a backlog for the receiver, and whether it awaits one itself.
//
// This class does no I/O. All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <map>
#include <vector>

#include "replication/protocol/messages.h"
#include "replication/protocol/ring_view.h"
#include "storage/hint_store.h"

namespace ringkv {

class HintsFirst {
 public:
  // Nobody waits for a backlog, or relies on a report, after this long without news.
  static constexpr Duration kPatience = std::chrono::seconds(10);
  static constexpr Duration kPollPause = std::chrono::milliseconds(100);

  // Both arguments outlive this object.
  HintsFirst(const RingView& view, const HintStore& hints) : view_(view), hints_(hints) {}

  // These concern the hints that this node holds.
  void on_return(NodeId node, Time now);
  void on_delivered(NodeId node, Time now);
  void on_walk_ended(NodeId node);

  void on_unreachable(NodeId node);
  void report(NodeId to, Time now, RoundDigests& digests);
  void on_report(NodeId from, const RoundDigests& digests, Time now);
  // Returns the members that must be asked now whether the wait for them is over.
  std::vector<NodeId> poll(Time now);

  // True while another member has a backlog for this node.
  bool awaits_hints() const;
  bool must_wait(NodeId source, Time now) const;
  // Returns the members that are known to await hints, which may include this one.
  std::vector<NodeId> catching_up(Time now) const;

 private:
  struct Report {
    Time heard_at;
    bool has_backlog = false;
    bool awaits_hints = false;
  };

  bool has_backlog_for(NodeId node, Time now) const;

  const RingView& view_;
  const HintStore& hints_;
  std::map<NodeId, Time> backlogs_;   // when each last made progress
  std::map<NodeId, Report> reports_;  // only those that are a reason to wait
  Time polls_at_{};
};

}  // namespace ringkv
