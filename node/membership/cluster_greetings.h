// Handles the greetings between this member and the others. This class decides which boots of other nodes are
// accepted, keeps this node's generation above what others remember, and asks the seeds where the members
// are.
//
// All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "gossip/abandoned_writes.h"
#include "gossip/peer_book.h"
#include "node/data_plane/data_plane.h"
#include "node/data_plane/environment.h"
#include "node/membership/introduction.h"
#include "node/membership/lives_met.h"
#include "node/peer/peer_links.h"
#include "node/peer/refusal_log.h"

namespace ringkv {

class ClusterGreetings {
 public:
  // The rest of membership implements this interface to learn what the greetings reveal.
  class Observer {
   public:
    virtual ~Observer() = default;

    // Returns whether gossip has delivered any state of the node.
    virtual bool has_state_of(NodeId node) const = 0;
    // Returns how far the node's latest boots are known to have synced.
    virtual std::vector<SyncedBatch> synced_batches_of(NodeId node) const = 0;
    // The node has restarted. Its earlier boots are over.
    virtual void on_new_boot(NodeId node, Boot boot) = 0;
    // A member's greeting was accepted.
    virtual void on_greeted_by(const PeerHello& hello) = 0;
    // A member has accepted this node's greeting.
    virtual void on_welcomed_by(const PeerWelcome& welcome) = 0;
    // A seed has said which boots of this node it remembers.
    virtual void on_remembered_by(const PeerWelcome& welcome) = 0;
    // This node has a higher generation now, and that is on disk.
    virtual void on_generation_raised() = 0;
    virtual void on_reachability_changed() = 0;
    // A member refuses this running node permanently. NOT_FOUND means that it was removed from the ring.
    virtual void on_expelled(const Status& why) = 0;
  };

  struct Settings {
    PeerHello self;  // with the generation at the start of this boot
    std::vector<Address> seeds;
  };
  using Answer = std::function<void(Result<PeerWelcome>)>;

  ClusterGreetings(Environment& environment, Settings settings, PeerBook book, AbandonedWrites abandoned,
                   DataPlane& data_plane, PeerLinks& links, Observer& observer);
  ~ClusterGreetings() { *alive_ = false; }
  ClusterGreetings(const ClusterGreetings&) = delete;
  ClusterGreetings& operator=(const ClusterGreetings&) = delete;

  // Greets the other members. Calls `greeted` once: when all reachable members have accepted this boot, or
  // when one refuses it.
  void start(const std::vector<NodeId>& others, std::function<void(Status)> greeted);
  bool is_starting() const { return introduction_.under_way(); }
  // If this call ends the start with a refusal, the `greeted` callback may destroy this object.
  void on_tick(Time now, const ClusterView& view);

  // ---- From the peer port and the links
  PeerHello hello() const;
  void on_hello(const PeerHello& hello, const Answer& answer);
  // Returns whether the node that answered may be talked to.
  bool on_welcome(const PeerWelcome& welcome, const Address& address);
  void on_refused(NodeId node, const Status& why);
  void on_unreachable(NodeId node, const Status& why);
  void on_reachable(NodeId node, bool maybe_lost);

  // Call after a ring was adopted. Forgets the nodes that it doesn't name.
  void on_ring(const std::vector<NodeId>& removed);

  // Call this when another node remembers generation `known` of this node.
  void raise_generation(uint64_t known);
  uint64_t generation() const { return generation_; }
  // Returns the features that the member listed when it last greeted or answered this boot, or nullptr if it
  // hasn't.
  const Features* features_of(const Member& member) const;
  const PeerBook& book() const { return book_; }
  const LivesMet& lives_met() const { return lives_met_; }

 private:
  const Ring& ring() const { return data_plane_.ring(); }
  PeerWelcome welcome_for(const PeerHello& hello) const;
  void welcome(const PeerHello& hello, const Answer& answer);
  void ask_seeds();
  void greet_at_seed(NodeId node, const Address& seed);
  void on_seed(const Address& seed, const Result<PeerWelcome>& found);
  void doubt_wholeness(NodeId node);
  void ask_for_generation(NodeId node);
  Duration identify_within(NodeId node) const;

  Environment& environment_;
  const Settings settings_;
  DataPlane& data_plane_;
  PeerLinks& links_;
  Observer& observer_;

  PeerBook book_;
  AbandonedWrites abandoned_;
  LivesMet lives_met_;
  Introduction introduction_;
  std::map<NodeId, std::pair<DiskId, Features>> features_;
  RefusalLog refusals_{environment_.log, "gossip"};
  uint64_t generation_ = 0;
  uint64_t generation_recorded_ = 0;  // on disk, or on its way there
  bool doubts_wholeness_ = false;     // DataPlane::lose_all() has been called
  std::set<NodeId> strangers_;        // not members here, but greeted because they have a later ring
  Time seeds_asked_at_{};

  // Callbacks that outlive this object check this flag.
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace ringkv
