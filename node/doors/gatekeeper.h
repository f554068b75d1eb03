// Decides who a client is, from what its connection has proved, the token that it sent, and the ring. Every
// port that serves clients asks this one class.
//
// It keeps its own copy of the members, keys and tokens, so its rules also hold while the store is closed.
//
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "base/environment/transport.h"
#include "base/ring/ring_description.h"
#include "base/security/audit_event.h"
#include "base/security/principal.h"
#include "base/time.h"
#include "ringkv/security.h"
#include "ringkv/status.h"

namespace ringkv {

// The ports check their open connections this often.
inline constexpr Duration kLoginCheckPause = std::chrono::milliseconds(250);
// A connection whose login has ended stays open this long for the answers to the requests that it has sent.
inline constexpr Duration kLoginGrace = std::chrono::milliseconds(1250);

class Gatekeeper {
 public:
  struct Parts {
    std::function<WallMicros()> wall_now = {};  // the cluster's time, by which tokens expire
    bool has_keyring = false;                   // Such a node admits nobody until it knows its ring.
    // While the node does not serve, its ring may lack the latest tokens.
    std::function<bool()> is_serving = [] { return true; };
    Audit audit = [](const AuditEvent&) {};  // gets every refusal
  };

  explicit Gatekeeper(Parts parts) : parts_(std::move(parts)) {}
  // A gatekeeper whose mode is always off.
  static const Gatekeeper& without_logins();

  void on_ring(const RingDescription& ring);
  // It is off until the first ring is known.
  TlsMode mode() const { return ring_.security.mode; }

  // An empty `token` means that none was sent. A refusal is FORBIDDEN, or UNAVAILABLE if this node can't
  // tell yet.
  Result<Caller> log_in(const Remote& remote, ListenerId door, std::string_view token) const;
  // For what is open to everybody, such as health probes. The caller needs no token, and gets no role.
  Result<Caller> admit_guest(const Remote& remote, ListenerId door) const;

  // FORBIDDEN if the caller's login has ended: its token was revoked or has expired, or the cluster now
  // requires one. It is cheap enough for every request.
  Status check(const Caller& caller) const;
  // The same, and a caller that has logged in with a member's key must still have that key.
  Status check(const Caller& caller, const VerifiedIdentity& proved) const;

  // Counts and audits a refusal. The two functions that admit a caller have already done that for theirs.
  void report_refusal(const Caller& caller, std::string_view action, std::string_view target,
                      const Status& why) const;

  CallerInfo describe(const Caller& caller) const;

 private:
  static constexpr size_t kFormerKeysMax = 1000;

  Result<Caller> identify(const Remote& remote, ListenerId door, std::string_view token) const;
  Result<Principal> principal_of(std::string_view token) const;
  const ApiToken* valid_token(uint64_t id) const;
  std::optional<std::string> former_member(const VerifiedIdentity& proved) const;

  const Parts parts_;
  bool knows_ring_ = false;
  RingDescription ring_;                                  // only its members and its security
  std::unordered_map<uint64_t, size_t> token_positions_;  // by id
  std::deque<NodeKey> former_keys_;  // those that have left the ring while this process ran
};

// "client", "http" or "resp". It is empty for a call from within the process.
std::string_view door_name(ListenerId door);

}  // namespace ringkv
