// The results of Admin's calls about TLS, API tokens and join tokens (docs/security.md).
// All times are milliseconds since 1970.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#pragma GCC visibility push(default)
namespace ringkv {

// An API token, without its secret.
struct TokenInfo {
  std::string name = {};
  uint64_t id = 0;
  std::vector<std::string> roles = {};  // such as "read", "write:BUCKET", "write:*", "monitor" and "admin"
  uint64_t created_at_ms = 0;
  std::optional<uint64_t> expires_at_ms = {};
};

// All that a client needs to connect. The cluster keeps only a hash of `token`, so it is shown only once.
struct NewToken {
  TokenInfo info = {};
  std::string token = {};
  std::string ca_pem = {};
  std::vector<std::string> nodes = {};  // the members' client addresses
};

struct JoinTokenInfo {
  uint64_t id = 0;
  uint64_t expires_at_ms = 0;
  std::string token = {};  // only when it has just been created
};

struct Revocation {
  // These members did not confirm. Each accepts the token until it is in contact with the others again.
  std::vector<std::string> unconfirmed = {};
};

// The caller, as the node asked sees it.
struct CallerInfo {
  std::string name = {};
  std::vector<std::string> roles = {};
  std::optional<uint64_t> expires_at_ms = {};
  bool encrypted = false;  // its connection
  std::string mode = {};   // of the cluster: off, optional or required
};

struct MemberTls {
  std::string name = {};
  std::string problem = {};      // why the member gave no answer; then only the fingerprint may be known
  std::string fingerprint = {};  // the SHA-256 of its public key, in hex; empty: it has no key
  std::optional<uint64_t> starts_at_ms = {};  // its certificate
  std::optional<uint64_t> expires_at_ms = {};
  std::string domain = {};          // its --tls-domain
  bool has_ca_keys = false;         // of all the cluster's CAs; with a cluster secret, of the newest
  uint64_t plain_requests = 0;      // in the last 10 minutes
  uint64_t tokenless_requests = 0;  // in the last 10 minutes
  // How long ago a plain or tokenless client last read or wrote a key there.
  std::optional<double> open_key_use_seconds = {};
  uint64_t epoch = 0;  // of its ring
};

struct TlsStatus {
  std::string mode = {};    // off, optional or required
  std::string domain = {};  // empty: the cluster has its own CA
  bool rotating = false;    // A second CA has been made, and the rotation is not finished.
  std::vector<MemberTls> members = {};
  std::vector<std::string> warnings = {};
};

}  // namespace ringkv
#pragma GCC visibility pop
