// Checks, when a client connects, that all given nodes belong to one cluster. It greets each of them on a
// connection of its own.
//
// A node that doesn't answer must not delay the client, so the check ends shortly after the first answer. If
// such a node turns out to be foreign later, ClientNode refuses to use it.
//
// All calls happen on one thread.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/environment/random.h"
#include "base/environment/transport.h"
#include "base/ids.h"
#include "base/time.h"
#include "ringkv/client.h"
#include "wire/client/wire_codec.h"

namespace ringkv {

class ClusterCheck final : public TransportHandler {
 public:
  // The time that the other nodes get after the first one has answered.
  static constexpr Duration kGrace = std::chrono::milliseconds(250);

  // Events of all other connections are passed on to `next`.
  ClusterCheck(Transport& transport, const Clock& clock, Random& random, TransportHandler& next)
      : transport_(transport), clock_(clock), random_(random), next_(next) {}

  // Calls `done` once: with FORBIDDEN if nodes of two clusters have answered, and otherwise with OK.
  void start(const ClientOptions& options, std::function<void(const Status&)> done);
  void on_tick(Time now);
  bool is_under_way() const { return done_ != nullptr; }

  void on_accepted(ConnectionId, ListenerId, const Remote&) override {}
  void on_connected(ConnectionId connection, const VerifiedIdentity& identity) override;
  size_t on_bytes(ConnectionId connection, std::string_view available) override;
  void on_closed(ConnectionId connection, const Status& why) override;

 private:
  void end(ConnectionId connection);
  void finish();

  Transport& transport_;
  const Clock& clock_;
  Random& random_;
  TransportHandler& next_;
  WireCodec codec_;

  std::function<void(const Status&)> done_;
  std::string token_;
  std::map<ConnectionId, Address> unanswered_;
  std::map<ClusterId, std::string> clusters_;  // each with the first node that answered for it
  Time ends_at_{};
};

}  // namespace ringkv
