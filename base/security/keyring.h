// A node's private keys and certificates, as the rest of the node sees them. The real keyring keeps them in
// the data directory and gives them to OpenSSL. The simulator has one without cryptography.
//
// All calls happen on the loop thread. Those that change something sync a few small files, and are rare.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "ringkv/status.h"

namespace ringkv {

// When a certificate is valid, in milliseconds since 1970.
struct Validity {
  uint64_t starts_at_ms = 0;
  uint64_t expires_at_ms = UINT64_MAX;

  bool includes(uint64_t now_ms) const { return starts_at_ms <= now_ms && now_ms < expires_at_ms; }
};

// The certificate that the node presents now. Times are milliseconds since 1970.
struct OwnCertificate {
  std::string fingerprint;  // the SHA-256 of the public key in hex, as in VerifiedIdentity::name
  std::string domain;       // of the operator's PKI, in lower case; empty: the cluster has its own CA
  std::string root;         // the SHA-256 of its root certificate in hex; empty while it is self-signed
  uint64_t starts_at_ms = 0;
  uint64_t expires_at_ms = 0;
  Validity issuers = {};  // when all the CAs above it are valid
};

// One of the API tokens that a cluster secret gives to the cluster that it founds.
struct FoundingToken {
  std::string name;  // "admin", "monitor" or "backup"
  uint64_t id = 0;
  std::string secret_hash;
};

class Keyring {
 public:
  virtual ~Keyring() = default;

  virtual OwnCertificate certificate() const = 0;
  // The PEM certificates that clients must trust.
  virtual std::string ca_bundle() const = 0;
  // From a generator that is fit for secrets.
  virtual std::string secret_bytes(size_t count) = 0;

  // ---- The cluster's own CAs. Each is named by its PEM certificate.

  // Makes a CA whose dates count from `now_ms`. Its key is on disk when this returns, although the ring may
  // never list it.
  virtual Result<std::string> make_authority(ClusterId cluster, uint64_t now_ms) = 0;
  // Tells which CAs the ring lists. The node's certificate is issued by the first as soon as that one's key
  // is here. The keys of CAs that an earlier call listed, and this one does not, are erased.
  virtual Status use_authorities(const std::vector<std::string>& certificates) = 0;
  virtual bool has_key_of(const std::string& certificate) const = 0;
  // A certificate that can't be decoded is never valid.
  virtual Validity validity_of(const std::string& certificate) const = 0;
  // The keys of the listed CAs, for another member.
  virtual std::string export_keys() const = 0;
  // Keeps those keys that belong to a listed CA, and ignores the others.
  virtual Status import_keys(std::string_view pem) = 0;

  // ---- The cluster secret. Its CAs serve like the others, but their keys are never written or exported.

  // The certificates of its CAs, oldest first. They are empty if the node has no secret.
  virtual std::vector<std::string> secret_authorities() const { return {}; }
  virtual std::vector<FoundingToken> secret_tokens() const { return {}; }
  // Signs with the key of one of those CAs. The signature is empty if the secret doesn't have it.
  virtual std::string sign(const std::string& /*authority*/, std::string_view /*text*/) const { return {}; }
  // This needs only the certificate.
  virtual bool is_signed_by(const std::string& /*authority*/, std::string_view /*text*/,
                            std::string_view /*signature*/) const {
    return false;
  }

  // ---- The file join.token of the founder

  virtual std::string kept_join_token() const = 0;  // empty: there is no such file
  // An empty token removes the file.
  virtual Status keep_join_token(std::string_view token) = 0;

  // Removes the node's key and the keys of the CAs from the disk. The operator's files stay.
  virtual Status erase() = 0;
};

inline bool has_cluster_secret(const Keyring* keyring) {
  return keyring != nullptr && !keyring->secret_authorities().empty();
}

}  // namespace ringkv
