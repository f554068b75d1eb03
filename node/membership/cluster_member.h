// This node as a member of its cluster, for one life: the cores of gossip joined to the links to other nodes
// and to the data plane. Takes rings and passes them on, and keeps the view of who can be asked.
//
// Routes, never decides. Loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ring/cluster_view.h"
#include "base/statistics/metrics.h"
#include "gossip/cluster_clock.h"
#include "gossip/epoch_register.h"
#include "gossip/failure_detector.h"
#include "gossip/older_copy.h"
#include "gossip/peer_book.h"
#include "gossip/state_gossip.h"
#include "gossip/sync_progress.h"
#include "node/data_plane/data_plane.h"
#include "node/data_plane/environment.h"
#include "node/membership/cluster_greetings.h"
#include "node/membership/fitness_announcer.h"
#include "node/membership/gossiped_setting.h"
#include "node/membership/health_log.h"
#include "node/membership/newcomers.h"
#include "node/membership/peer_traffic.h"
#include "node/membership/ring_changer.h"
#include "node/membership/ring_spread.h"
#include "node/membership/roll_call.h"
#include "node/membership/stored_membership.h"
#include "node/membership/vote_gate.h"
#include "node/peer/peer_links.h"
#include "replication/topology/absences.h"
#include "replication/topology/labels.h"
#include "replication/topology/ring_driver.h"
#include "replication/topology/ring_features.h"

namespace ringkv {

class ClusterMember final : private ClusterGreetings::Observer {
 public:
  struct Settings {
    PeerHello self;  // how this node introduces itself; generation and epoch as at the start of this life
    std::vector<Address> seeds;    // asked as well, besides those that are known
    std::vector<PeerState> peers;  // heard at joining
    MembershipRecords records;
    Duration auto_remove_after{};  // zero: it gives up nobody
    std::string release;           // the version that it reports
    BackupTimes backups = {};      // as found on disk
    LabelsGiven labels = {};
  };
  struct Callbacks {
    std::function<void()> on_ring;                 // another ring holds
    std::function<void(NodeId, Boot)> on_boot;     // the latest life of a node; others are over
    std::function<void(const Status&)> on_fenced;  // this node is no member any more
    // The same, as it was asked to: others have its data. Not OK: a joiner whose joining was cancelled.
    std::function<void(const Status&)> on_left;
    std::function<void(NodeId, const Status&)> on_removed;             // that node may not connect any more
    std::function<Address()> resp_address = [] { return Address(); };  // as in PeerState
    // It may change the state that gossip is about to carry.
    std::function<void(PeerState&)> before_gossip = [](PeerState&) {};
  };

  // CORRUPTION when what was found on disk is damaged.
  static Result<std::unique_ptr<ClusterMember>> make(Environment& environment, Settings settings,
                                                     DataPlane& data_plane, PeerLinks& links,
                                                     PeerTraffic& traffic, Callbacks callbacks);

  // Introduces itself to all others. `greeted` once: those that can be reached have taken this life, or one
  // refuses it.
  void start(std::function<void(Status)> greeted);
  // Tells the members that this node is stopping, so that they send their writes elsewhere.
  void begin_handover();
  // True once no reachable member awaits the answer to a forwarded request.
  bool has_handed_over() const;

  void on_tick(Time now);
  Time tick_due_at() const;  // see LoopHandler

  ClusterGreetings& greetings() { return greetings_; }
  const ClusterGreetings& greetings() const { return greetings_; }
  void on_join(const JoinRequest& request, std::function<void(JoinAnswer)> answer);
  void on_gossip(NodeId from, GossipMessage message);  // from this node too

  void change_ring(RingEdit edit, Time deadline, RingChanger::Done done);
  // Call this before using a feature that the previous release lacks. Once `done` gets OK, the ring lists it.
  void use_feature(const std::string& feature, Time deadline, RingChanger::Done done);
  // Like change_ring, but `done` also waits until the other members have the new ring (ring_spread.h).
  void change_and_spread_ring(RingEdit edit, Time deadline, RingChanger::Done done);
  // Waits until the other members have the present ring, as change_and_spread_ring does.
  void spread_ring(Time deadline, RingSpread::Done done);
  // Returns the latest epoch that a member has reported to hold, or 0.
  uint64_t epoch_of(NodeId node) const;
  void fail_all(const Status& why);
  // Waits until a majority of the voters has said that it holds no later ring than this node.
  void call_roll(RollCall::Read read);
  bool calls_roll() const { return !roll_call_.idle(); }
  void end_roll_call(const Status& why) { roll_call_.end_all(why); }
  // Of all members; 0: none.
  void limit_transfers(uint64_t bytes_per_second);
  // This concerns all members too. A duration of zero ends a pause.
  void pause_tasks(Duration duration);
  // Keeps each of these times, unless a later one is known. Gossip tells the other members.
  void note_backup(BackupTimes noted);
  // Adopts a ring that no majority has chosen (cluster_forcing.h), and sends it to all members.
  void impose_ring(std::string_view description, std::function<void()> on_disk);

  bool changing_ring() const { return register_.proposing(); }
  size_t voters() const { return register_.electorate().seats.size(); }
  NodeId self() const { return settings_.self.node; }
  const Ring& ring() const { return data_plane_.ring(); }
  const FailureDetector& detector() const { return *detector_; }
  const StateGossip& states() const { return *gossip_; }
  const ClusterView& view() const { return view_; }
  // Not DOWN, and a connection stands: others may hear it even where the view routes around the way to it.
  bool is_up(NodeId node) const;
  PeerState own_state() const;  // as of now; gossip carries one that is up to a second old
  RingChosen chosen_ring() const;
  // Use this instead of the machine's clock for every time that is stored, or that decides an expiry.
  ClusterTime cluster_time() const;
  // Of its clock against ours; nothing: it was not heard within a minute.
  std::optional<int64_t> skew_micros(NodeId node) const;
  // How long it has been unreachable. Nothing if it is reachable, or if this boot did not see it go.
  std::optional<Duration> down_for(NodeId node) const;
  bool is_forgetful() const { return older_copy_.is_forgetful(register_.electorate()); }
  // Names the voters that can't be reached, if the others are no majority. Otherwise it is empty.
  std::string lacking_voters() const;
  // UNAVAILABLE, naming those voters, if a change of the ring would have to wait for them.
  Status check_voters_reachable() const;
  void add_to(Metrics& metrics) const;

 private:
  ClusterMember(Environment& environment, Settings settings, DataPlane& data_plane, PeerLinks& links,
                PeerTraffic& traffic, StoredMembership stored, EpochRegister epochs, Callbacks callbacks);

  bool has_state_of(NodeId node) const override { return gossip_->find(node) != nullptr; }
  std::vector<SyncedBatch> synced_batches_of(NodeId node) const override {
    return sync_progress_.known_of(node);
  }
  void on_new_boot(NodeId node, Boot boot) override;
  void on_greeted_by(const PeerHello& hello) override;
  void on_welcomed_by(const PeerWelcome& welcome) override;
  void on_remembered_by(const PeerWelcome& welcome) override;
  void on_generation_raised() override;
  void on_reachability_changed() override { update_view(); }
  void on_expelled(const Status& why) override;

  void make_cores();
  FailureDetector::Moment moment() const { return {environment_.clock.now(), environment_.clock.wall_now()}; }
  void learn_from_states();
  void take_members();
  void keep_older_copy();
  void keep_sync_progress();
  void announce_fitness();
  void keep_backup_times(const BackupTimes& heard, const ClusterTime& time);
  void adopt(std::string_view description, std::function<void()> on_disk = {});
  void refuse_older_releases();
  void forget_removed(const std::vector<NodeId>& before);
  void end_membership(const Ring& last, const Status& why);
  void answer_roll_call(NodeId from, const EpochAsked& asked, GossipOutbox& outbox) const;
  void advance_spread(GossipOutbox& outbox);
  void take_outcome();
  void update_view();
  std::vector<Boot> running_boots() const;
  std::vector<NodeId> members_not_upgraded() const;
  void update_view_unless_calm();
  bool may_have_peers() const { return !settings_.self.peer_address.empty() || !others_.empty(); }
  bool is_busy() const;
  void assume_other_sites_are_far(ClusterView& view) const;
  void apply_round_trips();
  void update_own_state(Time now);
  void add_standard_features(Time now);
  void renew_ring(Time now);
  void pace_transfers();
  void update_clock(Time now);
  void look_at_clock();
  const RingView& ring_view() const { return data_plane_.ring_view(); }
  void drive_change(Time now);

  template <class Call>
  void with_outbox(Call call);

  Environment& environment_;
  const Settings settings_;
  DataPlane& data_plane_;
  PeerLinks& links_;
  PeerTraffic& traffic_;
  const Callbacks callbacks_;

  ClusterGreetings greetings_;
  EpochRegister register_;
  OlderCopy older_copy_;
  SyncProgress sync_progress_;
  FitnessAnnouncer fitness_{data_plane_, greetings_, traffic_, environment_.log};
  bool older_copy_logged_ = false;
  bool renewal_logged_ = false;
  bool own_votes_void_ = false;  // those in the proposal under way
  GossipedSetting transfer_limit_;
  GossipedSetting tasks_paused_until_;
  BackupTimes backups_ = settings_.backups;
  Absences absences_;
  ClusterClock clock_;
  std::unique_ptr<FailureDetector> detector_;  // anew when the generation turns out to be too low
  std::unique_ptr<StateGossip> gossip_;
  RingChanger changer_;
  RollCall roll_call_{environment_.random};
  RingSpread spread_;
  VoteGate vote_gate_{settings_.self.node};
  RingDriver driver_;
  std::string why_absent_stay_;  // as the log has it
  Time driven_at_{};
  Newcomers newcomers_;

  uint64_t epoch_on_disk_ = 0;
  ClusterView view_;
  bool is_view_calm_ = false;  // It was made while every member was alive and reachable.
  std::map<NodeId, Time> down_since_;
  std::map<NodeId, uint64_t> epochs_held_;  // from each member's last EpochHeld, which is sooner than gossip
  std::vector<NodeId> others_;              // members of the ring, without this node
  std::set<NodeId> behind_;                 // welcomed this node by an older ring
  Time ticks_at_{};
  HealthLog health_log_{environment_.log};
  Time state_updated_at_{};
  Time clock_looked_at_{};

  // Continuations of identifications and syncs look here whether their member is still there.
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);

 public:
  ~ClusterMember() override;
};

}  // namespace ringkv
