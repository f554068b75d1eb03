// What this node sends to others: to each one connection for gossip and one for requests, dialed when there
// is something to say, greeted, and dialed again when lost. Lossy: a message to a node that can't be reached
// is dropped, and whoever wants to know is told when a node becomes unreachable or reachable again.
//
// Loop thread.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <unordered_map>

#include "base/environment/log.h"
#include "base/environment/random.h"
#include "base/environment/transport.h"
#include "base/time.h"
#include "gossip/greeting.h"
#include "node/peer/peer_errands.h"
#include "node/peer/peer_faults.h"
#include "node/peer/peer_link.h"
#include "node/peer/retired_feed.h"
#include "wire/peer/peer_codec.h"
#include "wire/peer/peer_message.h"

namespace ringkv {

class PeerLinks final : public TransportHandler {
 public:
  struct Callbacks {
    // How this node introduces itself now; `to`, `channel` are filled in by the links.
    std::function<PeerHello()> hello;
    // False: not the node that was meant, or not a life that may be talked to: the link ends and is tried
    // again later.
    std::function<bool(const PeerWelcome&, const Address&)> on_welcome;
    // It refused this node: FORBIDDEN and so on, with its reason. The link is tried again later.
    std::function<void(NodeId, const Status&)> on_refused;
    // The requests connection to the node can't be had now; once, until it is there again.
    std::function<void(NodeId, const Status& why)> on_unreachable;
    // It is there, for the first time or again: what was sent on an earlier one may be lost.
    std::function<void(NodeId, bool maybe_lost)> on_reachable;
    // For the log.
    std::function<std::string(NodeId)> name_of;
    // The node's name in the ring, or an empty text.
    std::function<std::string(NodeId)> member_name_of = [](NodeId) { return std::string(); };
  };

  struct Statistics {
    uint64_t dials = 0;
    uint64_t refusals = 0;          // of this node, by others
    uint64_t dropped_messages = 0;  // of nodes that weren't reachable, or for want of room
  };

  PeerLinks(Transport& transport, const Clock& clock, Random& random, Log& log, const PeerFaults& faults,
            Callbacks callbacks, const PeerGuard& guard = PeerGuard::none());
  PeerLinks(const PeerLinks&) = delete;
  PeerLinks& operator=(const PeerLinks&) = delete;

  // Where the node is; a changed address ends its links and has them dialed anew.
  void set_address(NodeId node, const Address& address);
  Address address_of(NodeId node) const;  // empty: none is known
  void forget(NodeId node);
  // A far node gets more time for its handshakes. Does nothing for a node without an address.
  void set_round_trip(NodeId node, Duration round_trip);

  // Call after a ring was adopted. A link that no longer proves its node is dialed anew, and what is sent
  // meanwhile waits for the new connection.
  void check_proofs();

  // Dials both links of the node now if it can, whether or not there is something to send.
  void greet(NodeId node);

  // Encodes into the link's output. Without a link it waits, for a bounded time and up to a bound of bytes
  // and messages, for the one that is being dialed; of an unreachable node it is dropped. What is left of its
  // deadline is taken now, so a message that waits is overstated by that. Calls back nobody.
  void send(NodeId to, const PeerMessage& message, uint64_t lineage, uint64_t epoch);

  // Each connection for requests carries this list ahead of its other messages. It is borrowed until the next
  // call, and may be nullptr.
  void set_retired_boots(const RetiredBoots* retired) { retired_ = retired; }

  bool is_reachable(NodeId node) const;  // not known to be unreachable

  // Who is there? UNAVAILABLE: the connection, or then the answer, takes longer than the time.
  // With TLS, only a member's answer counts, or that of a joiner which proves `joiner_key`.
  void identify(const Address& address, NodeId to, Duration timeout,
                std::function<void(Result<PeerWelcome>)> done, const std::string& joiner_key = {});
  // The same for whoever is at that address. If a proven member refuses, `refused_by` is called before
  // `done`.
  void identify_seed(const Address& address, Duration timeout, std::function<void(NodeId)> refused_by,
                     std::function<void(Result<PeerWelcome>)> done);
  // Makes a TLS handshake in any mode, and says nothing.
  void shake_hands(const Address& address, Duration timeout,
                   std::function<void(Result<VerifiedIdentity>)> done);
  // To one of the addresses; UNAVAILABLE in the answer's status when nobody answers there in time.
  void join(const Address& address, const JoinRequest& request, Duration timeout,
            std::function<void(JoinAnswer)> done);

  void on_tick(Time now);
  Time tick_due_at() const;  // see LoopHandler
  // Ends all connections, answers all that identifies or joins. Addresses stay, and what is sent afterwards
  // is dialed for anew: for the end of a node, and for its next life.
  void close_all();
  bool owns(ConnectionId connection) const;
  const Statistics& statistics() const { return statistics_; }

  void on_accepted(ConnectionId, ListenerId, const Remote&) override {}
  void on_connected(ConnectionId connection, const VerifiedIdentity& proved) override;
  size_t on_bytes(ConnectionId connection, std::string_view available) override;
  void on_closed(ConnectionId connection, const Status& why) override;

 private:
  static constexpr std::array kChannels = {PeerChannel::kControl, PeerChannel::kRequests};

  struct Peer {
    Address address;
    std::array<PeerLink, kChannels.size()> links;  // by channel
    // What each link's connection has proved. While it is being dialed, only `encrypted` is set.
    std::array<VerifiedIdentity, kChannels.size()> proofs;
    RetiredFeed retired;  // of the connection for requests

    VerifiedIdentity& proof(PeerChannel channel) { return proofs[static_cast<size_t>(channel)]; }
    PeerLink& link(PeerChannel channel) { return links[static_cast<size_t>(channel)]; }
    const PeerLink& link(PeerChannel channel) const { return links[static_cast<size_t>(channel)]; }
  };
  struct LinkName {
    NodeId node;
    PeerChannel channel;
  };

  PeerLink* find(const LinkName& name);
  void dial(const LinkName& name);
  void hang_up(PeerLink& link);
  void send_retired_boots(Peer& peer);
  void on_welcome(const LinkName& name, PeerWelcome welcome);
  void on_refused(const LinkName& name, const Status& why);
  void fail(const LinkName& name, const Status& why);
  void watch(const PeerLink& link) { due_at_ = std::min(due_at_, link.due_at()); }
  void on_link_due(const LinkName& name, Time now);
  void count_held_bytes();
  void ask_identity(const Address& address, const PeerErrands::Identify& question, Duration timeout);

  Transport& transport_;
  const Clock& clock_;
  Random& random_;
  Log& log_;
  const PeerFaults& faults_;
  const Callbacks callbacks_;
  const PeerGuard& guard_;
  PeerCodec codec_;
  PeerErrands errands_;
  const RetiredBoots* retired_ = nullptr;

  std::map<NodeId, Peer> peers_;  // in order, so that a simulation repeats itself
  std::unordered_map<ConnectionId, LinkName> by_connection_;
  // The cluster has enabled TLS in a ring that this node may have missed. If the others don't know its
  // present address, it gets that ring only by dialing them with TLS.
  bool told_to_use_tls_ = false;
  size_t held_bytes_ = 0;      // by all links, at most; counted anew at a tick if it is much
  Time due_at_ = Time::max();  // no link is due sooner
  Statistics statistics_;
};

}  // namespace ringkv
