// The nodes that have asked this member to admit them, in order of arrival.
//
// A request stays open for a second at most. The node is then told to wait, and keeps its place as long as it
// asks again. A slow agreement therefore never looks like an unresponsive member. A node that stops asking is
// forgotten.
// All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "base/time.h"
#include "gossip/greeting.h"

namespace ringkv {

class JoinQueue {
 public:
  using Answer = std::function<void(JoinAnswer)>;
  struct Asker {
    uint64_t ticket = 0;
    JoinRequest request;
  };

  // Returns whether the same process has asked before, from the same address and with the same key.
  bool has(const JoinRequest& request) const;
  void add(const JoinRequest& request, Answer answer, Time now);
  void on_tick(Time now);
  bool empty() const { return entries_.empty(); }

  // Returns true if a node waits, and either no new node has arrived for `quiet` or the first one has waited
  // for three seconds.
  bool is_due(Duration quiet, Time now) const;
  std::vector<Asker> undecided() const;
  // Answers the node's open request. If it has none, a refusal is kept until the node asks again. Any other
  // answer is dropped, because the node learns it from the ring.
  void decide(uint64_t ticket, const JoinAnswer& answer);

 private:
  struct Entry {
    JoinRequest request;
    Time came_at;
    Time asked_at;
    Answer answer = nullptr;  // null unless the node has an open request
    std::optional<JoinAnswer> refusal = {};
  };

  static void tell_to_wait(Entry& entry);

  std::map<uint64_t, Entry> entries_;  // by ticket; at most kMembersMax
  uint64_t last_ticket_ = 0;
};

}  // namespace ringkv
