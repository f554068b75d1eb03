// Authenticates clients. It uses the identity that the connection has proved, the token that the client sent,
// and the ring. All ports that serve clients use this class.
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
    bool has_keyring = false;                   // If true, the node admits nobody until it knows its ring.
    // While the node does not serve, its ring may lack the latest tokens.
    std::function<bool()> is_serving = [] { return true; };
    Audit audit = [](const AuditEvent&) {};  // gets every refusal
  };

  explicit Gatekeeper(Parts parts) : parts_(std::move(parts)) {}
  // Returns a gatekeeper whose TLS mode is always off.
  static const Gatekeeper& without_logins();

  void on_ring(const RingDescription& ring);
  // The mode is off until the first ring is known.
  TlsMode mode() const { return ring_.security.mode; }

  // An empty `token` means that none was sent. Returns FORBIDDEN for a refused login, or UNAVAILABLE if this
  // node can't check the login yet.
  Result<Caller> log_in(const Remote& remote, ListenerId door, std::string_view token) const;
  // Admits a caller to endpoints that are open to everybody, such as health probes. The caller needs no
  // token, and gets no role.
  Result<Caller> admit_guest(const Remote& remote, ListenerId door) const;

  // Returns FORBIDDEN if the caller's login has ended: its token was revoked or has expired, or the cluster
  // now requires one. This check is cheap enough for every request.
  Status check(const Caller& caller) const;
  // Like the check above. It also fails if the caller logged in with a key that no longer belongs to a
  // member.
  Status check(const Caller& caller, const VerifiedIdentity& proved) const;

  // Counts and audits a refusal. log_in() and admit_guest() report their own refusals.
  void report_refusal(const Caller& caller, std::string_view action, std::string_view target,
                      const Status& why) const;

  CallerInfo describe(const Caller& caller) const;

 private:
  static constexpr size_t kFormerKeysMax = 1000;

  Result<Caller> identify(const Remote& remote, ListenerId door, std::string_view token) const;
  Result<Principal> principal_of(std::string_view token) const;
  const ApiToken* listed_token(uint64_t id) const;  // It may have expired.
  bool has_expired(const ApiToken& token) const;
  std::optional<std::string> former_member(const VerifiedIdentity& proved) const;

  const Parts parts_;
  bool knows_ring_ = false;
  RingDescription ring_;                                  // only its members and its security
  std::unordered_map<uint64_t, size_t> token_positions_;  // by id
  std::deque<NodeKey> former_keys_;  // keys that have left the ring while this process ran
};

// Returns "client", "http" or "resp". The name is empty for a call from within the process.
std::string_view door_name(ListenerId door);

}  // namespace ringkv
