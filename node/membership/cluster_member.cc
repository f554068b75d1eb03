#include "node/membership/cluster_member.h"

#include <algorithm>
#include <set>
#include <type_traits>
#include <utility>

#include "base/plants.h"
#include "base/ring/sites.h"
#include "base/statistics/round_trip.h"
#include "base/text.h"
#include "gossip/fitness.h"
#include "node/membership/cluster_forcing.h"
#include "replication/topology/member_tables.h"
#include "storage/recovery.h"

namespace ringkv {
namespace {

constexpr Duration kTickPause = std::chrono::milliseconds(50);  // nothing here is due sooner
constexpr Duration kJoinDecidedWithin = std::chrono::seconds(20);
constexpr Duration kStatePause = std::chrono::seconds(1);
constexpr Duration kClockPause = std::chrono::milliseconds(100);
constexpr Duration kDrivePause = std::chrono::milliseconds(200);
constexpr Duration kGossipRound = std::chrono::seconds(1);
constexpr size_t kMembersViewedAtOnce = 15;

Electorate electorate_of(const Ring& ring) {
  Electorate electorate{
      .lineage = ring.description().lineage, .epoch = ring.epoch(), .digest = ring.digest(), .seats = {}};
  for (const Member& member : ring.description().members) {
    if (member.voter) electorate.seats.push_back({member.node, member.disk});
  }
  return electorate;
}

size_t fewest_copies_in_a_scope(const Ring& ring) {
  size_t copies = ring.read_list(0).size();
  if (ring.sites().size() == 1 || !has_local_bucket(ring.description())) return copies;
  for (const Ring::Site& site : ring.sites()) copies = std::min<size_t>(copies, site.present_copies);
  return copies;
}

Voter voter_of(const PeerHello& self) { return {self.node, self.disk, self.boot}; }

// Returns the message that announces this chosen ring, if the node is not a member of it.
std::optional<RingChosen> as_removal_of(NodeId node, const std::string& chosen) {
  if (planted(Plant::kHideOwnRemoval)) return std::nullopt;
  const Result<RingDescription> ring = decode_ring_description(chosen);
  if (!ring.ok() || ring->find_member(node) != nullptr) return std::nullopt;
  return RingChosen{ring->lineage, ring->epoch, chosen};
}

}  // namespace

Result<std::unique_ptr<ClusterMember>> ClusterMember::make(Environment& environment, Settings settings,
                                                           DataPlane& data_plane, PeerLinks& links,
                                                           PeerTraffic& traffic, Callbacks callbacks) {
  Result<StoredMembership> stored = load_membership(settings.self, settings.records);
  if (!stored.ok()) return stored.status();
  // The register asks the book, which moves into the member: through a pointer that is set afterwards.
  auto member_or_none = std::make_shared<ClusterMember*>(nullptr);
  Result<EpochRegister> epochs = EpochRegister::open(
      voter_of(settings.self), electorate_of(data_plane.ring()), settings.records.acceptor,
      [member_or_none, self = settings.self](NodeId node) {
        if (node == self.node) return self.boot;
        const PeerBook::Entry* known =
            *member_or_none == nullptr ? nullptr : (*member_or_none)->greetings_.book().find(node);
        return known == nullptr ? Boot() : known->boot;
      },
      environment.random);
  if (!epochs.ok()) return epochs.status();
  std::unique_ptr<ClusterMember> member(new ClusterMember(environment, std::move(settings), data_plane, links,
                                                          traffic, *std::move(stored), *std::move(epochs),
                                                          std::move(callbacks)));
  *member_or_none = member.get();
  // This goes into the boot's first batch, before the end of the log can move.
  member->keep_sync_progress();
  return member;
}

ClusterMember::ClusterMember(Environment& environment, Settings settings, DataPlane& data_plane,
                             PeerLinks& links, PeerTraffic& traffic, StoredMembership stored,
                             EpochRegister epochs, Callbacks callbacks)
    : environment_(environment),
      settings_(std::move(settings)),
      data_plane_(data_plane),
      links_(links),
      traffic_(traffic),
      callbacks_(std::move(callbacks)),
      greetings_(environment, {settings_.self, settings_.seeds}, std::move(stored.book),
                 std::move(stored.abandoned), data_plane, links, *this),
      register_(std::move(epochs)),
      older_copy_(std::move(stored.older_copy)),
      sync_progress_(std::move(stored.sync_progress)),
      absences_(settings_.auto_remove_after),
      changer_(settings_.self.node, register_,
               [this](NodeId node) {
                 const Member* member = ring().description().find_member(node);
                 return member == nullptr ? hex(node.value) : member->name;
               }),
      newcomers_(
          {.self = settings_.self.node,
           .ring = [this]() -> const Ring& { return ring(); },
           .health = [this](NodeId node) { return detector_->health(node); },
           .address =
               [this](NodeId node) {
                 return node == settings_.self.node ? settings_.self.peer_address : links_.address_of(node);
               },
           .states = [this] { return gossip_->all(); },
           .change_ring =
               [this](RingEdit edit, RingChanger::Done done) {
                 change_ring(std::move(edit), environment_.clock.now() + kJoinDecidedWithin, std::move(done));
               },
           .learn =
               [this](const PeerState& state) {
                 gossip_->learn(state);
                 learn_from_states();
               },
           .wall_now = [this] { return cluster_time().now; },
           .now = [this] { return environment_.clock.now(); }},
          links) {
  epoch_on_disk_ = ring().epoch();
  driver_.set_ring(ring_view(), environment_.clock.now());
  make_cores();
  for (const PeerState& peer : settings_.peers) gossip_->learn(peer);
  learn_from_states();
}

ClusterMember::~ClusterMember() { *alive_ = false; }

void ClusterMember::make_cores() {
  detector_ = std::make_unique<FailureDetector>(settings_.self.node, greetings_.generation(),
                                                FailureDetector::Settings(), environment_.random);
  std::vector<PeerState> known;
  if (gossip_ != nullptr) known = gossip_->all();
  PeerState own = own_state();
  callbacks_.before_gossip(own);
  own.version = 1;  // 0 is the little that others learn from a greeting
  gossip_ = std::make_unique<StateGossip>(std::move(own), kGossipRound, environment_.random);
  take_members();
  for (const PeerState& state : known) {
    if (state.node != settings_.self.node) gossip_->learn(state);
  }
}

void ClusterMember::take_members() {
  others_.clear();
  for (const Member& member : ring().description().members) {
    if (member.node != settings_.self.node) others_.push_back(member.node);
  }
  detector_->set_members(others_, environment_.clock.now());
  gossip_->set_members(others_);
  clock_.set_members(others_);
}

PeerState ClusterMember::own_state() const {
  PeerState state = data_plane_.summary();
  state.node = settings_.self.node;
  state.boot = settings_.self.boot;
  state.generation = greetings_.generation();
  state.peer_address = settings_.self.peer_address;
  state.client_address = settings_.self.client_address;
  state.resp_address = callbacks_.resp_address();
  state.epoch = epoch_on_disk_;
  state.wall = environment_.clock.wall_now();
  state.boots_met = greetings_.lives_met().digest(ring().description());
  state.transfer_limit = transfer_limit_.value();
  state.transfer_limit_set_at = transfer_limit_.set_at();
  state.tasks_paused_until = tasks_paused_until_.value();
  state.tasks_pause_set_at = tasks_paused_until_.set_at();
  state.given_up = absences_.given_up();
  state.forgetful = is_forgetful();
  state.release = settings_.release;
  state.unused_labels = unused_labels(settings_.labels, ring().description(), settings_.self.node);
  state.backups = backups_;
  // Only announce_fitness() changes these.
  state.fitness = gossip_ == nullptr ? Fitness::kStarting : gossip_->own().fitness;
  if (gossip_ != nullptr) {
    state.released_boots = gossip_->own().released_boots;
    state.backlog_percent = gossip_->own().backlog_percent;
  }
  return state;
}

void ClusterMember::add_to(Metrics& metrics) const {
  metrics.gauge("node.generation", greetings_.generation(), "Grows with every start of this node.");
  metrics.gauge("members.unreachable", view_.unreachable.size(),
                "Members that this node can't send requests to.");
  for (const BackupTimeKind& kind : kBackupTimeKinds)
    metrics.gauge(kind.statistic, backups_.*kind.time / 1000, kind.help);
  metrics.counter("members.suspected", detector_->statistics().suspected,
                  "Times that a member was suspected of being down.");
  metrics.counter("members.refuted", detector_->statistics().refuted, "Suspicions that were refuted.");
  metrics.counter("members.down", detector_->statistics().down, "Times that a member was declared down.");
  metrics.counter("ring.proposals_lost", changer_.proposals_lost(),
                  "Proposed rings that lost against another node's.");
}

RingChosen ClusterMember::chosen_ring() const {
  return {ring().description().lineage, ring().epoch(), ring().encoded()};
}

ClusterTime ClusterMember::cluster_time() const {
  const auto [now, wall] = moment();
  if (planted(Plant::kOwnClockDecides)) return ClusterTime{wall, true};
  return clock_.time(wall, now);
}

std::optional<int64_t> ClusterMember::skew_micros(NodeId node) const {
  if (node == settings_.self.node) return 0;
  const auto [now, wall] = moment();
  return clock_.offset_micros(node, wall, now);
}

std::optional<Duration> ClusterMember::down_for(NodeId node) const {
  const auto since = down_since_.find(node);
  if (since == down_since_.end()) return std::nullopt;
  return environment_.clock.now() - since->second;
}

template <class Call>
void ClusterMember::with_outbox(Call call) {
  GossipOutbox outbox;
  call(outbox);
  changer_.start(ring(), environment_.clock.now(), outbox);
  if (!outbox.empty()) data_plane_.perform(outbox);
}

// ---- Fitness

void ClusterMember::begin_handover() {
  fitness_.on_stopping();
  keep_sync_progress();
  announce_fitness();
}

bool ClusterMember::has_handed_over() const { return is_released_by_all(*gossip_, others_, view_); }

void ClusterMember::announce_fitness() {
  if (fitness_.announce(*gossip_, others_, view_)) update_view();
}

// ---- Greetings

void ClusterMember::start(std::function<void(Status)> greeted) {
  greetings_.start(others_, [this, greeted = std::move(greeted)](Status status) {
    if (!status.ok()) return greeted(std::move(status));
    // Until the members hear of it, they send the updates of this node's keys to the next owner.
    if (!planted(Plant::kAnnounceStartLate)) announce_fitness();
    if (!may_have_peers()) data_plane_.retire_boots_alone();
    add_standard_features(environment_.clock.now());
    greeted(std::move(status));
  });
}

void ClusterMember::on_new_boot(NodeId node, Boot boot) {
  callbacks_.on_boot(node, boot);
  traffic_.gate().forget(node);
  data_plane_.on_boot(node);
  is_view_calm_ = false;
}

void ClusterMember::on_greeted_by(const PeerHello& hello) {
  detector_->on_greeted(hello.node, hello.generation, environment_.clock.now());
  // A node that has announced its stop will also announce when it serves again.
  const PeerState* last = gossip_->find(hello.node);
  const bool has_stopped = last != nullptr && last->fitness == Fitness::kStopping;
  gossip_->learn({.node = hello.node,
                  .boot = hello.boot,
                  .generation = hello.generation,
                  .peer_address = hello.peer_address,
                  .client_address = hello.client_address,
                  .fitness = has_stopped ? Fitness::kStarting : Fitness::kFit});
}

void ClusterMember::on_welcomed_by(const PeerWelcome& welcome) {
  detector_->on_greeted(welcome.node, welcome.generation, environment_.clock.now());
  detector_->on_connected(welcome.node);
  clock_.on_heard(welcome.node, welcome.wall, environment_.clock.now());
  if (!view_.runs_this_release(welcome.node)) is_view_calm_ = false;
  // The time must be known before this node serves.
  if (greetings_.is_starting()) look_at_clock();
  greetings_.raise_generation(welcome.generation_known);
  on_remembered_by(welcome);
  older_copy_.on_ring_of({welcome.node, welcome.disk}, welcome.lineage, welcome.epoch,
                         register_.electorate());
  keep_older_copy();
  const EpochGate::RingOrder theirs(welcome.lineage, welcome.epoch);
  traffic_.gate().look_at(welcome.node, theirs, ring(), environment_.clock.now());
  if (theirs < EpochGate::order_of(ring())) behind_.insert(welcome.node);
}

// What this directory holds is not all, and what it promised isn't known here any more.
void ClusterMember::on_remembered_by(const PeerWelcome& welcome) {
  const std::vector<Boot> cut_short = sync_progress_.cut_short(welcome.synced_known);
  if (!older_copy_.on_remembered(welcome.boots_known, cut_short)) return;
  if (!std::exchange(older_copy_logged_, true)) {
    const std::string& name = settings_.self.name;
    const std::string lacking = cut_short.empty()
                                    ? cat("a run of ", name, " that it has no record of (the latest was ",
                                          hex(welcome.boots_known.front().value), ")")
                                    : cat("writes of run ", hex(cut_short.back().value), " that it lacks");
    environment_.log.error(
        "node", cat("this data directory is an older copy of ", name,
                    " (restored from a backup?): ", welcome.name, " has seen ", lacking, ". ", name,
                    " is catching up, and serves reads when it is done. For the next two "
                    "ring changes, its vote counts only if all voters are up"));
  }
  data_plane_.lose_all();
  own_votes_void_ = register_.proposing();
  roll_call_.forget(settings_.self.node);
  keep_older_copy();
}

void ClusterMember::keep_older_copy() {
  if (std::optional<MetaRecord> record = older_copy_.take_record()) data_plane_.record(*record, [] {});
}

void ClusterMember::keep_sync_progress() {
  if (std::optional<MetaRecord> record = sync_progress_.take_record()) data_plane_.record(*record, [] {});
}

void ClusterMember::on_generation_raised() {
  make_cores();
  update_view();
}

void ClusterMember::on_expelled(const Status& why) {
  if (why.code() == StatusCode::kNotFound) return end_membership(ring(), forbidden(why.message()));
  callbacks_.on_fenced(why);
}

void ClusterMember::on_join(const JoinRequest& request, std::function<void(JoinAnswer)> answer) {
  environment_.log.info(
      "gossip", cat("node ", escaped(request.name), " at ", escaped(request.peer_address), " asks to join"));
  newcomers_.on_join(request, [this, alive = alive_, request, answer = std::move(answer)](JoinAnswer given) {
    if (*alive && !given.status.ok() && !given.not_yet) {
      environment_.log.warning("gossip",
                               cat("node ", escaped(request.name), " at ", escaped(request.peer_address),
                                   " was not admitted: ", given.status.message()));
    }
    answer(std::move(given));
  });
}

// ---- Messages

void ClusterMember::on_gossip(NodeId from, GossipMessage message) {
  const Time now = environment_.clock.now();
  with_outbox([&](GossipOutbox& outbox) {
    std::visit(
        [&](auto& body) {
          using Body = std::decay_t<decltype(body)>;
          if constexpr (std::is_same_v<Body, RingWanted>) {
            outbox.send(from, chosen_ring());
          } else if constexpr (std::is_same_v<Body, RingChosen>) {
            adopt(body.description);
            vote_gate_.on_sent(from, body);
            vote_gate_.advance(now, outbox);
          } else if constexpr (std::is_same_v<Body, StateDigests> || std::is_same_v<Body, StateDeltas>) {
            gossip_->on(from, body, outbox);
          } else if constexpr (std::is_same_v<Body, Prepare> || std::is_same_v<Body, Accept>) {
            register_.set_forgetful(is_forgetful());
            if (older_copy_.may_answer(from, register_.electorate())) register_.on(from, body, outbox);
          } else if constexpr (std::is_same_v<Body, Promise> || std::is_same_v<Body, Accepted>) {
            if (!own_votes_void_) register_.on(from, body, now, outbox);
          } else if constexpr (std::is_same_v<Body, EpochAsked>) {
            answer_roll_call(from, body, outbox);
          } else if constexpr (std::is_same_v<Body, EpochHeld>) {
            roll_call_.on(from, body);
            roll_call_.advance(register_.electorate(), now, outbox);
            if (body.lineage == ring().description().lineage) epochs_held_[from] = body.epoch;
            spread_.on(from, body);
            vote_gate_.on_held(from, body);
            advance_spread(outbox);
          } else {
            detector_->on(from, body, moment(), outbox);
            if constexpr (std::is_same_v<Body, ProbeAck>) {
              if (detector_->is_of_this_round(body)) clock_.on_heard(from, body.wall, now);
            }
          }
        },
        message);
  });
  if (const std::optional<std::string> released = vote_gate_.released()) adopt(*released);
  greetings_.raise_generation(gossip_->generation_to_pass());
  learn_from_states();
  take_outcome();
  // A large cluster sends too many messages for a walk over all members after each. The next tick makes it.
  if (others_.size() <= kMembersViewedAtOnce) update_view_unless_calm();
}

void ClusterMember::on_tick(Time now) {
  if (now < ticks_at_) return;
  ticks_at_ = now + kTickPause;
  // Who knows only an older ring can't ask for the later one where that alone names this node: it has no
  // address of it, and takes no word of a stranger.
  for (const NodeId node : std::exchange(behind_, {})) traffic_.send(node, chosen_ring());
  with_outbox([&](GossipOutbox& outbox) {
    if (may_have_peers()) detector_->tick(moment(), outbox);
    gossip_->tick(now, detector_->down(), outbox);
    register_.tick(now, outbox);
    vote_gate_.advance(now, outbox);
    roll_call_.advance(register_.electorate(), now, outbox);
    advance_spread(outbox);
  });
  take_outcome();
  if (now >= state_updated_at_ + kStatePause) is_view_calm_ = false;
  update_view_unless_calm();
  announce_fitness();
  update_own_state(now);
  update_clock(now);
  traffic_.gate().tick(ring(), now);
  drive_change(now);
  newcomers_.on_tick(now);
  greetings_.on_tick(now, view_);  // last: a start that is refused ends this member
}

Time ClusterMember::tick_due_at() const {
  if (is_busy()) return ticks_at_;
  if (!may_have_peers()) return Time::max();
  return std::max(ticks_at_, std::min(detector_->tick_due_at(), state_updated_at_ + kStatePause));
}

bool ClusterMember::is_busy() const {
  return !behind_.empty() || register_.proposing() || !changer_.idle() || !roll_call_.idle() ||
         !spread_.idle() || !traffic_.gate().is_idle() || !vote_gate_.is_idle() || !newcomers_.is_idle() ||
         fitness_.has_news(gossip_->own()) || gossip_->own().epoch != epoch_on_disk_ ||
         ring().description().change;
}

void ClusterMember::drive_change(Time now) {
  if (view_.passed_over == self()) return;
  const RingDescription& ring = this->ring().description();
  const bool unsettled = !absences_.given_up().empty() ||
                         std::any_of(ring.members.begin(), ring.members.end(), [&](const Member& member) {
                           return member.status == MemberStatus::kLeaving || !member.voter;
                         });
  if ((!ring.change && !unsettled) || !changer_.idle() || now < driven_at_ + kDrivePause) return;
  driven_at_ = now;
  const auto state_of = [this](NodeId node) {
    return node == settings_.self.node ? &gossip_->own() : gossip_->find(node);
  };
  std::optional<RingDriver::Step> step = driver_.next(ring_view(), state_of, now);
  if (driver_.why_absent_stay() != why_absent_stay_) {
    why_absent_stay_ = driver_.why_absent_stay();
    if (!why_absent_stay_.empty()) environment_.log.warning("node", why_absent_stay_);
  }
  if (!step) return;
  const std::string what = cat("proposing a ring change after epoch ", ring.epoch, ": ", step->what);
  step->is_loss ? environment_.log.warning("node", what) : environment_.log.info("node", what);
  change_ring(std::move(step->edit), now + RingDriver::kTurn, [this, alive = alive_](const Status& status) {
    if (*alive && !status.ok())
      environment_.log.warning("node", cat("the ring change is delayed: ", status.message()));
  });
}

// Acts on the states that gossip has brought since the last call.
void ClusterMember::learn_from_states() {
  for (const NodeId node : gossip_->take_changed()) {
    const PeerState* state = gossip_->find(node);
    if (state == nullptr || node == settings_.self.node) continue;
    sync_progress_.on_heard(node, {state->boot, state->synced_batch});
    if (state->fitness != Fitness::kFit || state->backlog_percent > 0) is_view_calm_ = false;
    if (!state->peer_address.empty() && !greetings_.book().is_over(node, state->boot))
      links_.set_address(node, state->peer_address);
  }
}

void ClusterMember::update_own_state(Time now) {
  if (now < state_updated_at_ + kStatePause && gossip_->own().epoch == epoch_on_disk_) return;
  if (now >= state_updated_at_ + kStatePause) pace_transfers();
  state_updated_at_ = now;
  absences_.look(ring_view(), now);
  PeerState state = own_state();
  callbacks_.before_gossip(state);
  gossip_->set_own(std::move(state));
  // Gossip alone would take several rounds to tell all members that they must avoid this node.
  if (!view_.is_fit(self())) {
    for (const NodeId node : others_) {
      if (view_.is_reachable(node)) traffic_.send(node, StateDeltas{{gossip_->own()}, {}});
    }
  }
  // Records would pile up in front of a disk that hangs.
  if (data_plane_.disk_fitness() != Fitness::kDiskHangs) keep_sync_progress();
  data_plane_.set_boots(greetings_.lives_met().agreed(ring().description(), *gossip_, gossip_->own()));
  add_standard_features(now);
  renew_ring(now);
}

// The ring changer adds the features to every edit. A failure is not reported, because the next call tries
// again.
void ClusterMember::add_standard_features(Time now) {
  if (ring().description().has_standard_features() || !changer_.idle() || greetings_.is_starting() ||
      !lacking_voters().empty())
    return;
  const auto unchanged = [](const RingDescription& ring) -> Result<RingDescription> { return ring; };
  change_ring(unchanged, now + RingDriver::kTurn, [](const Status&) {});
}

// A failure is not reported, because the next call tries again.
void ClusterMember::renew_ring(Time now) {
  if (!data_plane_.awaits_new_epoch() || !changer_.idle() || greetings_.is_starting()) return;
  if (!std::exchange(renewal_logged_, true)) {
    environment_.log.info(
        "node",
        "this node may have lost votes of a consistent bucket, so it proposes a new epoch before it "
        "catches up; that needs a majority of the voters");
  }
  change_ring(renewed(settings_.self.boot), now + RingDriver::kTurn, [](const Status&) {});
}

void ClusterMember::limit_transfers(uint64_t bytes_per_second) {
  transfer_limit_.set(bytes_per_second, cluster_time().now);
  // The limit applies at once, so that a report which follows this call shows it.
  state_updated_at_ = {};
  update_own_state(environment_.clock.now());
}

void ClusterMember::pause_tasks(Duration duration) {
  const WallMicros now = cluster_time().now;
  tasks_paused_until_.set(duration == Duration() ? 0 : now + static_cast<WallMicros>(duration.count()), now);
  data_plane_.pause_tasks(tasks_paused_until_.value());
}

// The time comes from the client's clock, which may be ahead.
void ClusterMember::note_backup(BackupTimes noted) {
  const ClusterTime time = cluster_time();
  for (const BackupTimeKind& kind : kBackupTimeKinds)
    noted.*kind.time = std::min(noted.*kind.time, time.now_ms());
  keep_backup_times(noted, time);
}

// The latest time wins, unless it lies in the future. Such a time was recorded while the clocks were wrong,
// and would hide all later backups. It is not taken from other members, and any other time replaces it.
void ClusterMember::keep_backup_times(const BackupTimes& heard, const ClusterTime& time) {
  const auto is_future = [&time](uint64_t time_ms) {
    if (planted(Plant::kKeepFutureBackup)) return false;
    return time_ms > time.now_ms() + ClusterClock::kSkewBoundMicros / 1000;
  };
  for (const BackupTimeKind& kind : kBackupTimeKinds) {
    const uint64_t heard_ms = heard.*kind.time;
    uint64_t& kept_ms = backups_.*kind.time;
    if (heard_ms == 0 || is_future(heard_ms) || (heard_ms <= kept_ms && !is_future(kept_ms))) continue;
    kept_ms = heard_ms;
    data_plane_.record({std::string(kind.stored_key), std::to_string(kept_ms)}, [] {});
  }
}

// Who can't be reached takes nothing in, but may know a limit.
void ClusterMember::pace_transfers() {
  TransferPace::Second second{.cluster_is_idle = true};
  const ClusterTime time = cluster_time();
  for (const Member& member : ring().description().members) {
    const PeerState* state = gossip_->find(member.node);
    if (state == nullptr) continue;
    transfer_limit_.hear(state->transfer_limit, state->transfer_limit_set_at);
    tasks_paused_until_.hear(state->tasks_paused_until, state->tasks_pause_set_at);
    keep_backup_times(state->backups, time);
    if (!view_.is_reachable(member.node)) continue;
    if (member.node != settings_.self.node && !state->is_idle) second.cluster_is_idle = false;
    second.most_taken_in = std::max(second.most_taken_in, state->taken_in);
    if (state->bears == 0) continue;
    second.least_of_others =
        second.least_of_others == 0 ? state->bears : std::min(second.least_of_others, state->bears);
  }
  second.limit = transfer_limit_.value();
  data_plane_.pause_tasks(tasks_paused_until_.value());
  data_plane_.pace_transfers(second);
}

// In between the life goes on by monotonic time, so that nothing is judged by a clock that has just jumped.
void ClusterMember::update_clock(Time now) {
  if (now >= clock_looked_at_ + kClockPause) look_at_clock();
}

// Both clocks are read here: with the time of the tick's start a pause since then would pass for a jump.
void ClusterMember::look_at_clock() {
  const auto [now, wall] = moment();
  clock_looked_at_ = now;
  data_plane_.set_clock(clock_.correction_micros(wall, now), clock_.doubt(wall, now),
                        clock_.is_confirmed(wall, now));
}

bool ClusterMember::is_up(NodeId node) const {
  return node == settings_.self.node ||
         (detector_->health(node) != Health::kDown && links_.is_reachable(node));
}

// Saves the walk over all members while all is well. The links report their own changes.
void ClusterMember::update_view_unless_calm() {
  if (!is_view_calm_ || !detector_->is_calm() || view_.round_trips != detector_->round_trips()) update_view();
}

// A greeting or gossip may be the first to bring a new boot, so both count.
std::vector<Boot> ClusterMember::running_boots() const {
  std::set<Boot> boots{settings_.self.boot};
  for (const NodeId node : others_) {
    if (!is_up(node) && !detector_->is_cut_off(node)) continue;
    if (const PeerBook::Entry* met = greetings_.book().find(node)) boots.insert(met->boot);
    if (const PeerState* state = gossip_->find(node)) boots.insert(state->boot);
  }
  return {boots.begin(), boots.end()};
}

std::vector<NodeId> ClusterMember::members_not_upgraded() const {
  std::vector<NodeId> nodes;
  for (const Member& member : ring().description().members) {
    if (member.lost) continue;
    const Features* features = greetings_.features_of(member);
    if (features == nullptr || !features->contains(kThisReleaseFeature)) nodes.push_back(member.node);
  }
  std::ranges::sort(nodes);
  return nodes;
}

void ClusterMember::update_view() {
  ClusterView view;
  for (const NodeId node : others_) {
    if (!is_up(node) || detector_->way_to(node) != FailureDetector::Way::kOpen)
      view.unreachable.push_back(node);
    if (detector_->is_cut_off(node)) view.cut_off.push_back(node);
    health_log_.look(ring().description(), node, *detector_, links_.is_reachable(node));
  }
  std::sort(view.unreachable.begin(), view.unreachable.end());
  for (const NodeId node : view.unreachable) {
    if (links_.is_reachable(node)) view.silent.push_back(node);
    if (detector_->answers_indirectly(node)) view.indirect.push_back(node);
  }
  view.not_upgraded = members_not_upgraded();
  std::sort(view.cut_off.begin(), view.cut_off.end());
  view.round_trips = detector_->round_trips();
  view.running_boots = running_boots();
  assume_other_sites_are_far(view);
  const size_t copies = fewest_copies_in_a_scope(ring());
  add_fitness(*gossip_, others_, copies, view);
  data_plane_.set_cluster_backlog(backlog_of_cluster(*gossip_, others_, copies, view));
  is_view_calm_ = view.unreachable.empty() && view.unfit.empty() && detector_->is_calm();
  if (view == view_) return;
  std::erase_if(down_since_, [&view](const auto& entry) { return view.is_reachable(entry.first); });
  for (const NodeId node : view.unreachable) {
    // A reading of its clock shows that it has answered within the last minute.
    if (view_.is_reachable(node) && skew_micros(node)) down_since_[node] = environment_.clock.now();
  }
  view_ = view;
  // Who makes a quorum from now on may have just said that this node's clock is wrong.
  look_at_clock();
  apply_round_trips();
  data_plane_.set_view(view_);
}

// A member of another site counts as far away until its round trip has been measured.
void ClusterMember::assume_other_sites_are_far(ClusterView& view) const {
  const RingDescription& description = ring().description();
  const Member* self = description.find_member(settings_.self.node);
  if (self == nullptr) return;
  for (const Member& member : description.members) {
    if (member.site != self->site && !detector_->has_round_trip(member.node))
      view.round_trips[member.node] = kRoundTripMax;
  }
}

void ClusterMember::apply_round_trips() {
  Duration longest{};
  for (const NodeId node : others_) {
    links_.set_round_trip(node, view_.round_trip(node));
    longest = std::max(longest, view_.round_trip(node));
  }
  register_.set_round_trip(longest);
}

// ---- Rings

void ClusterMember::change_ring(RingEdit edit, Time deadline, RingChanger::Done done) {
  changer_.change(std::move(edit), deadline, std::move(done));
  with_outbox([](GossipOutbox&) {});
}

void ClusterMember::change_and_spread_ring(RingEdit edit, Time deadline, RingChanger::Done done) {
  change_ring(std::move(edit), deadline, [this, deadline, done = std::move(done)](Status status) {
    if (planted(Plant::kAnswerBeforeSpread)) return done(std::move(status));
    if (!status.ok() || others_.empty()) return done(std::move(status));
    spread_ring(deadline, done);
  });
}

void ClusterMember::spread_ring(Time deadline, RingSpread::Done done) {
  spread_.add(register_.electorate(), environment_.clock.now(), deadline, std::move(done));
  // Not with_outbox(), because the changer may still be in its own call.
  GossipOutbox outbox;
  advance_spread(outbox);
  data_plane_.perform(outbox);
}

uint64_t ClusterMember::epoch_of(NodeId node) const {
  if (node == self()) return ring().epoch();
  const PeerState* state = gossip_->find(node);
  const auto held = epochs_held_.find(node);
  return std::max(state == nullptr ? 0 : state->epoch, held == epochs_held_.end() ? 0 : held->second);
}

void ClusterMember::advance_spread(GossipOutbox& outbox) {
  if (spread_.idle()) return;
  std::vector<NodeId> reachable;
  for (const Member& member : ring().description().members) {
    if (ring_view().is_reachable(member.node)) reachable.push_back(member.node);
  }
  spread_.advance(reachable, environment_.clock.now(), outbox);
}

void ClusterMember::fail_all(const Status& why) {
  changer_.fail_all(why);
  spread_.fail_all(unknown_outcome(why.message()));  // These rings have been chosen.
}

void ClusterMember::use_feature(const std::string& feature, Time deadline, RingChanger::Done done) {
  if (ring().description().features.contains(feature)) return done({});
  const auto features_of = [this](const Member& member) { return greetings_.features_of(member); };
  change_ring(with_feature(feature, features_of), deadline, std::move(done));
}

void ClusterMember::call_roll(RollCall::Read read) {
  roll_call_.add(std::move(read));
  with_outbox([this](GossipOutbox& outbox) {
    roll_call_.advance(register_.electorate(), environment_.clock.now(), outbox);
  });
}

void ClusterMember::answer_roll_call(NodeId from, const EpochAsked& asked, GossipOutbox& outbox) const {
  const Electorate& held = register_.electorate();
  if (!older_copy_.may_answer(from, held)) return;
  Voter self = voter_of(settings_.self);
  self.forgetful = is_forgetful();
  // New voters rely on the answer (vote_gate.h), so it must stay true after a power cut.
  if (epoch_on_disk_ < held.epoch) outbox.record({std::string(kRingKey), ring().encoded()});
  outbox.send(from, EpochHeld{asked.call, self, held.lineage, held.epoch});
}

void ClusterMember::take_outcome() {
  while (std::optional<EpochRegister::Outcome> outcome = register_.take_outcome()) {
    own_votes_void_ = false;
    if (outcome->status.ok()) {
      // A node closes its links when it adopts a ring that removes it, so it must tell the others first.
      if (const std::optional<RingChosen> removal = as_removal_of(self(), outcome->chosen)) {
        for (const NodeId node : others_) traffic_.send(node, *removal);
      }
      adopt(outcome->chosen);
      with_outbox([&](GossipOutbox& outbox) {
        for (const NodeId node : others_) outbox.send(node, chosen_ring());
      });
    }
    changer_.on_outcome(*outcome);
    with_outbox([](GossipOutbox&) {});
  }
}

// `last`: the ring in which it was one. A leaver that owns nothing any more is removed when the others have
// all that it had; a joiner, before it has anything.
void ClusterMember::end_membership(const Ring& last, const Status& why) {
  const Member* self = last.description().find_member(settings_.self.node);
  const MemberStatus status = self == nullptr ? MemberStatus::kNormal : self->status;
  if (status == MemberStatus::kLeaving && !last.description().change) return callbacks_.on_left({});
  if (status == MemberStatus::kJoining) return callbacks_.on_left(why);
  callbacks_.on_fenced(why);
}

void ClusterMember::adopt(std::string_view description, std::function<void()> on_disk) {
  Result<RingDescription> next = decode_ring_description(description);
  if (!next.ok() || next->cluster != settings_.self.cluster) {
    environment_.log.error("gossip",
                           cat("ignored a ring that another node sent: ",
                               next.ok() ? "it belongs to another cluster" : next.status().message()));
    return;
  }
  if (EpochGate::RingOrder(next->lineage, next->epoch) <= EpochGate::order_of(ring())) return;
  // This node was downgraded after it had listed the feature. The others refuse it once they have that ring.
  if (Status status = check_features(*next, settings_.self.name, settings_.self.features); !status.ok())
    return environment_.log.error("gossip", cat("ignored a ring that another node sent: ", status.message()));
  if (vote_gate_.holds_back(ring().description(), *next, description)) return;
  log_lineage(environment_.log, ring().description(), *next);
  const Member* self = next->find_member(settings_.self.node);
  Status fenced;
  if (self != nullptr && self->disk == settings_.self.disk && self->lost) {
    fenced = forbidden(cat(
        settings_.self.name, " was declared lost by `ring force` in lineage ", next->lineage, ", epoch ",
        next->epoch,
        ". Its data will not be served again. To rejoin, empty the data directory and start with --join"));
  } else if (self == nullptr || self->disk != settings_.self.disk) {
    fenced = forbidden(
        cat(settings_.self.name, " is no longer a member of the cluster as of epoch ", next->epoch, ": ",
            self == nullptr ? "it was removed" : "a node with another data directory has replaced it",
            ". Its data will not be served again"));
  }
  const std::optional<Ring> last = fenced.ok() ? std::nullopt : std::optional<Ring>(ring());
  const std::vector<NodeId> before = others_;
  const uint64_t epoch = next->epoch;
  data_plane_.adopt_ring(std::move(*next), [this, alive = alive_, epoch, on_disk = std::move(on_disk)] {
    if (!*alive) return;
    epoch_on_disk_ = std::max(epoch_on_disk_, epoch);
    if (on_disk) on_disk();
  });
  driver_.set_ring(ring_view(), environment_.clock.now());
  register_.adopt(electorate_of(ring()));
  older_copy_.on_ring(register_.electorate());
  keep_older_copy();
  take_members();
  forget_removed(before);
  refuse_older_releases();
  for (const NodeId node : others_) links_.greet(node);
  update_view();
  callbacks_.on_ring();
  if (last) return end_membership(*last, fenced);
  if (ring().description().open) roll_call_.end_all({});
  traffic_.gate().on_ring(ring(), environment_.clock.now());
}

void ClusterMember::forget_removed(const std::vector<NodeId>& before) {
  std::vector<NodeId> removed = before;
  std::erase_if(removed, [this](NodeId node) { return ring().description().find_member(node) != nullptr; });
  greetings_.on_ring(removed);
  sync_progress_.keep_members(ring().description());
  for (const NodeId node : removed) {
    health_log_.forget(node);
    epochs_held_.erase(node);
    callbacks_.on_removed(
        node, not_found(cat("node ", hex(node.value), " is no longer a member of this cluster as of epoch ",
                            ring().epoch())));
  }
}

// A member may have been downgraded, and accepted here, just before a feature was recorded.
void ClusterMember::refuse_older_releases() {
  for (const Member& member : ring().description().members) {
    const Features* features = greetings_.features_of(member);
    if (features == nullptr) continue;
    const Status why = check_features(ring().description(), member.name, *features);
    if (!why.ok()) callbacks_.on_removed(member.node, why);
  }
}

void ClusterMember::impose_ring(std::string_view description, std::function<void()> on_disk) {
  adopt(description, std::move(on_disk));
  for (const NodeId node : others_) traffic_.send(node, chosen_ring());
}

std::string ClusterMember::lacking_voters() const {
  std::vector<Member> missing;
  for (const Member& member : ring().description().members) {
    if (member.voter && !view_.is_reachable(member.node)) missing.push_back(member);
  }
  return 2 * missing.size() < voters() ? "" : names_of(missing);
}

Status ClusterMember::check_voters_reachable() const {
  const std::string missing = lacking_voters();
  if (missing.empty()) return {};
  return unavailable(cat("a majority of the ", voters(), " voters must agree to any change of the ring, and ",
                         "these can't be reached: ", missing,
                         "; if they are gone for good, see `kvctl ring force --help`"));
}

}  // namespace ringkv
