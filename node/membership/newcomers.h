// Those who want to become members: checks a join request against the ring, that its sender can be reached
// back, and that nobody lives under its name; then has the ring changed, or has it wait for a plan.
// All who wait when a ring is proposed go into that one ring (replication/topology/join_batch.h).
//
// Loop thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"
#include "gossip/failure_detector.h"
#include "gossip/greeting.h"
#include "gossip/state_gossip.h"
#include "node/membership/join_queue.h"
#include "node/membership/ring_changer.h"
#include "node/peer/peer_links.h"
#include "replication/ring/ring.h"
#include "replication/topology/ring_edits.h"

namespace ringkv {

class Newcomers {
 public:
  // What it looks at at each step, since rings and opinions change meanwhile.
  struct Member {
    NodeId self;
    std::function<const Ring&()> ring;
    std::function<Health(NodeId)> health;
    std::function<Address(NodeId)> address;  // peer address; empty: unknown
    std::function<std::vector<PeerState>()> states;
    std::function<void(RingEdit, RingChanger::Done)> change_ring;
    std::function<void(const PeerState&)> learn;  // where the new member is
    std::function<WallMicros()> wall_now;
    std::function<Time()> now;
  };
  using Answer = std::function<void(JoinAnswer)>;

  Newcomers(Member member, PeerLinks& links) : member_(std::move(member)), links_(links) {}

  void on_join(const JoinRequest& request, Answer answer);
  void on_tick(Time now);
  bool is_idle() const { return queue_.empty(); }

 private:
  void on_new_name(const JoinRequest& request, const Answer& answer);
  void reach_back(const JoinRequest& request, const Answer& answer);
  void enqueue(const JoinRequest& request, const Answer& answer);
  void propose_if_due(Time now);
  RingDescription with_queue_admitted(const RingDescription& ring);
  void on_decided(const Status& status);
  void learn_address(const JoinRequest& request);
  void take_place(const JoinRequest& request, const ringkv::Member& member, const Answer& answer);
  void replace(const JoinRequest& request, DiskId lost, const Answer& answer);
  Status check_voters(const RingEdit& edit) const;
  Status check_proof(const JoinRequest& request) const;
  RingEdit guarded(const JoinRequest& request, RingEdit edit) const;
  JoinAnswer accepted(const JoinRequest& request) const;

  const Member member_;
  PeerLinks& links_;
  JoinQueue queue_;
  bool proposing_ = false;
  Status undecided_;  // why the last proposal found no majority; OK if it was decided
  // Those that the latest proposal has judged, and what it says of each.
  std::vector<std::pair<JoinQueue::Asker, Status>> judged_;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);

 public:
  ~Newcomers() { *alive_ = false; }
};

}  // namespace ringkv
