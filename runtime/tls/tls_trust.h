// Checks chains of certificates, and says what the other end of a connection has proved.
//
// A chain begins with the certificate whose key was proved. The others follow in any order.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/environment/transport.h"
#include "ringkv/status.h"
#include "runtime/tls/tls_openssl.h"

namespace ringkv {

struct ChainDemands {
  enum class Purpose : uint8_t { kAny, kServer, kClient };

  std::optional<uint64_t> valid_at_ms = {};  // nothing: the dates play no part
  Purpose purpose = Purpose::kAny;
  std::string host = {};  // a name or IP address that the certificate must cover; empty: any
};

// Several threads may use one object.
class TrustedRoots {
 public:
  // A chain may end at a self-signed certificate, or at one whose issuer is not among the others.
  explicit TrustedRoots(Certificates certificates);

  // Returns the path from the chain's first certificate to a root. The error is FORBIDDEN, and its message
  // is a clause such as "it expired on …".
  Result<Certificates> verify(const Certificates& chain, const ChainDemands& demands) const;
  // A member's certificate must be valid now, for both client and server.
  Result<Certificates> verify_member(const Certificates& chain, uint64_t now_ms) const;

  const Certificates& certificates() const { return certificates_; }
  const std::vector<std::string>& hashes() const { return hashes_; }

 private:
  Certificates certificates_;
  Certificates intermediates_;  // those at which no chain may end
  std::vector<std::string> hashes_;
  OpenSslPtr<X509_STORE, X509_STORE_free> store_;
};

// `operator_roots` is nullptr on a node that does not use the operator's PKI. The chain may be empty.
VerifiedIdentity identity_proved_by(const Certificates& chain, const TrustedRoots* operator_roots,
                                    uint64_t now_ms);

// Returns `proved`, or FORBIDDEN if `expected` names another key.
Result<VerifiedIdentity> with_expected_key(VerifiedIdentity proved, const VerifiedIdentity& expected);

}  // namespace ringkv
