// Single questions to an address, each on a connection of its own: who is there, may I join, and what
// does it prove over TLS. Each is answered once, by its time.
//
// Loop thread.
#pragma once

#include <functional>
#include <string>
#include <variant>
#include <vector>

#include "base/environment/transport.h"
#include "base/time.h"
#include "gossip/greeting.h"
#include "node/peer/peer_faults.h"
#include "node/peer/peer_guard.h"
#include "ringkv/status.h"
#include "wire/peer/peer_codec.h"

namespace ringkv {

class PeerErrands {
 public:
  PeerErrands(Transport& transport, const PeerFaults& faults, PeerCodec& codec, const PeerGuard& guard);

  struct Identify {
    PeerHello hello;
    std::function<void(Result<PeerWelcome>)> done;
    std::string key = {};    // that a joiner must prove; empty: the guard judges the answer
    bool encrypted = false;  // even if this node's ring does not demand it
    std::function<void(NodeId)> refused_by = {};  // see PeerLinks::identify_seed
  };
  struct Join {
    JoinRequest request;
    std::function<void(JoinAnswer)> done;
  };
  struct Handshake {
    std::function<void(Result<VerifiedIdentity>)> done;
  };
  using Question = std::variant<Identify, Join, Handshake>;

  // `done` is told UNAVAILABLE when the connection takes longer than `patience`, or then the answer does: so
  // little is lost where nobody is, and who is far away has time for both round trips. Never from within this
  // call.
  void ask(const Address& address, Question question, Time now, Duration patience);

  bool owns(ConnectionId connection) const;
  void on_tick(Time now);
  bool is_idle() const { return errands_.empty(); }
  void on_connected(ConnectionId connection, const VerifiedIdentity& proved, Time now);
  size_t on_bytes(ConnectionId connection, std::string_view available);
  void on_closed(ConnectionId connection, const Status& why);
  void cancel_all(const Status& why);

 private:
  struct Errand {
    ConnectionId connection = 0;  // 0: nobody is dialed, on purpose
    Address address;
    Time by;
    Duration patience;
    Question question;
    std::string parts;  // values of an answer that is still arriving
    VerifiedIdentity proved = {};
  };

  using Errands = std::vector<Errand>;

  Errands::iterator find(ConnectionId connection);
  bool needs_tls(const Question& question) const;
  Status check_prover(const Errand& errand, const PeerWelcome& welcome) const;
  void on_frame(Errand& errand, const Frame& frame);
  Status take_part(Errand& errand, const Frame& frame);
  void fail(ConnectionId connection, const Status& why);
  Errand take(Errands::iterator errand);

  Transport& transport_;
  const PeerFaults& faults_;
  PeerCodec& codec_;
  const PeerGuard& guard_;
  Errands errands_;  // few at a time
};

}  // namespace ringkv
