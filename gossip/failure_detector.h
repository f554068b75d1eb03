// Who is alive, as far as this node can tell: SWIM probes (Das, Gupta, Motivala, 2002) with suspicion and
// refutation, and Lifeguard's local health (Dadgar, Phillips, Currey, 2017), so that a slow node doubts
// itself before it accuses others. A local opinion: it routes requests and never changes the ring.
//
// Each round probes up to 15 members in a shuffled order, those that are DOWN too: a healed split finds
// itself that way. A member that doesn't answer at once is probed through up to three others; without any
// answer by the end of the round it is suspected. With up to 16 members everybody hears everybody in each
// round, and at the default settings a silent one is DOWN everywhere within 5 s.
//
// Time that this node didn't live through (frozen, starved) is held against nobody.
//
// A core: no I/O, no clock of its own. Loop thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/environment/random.h"
#include "base/time.h"
#include "gossip/health_table.h"
#include "gossip/messages.h"
#include "gossip/round_trips.h"

namespace ringkv {

class FailureDetector {
 public:
  struct Settings {
    Duration probe_interval = std::chrono::seconds(1);
    Duration probe_timeout = std::chrono::milliseconds(500);  // until others are asked to probe; shorter
  };

  FailureDetector(NodeId self, uint64_t generation, const Settings& settings, Random& random);

  // Of the ring, this node not among them. Who is new counts as alive until probes say otherwise.
  void set_members(const std::vector<NodeId>& others, Time now);

  // `now` and what the wall's clock says: answers to probes carry it to others, nothing is judged by it.
  struct Moment {
    Time now;
    WallMicros wall = 0;
  };

  // At least every fifth of the probe time-out: a much longer silence looks like a freeze.
  void tick(Moment moment, GossipOutbox& outbox);
  // Before this time, tick() has nothing to send or to judge.
  Time tick_due_at() const;
  void on(NodeId from, const Probe& probe, Moment moment, GossipOutbox& outbox);
  void on(NodeId from, const ProbeAck& ack, Moment moment, GossipOutbox& outbox);
  void on(NodeId from, const ProbeRequest& request, Moment moment, GossipOutbox& outbox);

  // After on(): it is no older than a round. Anything else may have waited for long, in a connection that was
  // cut or for a process that stood still.
  bool is_of_this_round(const ProbeAck& ack) const;

  // The node has introduced itself, in a life of this generation: if that is a later one than the known, it
  // is alive. Within a generation only its own refutation brings it back.
  void on_greeted(NodeId node, uint64_t generation, Time now);
  // A connection of this node to that one stands now, so the earlier probes say nothing of the way.
  void on_connected(NodeId node);

  Health health(NodeId node) const { return table_.health(node); }   // of nodes that aren't members: kDown
  const std::vector<NodeId>& down() const { return table_.down(); }  // in order

  // Whether what this node sends another is answered. That the other lives doesn't say so.
  enum class Way : uint8_t {
    kOpen,
    kUntried,  // it is DOWN, or was, and hasn't answered since
    kBroken,   // in one direction or both: of late it has answered only probes that went through others, or
               // none
  };
  Way way_to(NodeId node) const;

  // True if the member is running but the link to it is cut. Since its last direct answer, it has answered
  // through other nodes in more rounds than a new connection takes. Silence alone never counts.
  bool is_cut_off(NodeId node) const;
  // True if the member's answer in the last round came only through other nodes.
  bool answers_indirectly(NodeId node) const;

  // Returns zero if the member is near or has not been measured yet. No member is judged by it.
  Duration round_trip(NodeId node) const { return round_trips_.of(node); }
  const std::map<NodeId, Duration>& round_trips() const { return round_trips_.far(); }  // of the far members
  bool has_round_trip(NodeId node) const { return round_trips_.is_measured(node); }
  std::optional<Duration> measured_round_trip(NodeId node) const { return round_trips_.measured(node); }

  // True if every member is alive and the way to it is open.
  bool is_calm() const;

  struct Statistics {
    uint64_t suspected = 0;  // suspicions begun here
    uint64_t refuted = 0;    // suspicions of this node that it has refuted
    uint64_t down = 0;       // members that went DOWN
  };
  Statistics statistics() const { return {table_.suspicions(), table_.refutations(), table_.downs()}; }

 private:
  // A member in the present round.
  struct Asked {
    NodeId node;
    uint64_t sequence = 0;
    Health was = Health::kAlive;  // when the round began
    bool others_asked = false;
    bool answered = false;
    bool answered_directly = false;
    bool was_dialing = false;  // The probe may have found no connection.
  };
  // A probe for another node.
  struct Relay {
    uint64_t sequence = 0;  // of our probe
    NodeId target;
    NodeId asker;
    uint64_t asker_sequence = 0;
    Time until;
  };

  void notice(Time now);
  void thaw(Duration frozen, Time now);
  void take(const std::vector<HealthClaim>& claims, Time now);

  void begin_round(Time now, GossipOutbox& outbox);
  std::vector<NodeId> next_targets();
  NodeId next_in_turn();
  void ask_others(Asked& asked, GossipOutbox& outbox);
  std::vector<NodeId> some_others(NodeId target);
  void judge_round(Time now);
  void judge_ways();
  void try_ways(GossipOutbox& outbox);
  bool answers_trial(const ProbeAck& ack) const;

  void doubt_self();
  Suspicion::Patience patience() const;

  const NodeId self_;
  const Settings settings_;
  Random& random_;

  HealthTable table_;
  uint64_t last_sequence_;    // probes of an earlier life had others
  std::vector<NodeId> turn_;  // members not yet probed in the present pass over all
  std::vector<Asked> round_;
  std::map<NodeId, uint32_t> missed_;   // in how many rounds, the last one among them, it gave no answer
  std::map<NodeId, uint32_t> unheard_;  // the same, of direct answers
  // The rounds since its last direct answer in which it answered through others. A freeze doesn't reset this.
  std::map<NodeId, uint32_t> relayed_;
  // Who has been DOWN and hasn't answered since; once it is back, the probe that it was sent then.
  std::map<NodeId, std::optional<uint64_t>> untried_;
  std::vector<Relay> relays_;
  RoundTrips round_trips_;

  bool started_ = false;
  Time noticed_at_{};  // when this node was last seen to live
  Time round_began_at_{};
  Time ask_others_at_{};
  Time round_ends_at_{};
  Time patient_until_{};  // until then nobody goes DOWN here

  uint32_t local_health_ = 0;  // Lifeguard's: 0 is well; each point gives others as much time again
};

}  // namespace ringkv
