// TLS without cryptography. A machine presents a certificate as a plain value, and the other end says what
// that proves to it. No machine can present a key that it was not given.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/environment/transport.h"
#include "ringkv/status.h"

namespace ringkv::simulation {

// Times are milliseconds since 1970.
struct SimulatedCertificate {
  std::string key;        // its fingerprint
  std::string root = {};  // the hash of the CA's certificate; empty: self-signed
  std::vector<std::string> dns_names = {};
  uint64_t starts_at_ms = 0;
  uint64_t expires_at_ms = 0;
};

// One end of a handshake.
class SimulatedTls {
 public:
  virtual ~SimulatedTls() = default;

  // A machine without a certificate can dial TLS, but cannot accept it.
  virtual std::optional<SimulatedCertificate> presented() const = 0;
  // An error fails the handshake.
  virtual Result<VerifiedIdentity> verify(const SimulatedCertificate& other) const = 0;
  // True for a client. A node dials TLS only when Transport::connect is asked to.
  virtual bool always_dials_tls() const { return false; }
};

// What every end learns from a certificate, whether or not it trusts the root.
inline VerifiedIdentity proof_of_key(const SimulatedCertificate& certificate) {
  VerifiedIdentity proved{.name = certificate.key, .encrypted = true};
  if (!certificate.root.empty()) proved.roots = {certificate.root};
  return proved;
}

}  // namespace ringkv::simulation
