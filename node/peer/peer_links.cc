#include "node/peer/peer_links.h"

#include <optional>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/plants.h"
#include "base/text.h"
#include "node/peer/peer_channel.h"

namespace ringkv {
namespace {

// By all links together; past it those that hold much take no more.
constexpr size_t kAllLinksHeldBytesMax = size_t{256} << 20;
constexpr size_t kMuch = size_t{4} << 20;

// A node that starts greets all others at once, and so may many nodes together. A greeting that is given up
// is done again, which only adds to that load. So handshakes get more time in a large cluster. The sum stays
// below the ten seconds for which the peer port waits.
Duration handshake_slack(size_t peers) {
  constexpr size_t kPeersWithoutSlack = 15;
  constexpr size_t kPeersWithFullSlack = 95;
  const size_t further = std::clamp(peers, kPeersWithoutSlack, kPeersWithFullSlack) - kPeersWithoutSlack;
  return std::chrono::milliseconds(100) * static_cast<int>(further);
}

}  // namespace

PeerLinks::PeerLinks(Transport& transport, const Clock& clock, Random& random, Log& log,
                     const PeerFaults& faults, Callbacks callbacks, const PeerGuard& guard)
    : transport_(transport),
      clock_(clock),
      random_(random),
      log_(log),
      faults_(faults),
      callbacks_(std::move(callbacks)),
      guard_(guard),
      errands_(transport, faults, codec_, guard) {}

PeerLink* PeerLinks::find(const LinkName& name) {
  const auto peer = peers_.find(name.node);
  return peer == peers_.end() ? nullptr : &peer->second.link(name.channel);
}

// ---- whom there is

void PeerLinks::set_address(NodeId node, const Address& address) {
  Peer& peer = peers_[node];
  if (peer.address == address) return;
  peer.address = address;
  for (const PeerChannel channel : kChannels) {
    if (peer.link(channel).is_idle()) continue;
    hang_up(peer.link(channel));
    dial({node, channel});
  }
}

Address PeerLinks::address_of(NodeId node) const {
  const auto peer = peers_.find(node);
  return peer == peers_.end() ? Address() : peer->second.address;
}

void PeerLinks::forget(NodeId node) {
  const auto peer = peers_.find(node);
  if (peer == peers_.end()) return;
  for (PeerLink& link : peer->second.links) hang_up(link);
  peers_.erase(peer);
}

void PeerLinks::set_round_trip(NodeId node, Duration round_trip) {
  const auto peer = peers_.find(node);
  if (peer == peers_.end()) return;
  for (PeerLink& link : peer->second.links) link.set_round_trip(round_trip);
}

void PeerLinks::check_proofs() {
  if (!guard_.demands_proof()) return;
  for (auto& [node, peer] : peers_) {
    for (const PeerChannel channel : kChannels) {
      PeerLink& link = peer.link(channel);
      const VerifiedIdentity& proved = peer.proof(channel);
      if (link.connection() == 0 || (link.is_up() ? guard_.still_proves(node, proved) : proved.encrypted))
        continue;
      hang_up(link);
      link.on_lost(clock_.now());
      dial({node, channel});
    }
  }
}

void PeerLinks::greet(NodeId node) {
  for (const PeerChannel channel : kChannels) {
    const PeerLink* link = find({node, channel});
    if (link != nullptr && (link->is_idle() || link->is_pausing())) dial({node, channel});
  }
}

bool PeerLinks::is_reachable(NodeId node) const {
  const auto peer = peers_.find(node);
  return peer == peers_.end() || !peer->second.link(PeerChannel::kRequests).is_failing();
}

void PeerLinks::close_all() {
  for (auto& [node, peer] : peers_) {
    for (PeerLink& link : peer.links) {
      hang_up(link);
      statistics_.dropped_messages += link.reset();
    }
  }
  errands_.cancel_all(unavailable("this node is closing its connections"));
}

bool PeerLinks::owns(ConnectionId connection) const {
  return by_connection_.contains(connection) || errands_.owns(connection);
}

// ---- sending

void PeerLinks::send(NodeId to, const PeerMessage& message, uint64_t lineage, uint64_t epoch) {
  const LinkName name{to, channel_of(message)};
  PeerLink* link = find(name);
  if (link == nullptr || link->is_failing() || faults_.drops_messages_to(to)) {
    ++statistics_.dropped_messages;
    return;
  }
  if (link->is_idle()) dial(name);
  if (name.channel == PeerChannel::kRequests && link->is_up()) send_retired_boots(peers_.at(to));
  const size_t held = link->held_bytes(transport_);
  const size_t held_max = held_bytes_ <= kAllLinksHeldBytesMax ? kLinkHeldBytesMax : kMuch;
  const Status sent =
      link->send(message, {lineage, epoch}, clock_.now(), faults_.delay_of(to), held_max, codec_, transport_);
  held_bytes_ += link->held_bytes(transport_) - held;
  watch(*link);
  if (sent.ok()) return;
  ++statistics_.dropped_messages;
  log_.debug("node", cat("a message to node ", hex(to.value), " was dropped: ", sent.message()));
}

// These go straight into the connection, so that they are ahead of what waits, and are never dropped.
void PeerLinks::send_retired_boots(Peer& peer) {
  if (planted(Plant::kDataBeforeList)) return;
  if (retired_ == nullptr) return;
  while (std::optional<RetiredBatches> batches = peer.retired.next(*retired_)) {
    std::string& output = transport_.output(peer.link(PeerChannel::kRequests).connection());
    const Status encoded = codec_.encode(PeerMessage(std::move(*batches)), {}, clock_.now(), output);
    CHECK(encoded.ok());
  }
}

// ---- a link's life

void PeerLinks::dial(const LinkName& name) {
  Peer& peer = peers_.at(name.node);
  ++statistics_.dials;
  ConnectionId connection = 0;
  if (!faults_.drops(name.node)) {
    peer.proof(name.channel) = {.encrypted = guard_.demands_proof() || told_to_use_tls_};
    connection = transport_.connect(peer.address, peer.proof(name.channel));
    by_connection_.emplace(connection, name);
  }
  peer.link(name.channel).on_dialed(connection, clock_.now());
  watch(peer.link(name.channel));
}

void PeerLinks::hang_up(PeerLink& link) {
  const ConnectionId connection = link.connection();
  if (connection == 0) return;
  by_connection_.erase(connection);
  transport_.close(connection);
}

void PeerLinks::on_connected(ConnectionId connection, const VerifiedIdentity& proved) {
  if (errands_.owns(connection)) return errands_.on_connected(connection, proved, clock_.now());
  const auto found = by_connection_.find(connection);
  if (found == by_connection_.end()) return;
  const LinkName name = found->second;
  find(name)->on_connected(clock_.now());
  peers_.at(name.node).proof(name.channel) = proved;
  if (faults_.drops(name.node)) return;
  // The greeting is no secret, so it goes to an unproven node too. It keeps a wiped member from founding a
  // second cluster.
  PeerHello hello = callbacks_.hello();
  hello.to = name.node;
  hello.to_name = callbacks_.member_name_of(name.node);
  hello.channel = name.channel;
  codec_.encode(hello, transport_.output(connection));
}

size_t PeerLinks::on_bytes(ConnectionId connection, std::string_view available) {
  if (errands_.owns(connection)) return errands_.on_bytes(connection, available);
  const auto found = by_connection_.find(connection);
  if (found == by_connection_.end()) return available.size();
  const LinkName name = found->second;
  if (faults_.drops(name.node)) return available.size();
  if (const Status why = guard_.check_answer(name.node, peers_.at(name.node).proof(name.channel));
      !why.ok()) {
    fail(name, unavailable(cat(peers_.at(name.node).address, ": ", why.message())));
    return available.size();
  }

  const auto frame = read_frame(available, kUnauthenticatedFrameBytesMax);
  if (frame.ok() && !frame->has_value()) return 0;
  const bool refusal = frame.ok() && (*frame)->type == FrameType::kPeerRefused;
  const Result<PeerWelcome> welcome =
      frame.ok() ? codec_.decode_welcome(**frame) : Result<PeerWelcome>(frame.status());
  if (refusal && find(name)->is_greeting()) {
    on_refused(name, welcome.status());
  } else if (refusal) {
    // What ends a connection that stood says nothing of the life that dialed it; the next greeting is judged.
    transport_.close(connection);
    on_closed(connection, welcome.status());
  } else if (!welcome.ok()) {
    fail(name, welcome.status());
  } else if (!find(name)->is_greeting()) {
    fail(name, invalid_argument("it answered the handshake twice"));
  } else {
    on_welcome(name, *welcome);
  }
  return frame.ok() ? (*frame)->bytes : available.size();
}

void PeerLinks::on_welcome(const LinkName& name, PeerWelcome welcome) {
  const ConnectionId connection = find(name)->connection();
  const Address address = peers_.at(name.node).address;
  if (welcome.node != name.node) {
    return fail(name, unavailable(cat(address, " is node ", hex(welcome.node.value),
                                      ", not the expected node ", hex(name.node.value))));
  }
  // It has waited for a process that stood still: who answers is true yet, the time isn't.
  if (find(name)->is_overdue(clock_.now())) welcome.wall = 0;
  const bool accepted = callbacks_.on_welcome(welcome, address);
  const PeerLink* link = find(name);
  if (link == nullptr || link->connection() != connection) return;  // ended by what was called
  if (!accepted)
    return fail(name, forbidden(cat("the node at ", address, " is not accepted as a current member")));

  PeerLink& greeted = *find(name);
  const bool maybe_lost = greeted.may_have_lost();
  if (greeted.is_failing() && name.channel == PeerChannel::kRequests)
    log_.info("node", cat(callbacks_.name_of(name.node), " is reachable again at ", address));
  if (name.channel == PeerChannel::kRequests) {
    Peer& peer = peers_.at(name.node);
    peer.retired = RetiredFeed(welcome.retired_head);
    send_retired_boots(peer);
  }
  greeted.on_welcomed(clock_.now(), transport_);
  watch(greeted);
  if (name.channel == PeerChannel::kRequests) callbacks_.on_reachable(name.node, maybe_lost);
}

void PeerLinks::on_refused(const LinkName& name, const Status& why) {
  ++statistics_.refusals;
  // This is not reported as a failure, or a starting node would serve before any member has judged it.
  if (guard_.is_told_to_use_tls(why) && !peers_.at(name.node).proof(name.channel).encrypted) {
    told_to_use_tls_ = true;
    hang_up(*find(name));
    return dial(name);
  }
  const ConnectionId connection = find(name)->connection();
  callbacks_.on_refused(name.node, why);
  const PeerLink* link = find(name);
  if (link != nullptr && link->connection() == connection) fail(name, why);
}

void PeerLinks::on_closed(ConnectionId connection, const Status& why) {
  if (errands_.owns(connection)) return errands_.on_closed(connection, why);
  const auto found = by_connection_.find(connection);
  if (found == by_connection_.end()) return;
  const LinkName name = found->second;
  by_connection_.erase(found);
  PeerLink& link = *find(name);
  if (link.is_up() && link.on_lost(clock_.now())) {
    dial(name);
  } else {
    fail(name, why);
  }
}

void PeerLinks::fail(const LinkName& name, const Status& why) {
  PeerLink& link = *find(name);
  const bool failed_before = link.is_failing();
  hang_up(link);
  statistics_.dropped_messages += link.on_failed(clock_.now(), random_);
  watch(link);
  if (failed_before || name.channel != PeerChannel::kRequests) return;
  // A node that is asked to greet in a later generation does so at once.
  const std::string line = cat(callbacks_.name_of(name.node), " is unreachable: ", escaped(why.message()));
  why.code() == StatusCode::kStaleEpoch ? log_.debug("node", line) : log_.info("node", line);
  callbacks_.on_unreachable(name.node, why);
}

void PeerLinks::on_tick(Time now) {
  errands_.on_tick(now);
  if (held_bytes_ > kMuch) count_held_bytes();
  if (now < due_at_) return;
  due_at_ = Time::max();
  std::vector<LinkName> due;
  const Duration slack = handshake_slack(peers_.size());
  for (auto& [node, peer] : peers_) {
    for (const PeerChannel channel : kChannels) {
      PeerLink& link = peer.link(channel);
      link.send_due(now, transport_);
      due_at_ = std::min(due_at_, link.is_overdue(now) ? link.due_at() + slack : link.due_at());
      if (link.wants_dial(now) || link.is_overdue(now - slack)) due.push_back({node, channel});
    }
  }
  for (const LinkName& name : due) on_link_due(name, now);
}

Time PeerLinks::tick_due_at() const {
  return errands_.is_idle() && held_bytes_ <= kMuch ? due_at_ : Time::min();
}

void PeerLinks::count_held_bytes() {
  held_bytes_ = 0;
  for (const auto& [node, peer] : peers_) {
    for (const PeerLink& link : peer.links) held_bytes_ += link.held_bytes(transport_);
  }
}

// Looks again: what another link's failure led to may have changed this one.
void PeerLinks::on_link_due(const LinkName& name, Time now) {
  const PeerLink* link = find(name);
  if (link == nullptr) return;
  if (link->wants_dial(now)) return dial(name);
  if (link->is_overdue(now))
    fail(name, unavailable(cat("no answer from ", peers_.at(name.node).address, " in time")));
}

// ---- questions to an address

void PeerLinks::identify(const Address& address, NodeId to, Duration timeout,
                         std::function<void(Result<PeerWelcome>)> done, const std::string& joiner_key) {
  ask_identity(address, {.hello = {.to = to}, .done = std::move(done), .key = joiner_key}, timeout);
}

void PeerLinks::identify_seed(const Address& address, Duration timeout,
                              std::function<void(NodeId)> refused_by,
                              std::function<void(Result<PeerWelcome>)> done) {
  ask_identity(address, {.hello = {}, .done = std::move(done), .refused_by = std::move(refused_by)}, timeout);
}

// Of the question's greeting, only `to` is set. A question that is refused for being plain is asked again.
void PeerLinks::ask_identity(const Address& address, const PeerErrands::Identify& question,
                             Duration timeout) {
  PeerErrands::Identify asked = question;
  asked.hello = callbacks_.hello();
  asked.hello.to = question.hello.to;
  asked.hello.channel = PeerChannel::kIdentify;
  asked.encrypted = told_to_use_tls_;
  asked.done = [this, address, question, timeout, was_told = told_to_use_tls_](Result<PeerWelcome> welcome) {
    if (was_told || !guard_.is_told_to_use_tls(welcome.status())) return question.done(std::move(welcome));
    told_to_use_tls_ = true;
    ask_identity(address, question, timeout);
  };
  errands_.ask(address, std::move(asked), clock_.now(), timeout);
}

void PeerLinks::shake_hands(const Address& address, Duration timeout,
                            std::function<void(Result<VerifiedIdentity>)> done) {
  errands_.ask(address, PeerErrands::Handshake{std::move(done)}, clock_.now(), timeout);
}

void PeerLinks::join(const Address& address, const JoinRequest& request, Duration timeout,
                     std::function<void(JoinAnswer)> done) {
  errands_.ask(address, PeerErrands::Join{request, std::move(done)}, clock_.now(), timeout);
}

}  // namespace ringkv
