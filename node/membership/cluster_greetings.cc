#include "node/membership/cluster_greetings.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/text.h"
#include "node/membership/epoch_gate.h"
#include "node/membership/founder.h"
#include "node/membership/health_log.h"

namespace ringkv {
namespace {

constexpr Duration kIntroduceWithin = std::chrono::seconds(3);
constexpr Duration kSeedsPause = std::chrono::seconds(5);
constexpr Duration kTwinAnswersWithin = std::chrono::milliseconds(500);
constexpr uint64_t kGenerationMax = uint64_t{1} << 62;

}  // namespace

ClusterGreetings::ClusterGreetings(Environment& environment, Settings settings, PeerBook book,
                                   AbandonedWrites abandoned, DataPlane& data_plane, PeerLinks& links,
                                   Observer& observer)
    : environment_(environment),
      settings_(std::move(settings)),
      data_plane_(data_plane),
      links_(links),
      observer_(observer),
      book_(std::move(book)),
      abandoned_(std::move(abandoned)),
      lives_met_({settings_.self.node, settings_.self.boot}),
      generation_(settings_.self.generation) {
  for (const auto& [node, known] : book_.entries()) {
    links_.set_address(node, known.peer_address);
    lives_met_.on_met(node, known.boot);
  }
}

PeerHello ClusterGreetings::hello() const {
  PeerHello hello = settings_.self;
  hello.generation = generation_;
  hello.lineage = ring().description().lineage;
  hello.epoch = ring().epoch();
  return hello;
}

const Features* ClusterGreetings::features_of(const Member& member) const {
  if (member.node == settings_.self.node) return &settings_.self.features;
  const auto known = features_.find(member.node);
  return known != features_.end() && known->second.first == member.disk ? &known->second.second : nullptr;
}

PeerWelcome ClusterGreetings::welcome_for(const PeerHello& hello) const {
  PeerWelcome welcome = identity_of(settings_.self);
  welcome.generation = generation_;
  welcome.lineage = ring().description().lineage;
  welcome.epoch = ring().epoch();
  welcome.wall = environment_.clock.wall_now();
  PeerBook::Remembered remembered = book_.remembered(hello);
  welcome.retired_head = data_plane_.retirement().stored_head().digest;
  welcome.generation_known = remembered.generation;
  welcome.boots_known = std::move(remembered.boots);
  welcome.synced_known = observer_.synced_batches_of(hello.node);
  return welcome;
}

void ClusterGreetings::ask_seeds() {
  seeds_asked_at_ = environment_.clock.now();
  for (const Address& seed : settings_.seeds) {
    // With TLS, a member refuses to identify itself to a node that was removed. That node then greets it
    // here, and is told so.
    const auto refused_by = [this, alive = alive_, seed](NodeId member) {
      if (*alive && member != settings_.self.node) greet_at_seed(member, seed);
    };
    links_.identify_seed(seed, kIntroduceWithin, refused_by,
                         [this, alive = alive_, seed](const Result<PeerWelcome>& found) {
                           if (*alive) on_seed(seed, found);
                         });
  }
}

// Who can't be reached may have moved while this node did, so that neither knows where the other is; or all
// others have made a ring without this one. A seed may know.
void ClusterGreetings::on_tick(Time now, const ClusterView& view) {
  if (!view.unreachable.empty() && !introduction_.under_way() && now >= seeds_asked_at_ + kSeedsPause)
    ask_seeds();
  introduction_.tick(now);
}

void ClusterGreetings::on_ring(const std::vector<NodeId>& removed) {
  introduction_.on_ring_held(EpochGate::order_of(ring()));
  if (std::optional<MetaRecord> record = book_.keep_members(ring().description()))
    data_plane_.record(*record, [] {});
  if (std::optional<MetaRecord> record = abandoned_.keep_members(ring().description()))
    data_plane_.record(*record, [] {});
  for (const NodeId node : removed) {
    links_.forget(node);
    introduction_.forget(node);
    features_.erase(node);
  }
  for (const NodeId node : std::exchange(strangers_, {})) {
    if (ring().description().find_member(node) == nullptr) links_.forget(node);
  }
}

void ClusterGreetings::start(const std::vector<NodeId>& others, std::function<void(Status)> greeted) {
  ask_seeds();
  for (const NodeId node : others) links_.greet(node);
  introduction_.on_ring_held(EpochGate::order_of(ring()));
  introduction_.begin(others, settings_.seeds.size(), environment_.clock.now() + kIntroduceWithin,
                      std::move(greeted));
}

// A seed may know where the others are now, when all that this disk remembers has moved, or a ring of which
// this node has missed so much that it knows nobody there; and it shows when this directory has been pointed
// at another cluster.
void ClusterGreetings::on_seed(const Address& seed, const Result<PeerWelcome>& found) {
  if (found.ok() && found->cluster && found->cluster != settings_.self.cluster) {
    // A member that has lost its disk and founded a second cluster must not keep the first one from starting.
    for (const Member& member : ring().description().members) {
      if (links_.address_of(member.node) == seed) return introduction_.on_seed(false);
    }
    return introduction_.on_foreign_seed(forbidden(cat(
        settings_.self.name, " is a member of cluster ", hex(settings_.self.cluster.value), ", but ",
        found->name, " at ", seed, " belongs to cluster ", hex(found->cluster.value),
        ": give --join the addresses of this node's own cluster, or start with an empty data directory")));
  }
  const bool is_other = found.ok() && found->cluster && found->node != settings_.self.node;
  const bool is_own = is_other && ring().description().find_member(found->node) != nullptr;
  const bool has_later_ring =
      is_other && EpochGate::RingOrder(found->lineage, found->epoch) > EpochGate::order_of(ring());
  if (is_own || has_later_ring) {
    // Said here, since its welcome may not be taken: of a stranger, or of a new life at a new address.
    observer_.on_remembered_by(*found);
    introduction_.on_ring_heard({found->lineage, found->epoch});
    greet_at_seed(found->node, seed);
    if (!is_own) strangers_.insert(found->node);
  }
  introduction_.on_seed(is_own);
}

void ClusterGreetings::greet_at_seed(NodeId node, const Address& seed) {
  if (!observer_.has_state_of(node) || !links_.is_reachable(node)) links_.set_address(node, seed);
  introduction_.on_found(node);
  links_.greet(node);
}

void ClusterGreetings::on_hello(const PeerHello& hello, const Answer& answer) {
  if (hello.channel == PeerChannel::kIdentify) {
    if (hello.to && hello.to != settings_.self.node) {
      return answer(unavailable(cat("expected node ", hex(hello.to.value), " at this address, but found ",
                                    settings_.self.name, ", node ", hex(settings_.self.node.value))));
    }
    return answer(welcome_for(hello));
  }
  PeerBook::Verdict verdict = book_.judge(hello, ring().description());
  switch (verdict.kind) {
    case PeerBook::Verdict::Kind::kWelcome:
      return welcome(hello, answer);
    case PeerBook::Verdict::Kind::kRefuse:
      // The refusal is UNAVAILABLE so that the other cluster's node keeps running, but it needs an operator
      // now.
      if (claims_this_address(hello, settings_.self.cluster)) {
        refusals_.tell(hello.node, "two clusters use this address", forbidden(verdict.status.message()),
                       environment_.clock.now());
      }
      return answer(std::move(verdict.status));
    case PeerBook::Verdict::Kind::kAskFirst:
      break;
  }
  // Does the life that we know still answer where it was? Then this is a second one, of a copied directory.
  links_.identify(
      verdict.known.peer_address, hello.node, identify_within(hello.node),
      [this, alive = alive_, hello, answer, known = verdict.known](const Result<PeerWelcome>& found) {
        if (!*alive) return;
        if (found.ok() && found->node == hello.node && found->boot != hello.boot) {
          return answer(forbidden(cat("node ", hello.name, " is already running at ", known.peer_address,
                                      ", and the one at ", hello.peer_address,
                                      " has the same identity, so one of the two data directories is a copy. "
                                      "Stop the copy, empty its directory and join it under another name")));
        }
        // Much may have come while it was asked.
        const PeerBook::Verdict now = book_.judge(hello, ring().description());
        if (now.kind == PeerBook::Verdict::Kind::kRefuse) return answer(now.status);
        if (now.kind == PeerBook::Verdict::Kind::kAskFirst && now.known.boot != known.boot)
          return on_hello(hello, answer);  // another life was met meanwhile: that one is asked too
        welcome(hello, answer);
      });
}

void ClusterGreetings::welcome(const PeerHello& hello, const Answer& answer) {
  if (!PeerBook::names(ring().description(), hello.node, hello.disk)) {
    // It follows a later ring, and may bring it. Were its life remembered before, a greeting of the disk
    // before, long under way, would pass for the one that the ring has chosen since.
    answer(welcome_for(hello));
    return;
  }
  if (Status why = abandoned_.check(hello, ring().description()); !why.ok()) return answer(std::move(why));
  const PeerBook::Entry* known = book_.find(hello.node);
  const bool is_new = known == nullptr || known->boot != hello.boot;
  const bool changed = is_new || known->generation != hello.generation ||
                       known->peer_address != hello.peer_address ||
                       known->client_address != hello.client_address;
  PeerWelcome welcome = welcome_for(hello);  // with what was remembered until now
  auto welcomed = [this, alive = alive_, hello, answer, welcome, is_new]() mutable {
    if (!*alive) return;
    welcome.wall = environment_.clock.wall_now();
    if (book_.is_over(hello.node, hello.boot)) return answer(book_.judge(hello, ring().description()).status);
    // A ring with a new feature may have come while the boot was written down.
    if (Status why = check_features(ring().description(), hello.name, hello.features); !why.ok())
      return answer(why);
    if (is_new) observer_.on_new_boot(hello.node, hello.boot);
    lives_met_.on_met(hello.node, hello.boot);
    features_[hello.node] = {hello.disk, hello.features};
    observer_.on_greeted_by(hello);
    links_.set_address(hello.node, hello.peer_address);
    answer(welcome);
    links_.greet(hello.node);
    // It has dialed anew: what it answered on an earlier connection may be lost.
    if (hello.channel == PeerChannel::kRequests) data_plane_.on_link_restored(hello.node);
    observer_.on_reachability_changed();
  };
  const std::optional<MetaRecord> abandoned = abandoned_.accept(hello, welcome.boots_known);
  if (!changed && !abandoned) return welcomed();
  if (abandoned) data_plane_.record(*abandoned, [] {});
  data_plane_.record(book_.accept(hello), welcomed);
}

bool ClusterGreetings::on_welcome(const PeerWelcome& welcome, const Address& address) {
  if (welcome.cluster != settings_.self.cluster || book_.is_over(welcome.node, welcome.boot)) return false;
  if (!PeerBook::names(ring().description(), welcome.node, welcome.disk)) return false;
  if (Status why = check_features(ring().description(), welcome.name, welcome.features); !why.ok()) {
    refusals_.tell(welcome.node, "not connecting to a member", why, environment_.clock.now());
    return false;
  }
  if (std::optional<MetaRecord> record = book_.accept(welcome, address)) {
    data_plane_.record(*record, [this, alive = alive_, node = welcome.node, boot = welcome.boot] {
      if (*alive && !book_.is_over(node, boot)) lives_met_.on_met(node, boot);
    });
    observer_.on_new_boot(welcome.node, welcome.boot);
  }
  const PeerBook::Entry* known = book_.find(welcome.node);
  if (known == nullptr || known->boot != welcome.boot) return false;  // it has to greet first
  features_[welcome.node] = {welcome.disk, welcome.features};
  observer_.on_welcomed_by(welcome);
  introduction_.on_ring_heard({welcome.lineage, welcome.epoch});
  return true;
}

// This disk remembers less of its own past than others do. Nobody hears of a generation before it is on disk;
// and one that is on its way there isn't overwritten by an earlier one.
void ClusterGreetings::raise_generation(uint64_t known) {
  if (known < std::max(generation_, generation_recorded_) || known >= kGenerationMax) return;
  generation_recorded_ = known + 1;
  data_plane_.record({std::string(kGenerationKey), std::to_string(known + 1)}, [this, alive = alive_, known] {
    if (!*alive || known < generation_) return;
    generation_ = known + 1;
    observer_.on_generation_raised();
  });
}

void ClusterGreetings::on_refused(NodeId node, const Status& why) {
  refusals_.tell(node, cat("handshake refused by ", log_name(ring().description(), node)), why,
                 environment_.clock.now());
  if (why.code() == StatusCode::kStaleEpoch) {
    doubt_wholeness(node);
    return ask_for_generation(node);
  }
  introduction_.on_caught_up(node);
  const bool is_removed = why.code() == StatusCode::kNotFound;
  const bool is_final =
      is_removed || why.code() == StatusCode::kForbidden || why.code() == StatusCode::kInvalidArgument;
  if (is_final && introduction_.under_way())
    return introduction_.end(is_removed ? forbidden(why.message()) : why);
  // Another life has taken over, or this one has no place any more.
  if (is_removed || why.code() == StatusCode::kForbidden) return observer_.on_expelled(why);
  introduction_.on_failed(node);
}

// A start writes its generation down before it greets: who has met as late a one has met a life that this
// directory lacks, and may be out of reach again before it can say which.
void ClusterGreetings::doubt_wholeness(NodeId node) {
  if (std::exchange(doubts_wholeness_, true)) return;
  environment_.log.info(
      "node", cat(log_name(ring().description(), node), " has seen a start of ", settings_.self.name,
                  " that this data directory has no record of; catching up before serving reads"));
  data_plane_.lose_all();
}

// With TLS, connecting alone takes two round trips.
Duration ClusterGreetings::identify_within(NodeId node) const {
  if (planted(Plant::kHastyTwinCheck)) return kTwinAnswersWithin;
  return kTwinAnswersWithin + 3 * data_plane_.ring_view().round_trip(node);
}

// A member that refuses this node answers no probes, so its round trip is not known yet.
void ClusterGreetings::ask_for_generation(NodeId node) {
  introduction_.on_behind(node);
  links_.identify(links_.address_of(node), node, kIntroduceWithin,
                  [this, alive = alive_, node](const Result<PeerWelcome>& found) {
                    if (!*alive) return;
                    if (found.ok()) return raise_generation(found->generation_known);
                    introduction_.on_caught_up(node);
                    introduction_.on_failed(node);
                  });
}

void ClusterGreetings::on_unreachable(NodeId node, const Status& why) {
  environment_.log.debug("gossip", cat("node ", hex(node.value), " can't be reached: ", why.message()));
  observer_.on_reachability_changed();
  introduction_.on_failed(node);
}

void ClusterGreetings::on_reachable(NodeId node, bool maybe_lost) {
  refusals_.forget(node);
  // This comes first, or the writes that the new view sends to the node would be repeated at once.
  if (maybe_lost) data_plane_.on_link_restored(node);
  observer_.on_reachability_changed();
  introduction_.on_welcomed(node);
}

}  // namespace ringkv
