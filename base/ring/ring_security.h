// The part of the ring description that says who may connect. It holds hashes and certificates, but no key or
// token. Times are milliseconds since 1970. The format is drawn in ring_security.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/security/principal.h"

namespace ringkv {

inline constexpr size_t kApiTokensMax = 1000;
inline constexpr size_t kGrantsMax = 32;  // of one token
inline constexpr size_t kJoinTokensMax = 100;
inline constexpr size_t kRetiredNamesMax = 10'000;
inline constexpr size_t kFormerHoldersMax = 20;

enum class TlsMode : uint8_t { kOff = 0, kOptional = 1, kRequired = 2 };
std::string_view name_of(TlsMode mode);

// The key of a member's data directory, or of a node that waits to join.
struct NodeKey {
  DiskId disk;
  std::string name;
  std::string fingerprint;  // as in VerifiedIdentity::name
  // With the operator's PKI: when the certificate that it was admitted with starts, and when its latest does.
  uint64_t admitted_start_ms = 0;
  uint64_t latest_start_ms = 0;

  friend bool operator==(const NodeKey&, const NodeKey&) = default;
};

struct Authority {
  std::string certificate;  // PEM
  // The latest of the former members that may still have this CA's key.
  std::vector<std::string> former_holders = {};

  friend bool operator==(const Authority&, const Authority&) = default;
};

// With the operator's PKI, a node of this name needs a certificate that starts later than this.
struct RetiredName {
  std::string name;
  uint64_t start_ms = 0;

  friend bool operator==(const RetiredName&, const RetiredName&) = default;
};

struct ApiToken {
  uint64_t id = 0;
  std::string name;
  std::vector<Grant> grants;
  std::string secret_hash;  // SHA-256
  uint64_t created_at_ms = 0;
  uint64_t expires_at_ms = 0;  // zero: never

  bool has_expired(uint64_t now_ms) const { return expires_at_ms != 0 && now_ms >= expires_at_ms; }

  friend bool operator==(const ApiToken&, const ApiToken&) = default;
};

struct JoinToken {
  uint64_t id = 0;
  std::string secret_hash;  // SHA-256
  uint64_t expires_at_ms = 0;

  bool has_expired(uint64_t now_ms) const { return now_ms >= expires_at_ms; }

  friend bool operator==(const JoinToken&, const JoinToken&) = default;
};

struct RingSecurity {
  TlsMode mode = TlsMode::kOff;  // While it is off, all the other fields are empty.
  std::string domain = {};       // of the operator's PKI; empty: the cluster has its own CA
  // The first issues the nodes' certificates. There is a second during a rotation.
  std::vector<Authority> authorities = {};
  std::vector<NodeKey> keys = {};
  std::vector<RetiredName> retired = {};  // oldest first
  std::vector<ApiToken> tokens = {};      // in order of name
  std::vector<JoinToken> join_tokens = {};

  bool is_on() const { return mode != TlsMode::kOff; }
  const NodeKey* find_key(DiskId disk) const;
  const ApiToken* find_token(uint64_t id) const;
  const JoinToken* find_join_token(uint64_t id) const;
  std::vector<std::string> authority_certificates() const;

  friend bool operator==(const RingSecurity&, const RingSecurity&) = default;
};

// These two are for a ring whose mode is not off. The reader fails at a field that breaks a limit.
void write_ring_security(ByteWriter& out, const RingSecurity& security);
RingSecurity read_ring_security(ByteReader& in);

}  // namespace ringkv
