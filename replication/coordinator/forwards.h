// Requests that this node has handed on, each once, to the node that can serve them: a put to the best owner
// of its key, or what is asked of one node by name.
//
// A put is followed like one of this node's own: a retry waits for the same outcome. The outcome is unknown
// when the connection to its target fails, or at its deadline.
//
// An owner that has frozen would make that the fate of all writes until its failure is detected. So while an
// owner leaves writes unanswered, further ones are *held back*, and it gets a probe. They leave when it
// answers anything, and are routed anew when it can't be reached any more.
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include "replication/coordinator/request_environment.h"
#include "replication/coordinator/returned_put.h"

namespace ringkv {

class Forwards {
 public:
  // Writes are held back after this silence, and a few round trips.
  static constexpr Duration kSilence = std::chrono::milliseconds(10);
  // A probe can get lost, so a further write that is held back after this time sends another.
  static constexpr Duration kProbePause = std::chrono::milliseconds(200);

  explicit Forwards(RequestEnvironment& environment) : environment_(environment) {}

  // The request was checked, and there is room for it. `full`: owners that had none.
  void start(const Arrival& arrival, ClientRequest request, RingView::Route route, std::vector<NodeId> full,
             MessageOutbox& outbox);
  // Passes another member's write on, and the reply back. That member follows the write, and this one decides
  // nothing about it.
  void relay(const Arrival& arrival, ClientPut&& put, NodeId owner, MessageOutbox& outbox);

  // False: not one of these.
  bool add_requester(RequestNumber request, const Requester& requester);

  // A put to be routed anew by this node's own coordinator: its target had a newer ring, or no room on its
  // disk, and did nothing.
  using Returned = ReturnedPut;
  std::optional<Returned> on(ForwardedReply reply, Time now, MessageOutbox& outbox);
  std::vector<Returned> on_ring(Time now, MessageOutbox& outbox);

  std::vector<Returned> on_view(Time now, MessageOutbox& outbox);

  void on(NodeId from, const ForwardProbe& probe, Time now, MessageOutbox& outbox);
  void on_link_restored(NodeId node, Time now, MessageOutbox& outbox);
  void expire(RequestNumber request, Time now, MessageOutbox& outbox);
  void fail_all(const Status& why, Time now, MessageOutbox& outbox);

  struct Backlog {
    size_t writes = 0;
    size_t bytes = 0;
  };
  // Adds up the writes whose target has answered none for `patience` and a few round trips.
  Backlog stalled(Time now, Duration patience) const;

  bool contains(RequestNumber request) const { return forwards_.contains(request); }
  bool awaits(NodeId node) const;
  size_t size() const { return forwards_.size(); }

 private:
  struct Forward {
    std::vector<Requester> requesters;
    ClientRequest request;
    NodeId to;
    NodeId relay_to = {};       // as in ForwardedRequest
    bool is_for_other = false;  // This node is the relay.
    Time started;
    Time deadline;
    uint64_t epoch = 0;    // by which it was routed
    bool refused = false;  // by a newer ring: nothing was done, and that ring is on its way here
    bool resent = false;   // a put that its target may have taken before, whatever it says now
    bool is_held_back = false;
    std::vector<NodeId> full;
    size_t held_bytes = 0;

    const ClientPut* put() const { return std::get_if<ClientPut>(&request.body); }
  };

  struct Target {
    Backlog backlog;
    Time heard_at;             // or when the backlog began
    Time alive_at;             // This is the same, but the answer to a probe counts too.
    bool owes_answer = false;  // It has been silent since the last write or probe.
    Time next_probe_at = {};
    std::set<RequestNumber> held_back = {};
  };

  void add(RequestNumber number, Forward forward, MessageOutbox& outbox);
  bool must_hold_back(const Forward& forward, const Target& target) const;
  void on_alive(NodeId node, Time now, MessageOutbox& outbox);
  bool refuse_if_unwanted(RequestNumber number, Time now, MessageOutbox& outbox);
  Forward take(RequestNumber number);
  void send(RequestNumber number, const Forward& forward, MessageOutbox& outbox) const;
  Returned take_back(RequestNumber number);
  void finish(RequestNumber number, const ClientReply& reply, MessageOutbox& outbox);
  void lose(RequestNumber number, const Status& why, Time now, MessageOutbox& outbox);

  RequestEnvironment& environment_;
  std::unordered_map<RequestNumber, Forward> forwards_;
  std::unordered_map<NodeId, Target> targets_;  // the members that have a backlog, or owe an answer
};

}  // namespace ringkv
