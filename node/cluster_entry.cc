#include "node/cluster_entry.h"

#include "base/text.h"
#include "wire/client/wire_codec.h"

namespace ringkv {

void ClusterEntry::start(const PeerHello& self, std::function<void(Status)> done) {
  boot_ = self.boot;
  done_ = std::move(done);
  FoundingRules rules = settings_.founding_rules;
  if (identity_.cluster) {
    // A node that was chosen to found the cluster may have stopped before it wrote the ring.
    if (rules.nodes_expected > 0) settings_.founding.bootstrap = true;
    if (!settings_.disputed) return done_({});
    rules.nodes_expected = 0;
  } else if (!settings_.founding.bootstrap && rules.nodes_expected == 0) {
    return join();
  }
  founder_ = std::make_unique<Founder>(links_, environment_.log,
                                       Founder::Settings{.self = identity_of(self),
                                                         .rules = rules,
                                                         .seeds = settings_.options.join,
                                                         .was_member = settings_.disputed},
                                       environment_.clock.now(),
                                       [this](const Result<Address>& member) { on_founder_done(member); });
}

void ClusterEntry::on_founder_done(const Result<Address>& member) {
  founder_.reset();
  if (!member.ok()) return done_(member.status());
  if (!member->empty()) return join(*member);
  if (!identity_.cluster) {
    identity_.cluster = ClusterId{environment_.random.next() | 1};
    environment_.log.info("node", cat(identity_.name, " creates cluster ", hex(identity_.cluster.value)));
    settings_.founding.bootstrap = true;
    if (const Status kept = settings_.keep_cluster(identity_); !kept.ok()) return done_(kept);
  }
  done_({});
}

void ClusterEntry::join(const Address& first_seed) {
  environment_.log.info("node", cat(identity_.name, " is joining a cluster"));
  std::vector<Address> seeds = settings_.options.join;
  if (!first_seed.empty()) {
    std::erase_if(seeds,
                  [&](const Address& seed) { return seed == first_seed || seed == settings_.peer_address; });
    seeds.insert(seeds.begin(), first_seed);
  }
  joiner_ = std::make_unique<Joiner>(links_, environment_.log,
                                     Joiner::Settings{.request = {.protocol = kProtocolVersion,
                                                                  .format = kFormatVersion,
                                                                  .node = identity_.node,
                                                                  .disk = identity_.disk,
                                                                  .boot = boot_,
                                                                  .name = identity_.name,
                                                                  .rack = settings_.founding.rack,
                                                                  .weight = settings_.founding.weight,
                                                                  .peer_address = settings_.peer_address,
                                                                  .client_address = settings_.client_address,
                                                                  .replicas = settings_.options.replicas,
                                                                  .partitions = settings_.options.partitions,
                                                                  .placer = settings_.placer_expected,
                                                                  .plan_only = settings_.options.plan_only,
                                                                  .features = settings_.features,
                                                                  .token = security_.join_secret().token,
                                                                  .site = settings_.founding.site,
                                                                  .host = settings_.founding.host,
                                                                  .keep_labels = settings_.labels.keep},
                                                      .seeds = std::move(seeds),
                                                      .patience = settings_.options.join_timeout},
                                     [this](JoinAnswer answer) { on_joined(std::move(answer)); });
  joiner_->start(environment_.clock.now());
}

void ClusterEntry::on_joined(JoinAnswer answer) {
  if (!answer.status.ok()) return done_(std::move(answer.status));
  const Result<RingDescription> ring = decode_ring_description(answer.description);
  if (!ring.ok()) return done_(ring.status());
  const Member* self = ring->find_member(identity_.name);
  if (self == nullptr || self->disk != identity_.disk)
    return done_(
        corruption("the cluster accepted the join, but the ring that it sent does not list this node"));
  identity_.cluster = ring->cluster;
  identity_.node = self->node;  // a member's whose place it takes, or its own
  settings_.founding.joined_ring = std::move(answer.description);
  joined_ = true;
  joined_peers_ = std::move(answer.peers);
  security_.on_joined(std::move(answer.ca_keys));
  done_({});
}

void ClusterEntry::cancel() {
  founder_.reset();
  joiner_.reset();
}

void ClusterEntry::on_tick(Time now) {
  if (founder_) founder_->on_tick(now);
  if (joiner_) joiner_->on_tick(now);
  if (joined_) joiner_.reset();
}

std::optional<Result<PeerWelcome>> ClusterEntry::on_hello(const PeerHello& hello) {
  if (founder_) return founder_->on_hello(hello, environment_.clock.now());
  if (joiner_ && hello.channel != PeerChannel::kIdentify && hello.to == identity_.node &&
      hello.peer_address.size() <= kAddressBytesMax)
    joiner_->on_greeted(hello.peer_address);
  // The member that admits a joiner checks whether it can be reached.
  if (joiner_ && hello.channel == PeerChannel::kIdentify && (!hello.to || hello.to == identity_.node)) {
    // A member that is too old would admit this node, and the two could then never talk. Only a node that was
    // asked knows the joiner's id.
    if (Status why = check_features({}, hello.name, hello.features); !why.ok() && hello.to && !joined_) {
      done_(why);
      return why;
    }
    return Result<PeerWelcome>(PeerWelcome{.cluster = identity_.cluster,
                                           .node = identity_.node,
                                           .disk = identity_.disk,
                                           .boot = boot_,
                                           .name = identity_.name});
  }
  return std::nullopt;
}

std::string ClusterEntry::why_waiting() const {
  return founder_ ? founder_->why_waiting() : cat(identity_.name, " is joining its cluster: try again");
}

}  // namespace ringkv
