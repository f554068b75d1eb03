// The nodes that have asked this member to admit them, in order of arrival.
//
// A request stays open for a second at most. The node is then told to wait, and keeps its place as long as it
// asks again. So a slow agreement never looks like a silent member, and a node that has ended is forgotten.
//
// Loop thread.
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

  // Whether the same process has asked before, from the same address and with the same key.
  bool has(const JoinRequest& request) const;
  void add(const JoinRequest& request, Answer answer, Time now);
  void on_tick(Time now);
  bool empty() const { return entries_.empty(); }

  // Whether some node waits, and either none has come for `quiet` or the first has waited for long.
  bool is_due(Duration quiet, Time now) const;
  std::vector<Asker> undecided() const;
  // A node whose request is not open gets a refusal when it asks again. The ring tells it any other answer.
  void decide(uint64_t ticket, const JoinAnswer& answer);

 private:
  struct Entry {
    JoinRequest request;
    Time came_at;
    Time asked_at;
    Answer answer = nullptr;  // of its open request
    std::optional<JoinAnswer> refusal = {};
  };

  static void tell_to_wait(Entry& entry);

  std::map<uint64_t, Entry> entries_;  // by ticket; at most kMembersMax
  uint64_t last_ticket_ = 0;
};

}  // namespace ringkv
