// Makes keys, the cluster's CAs and the certificates of nodes. Times are milliseconds since 1970.
//
// Every certificate starts before it is made, for clients whose clocks are behind. It has the key usages and
// key identifiers that strict clients demand.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.h"
#include "runtime/tls/tls_openssl.h"

namespace ringkv {

inline constexpr uint64_t kBackdatedMs = 3'600'000;
// A CA is not issued again when a clock is corrected, so it must survive a clock in the wrong time zone.
inline constexpr uint64_t kAuthorityBackdatedMs = uint64_t{2} * 24 * 3'600'000;
inline constexpr uint64_t kAuthorityLifetimeMs = uint64_t{3653} * 24 * 3'600'000;  // ten years

// An ECDSA key on the curve P-256.
PrivateKey make_key();

struct Issuer {
  PrivateKey key;
  Certificate certificate;
};

// Each CA gets a subject of its own, so that a client which trusts two can tell them apart.
Issuer make_cluster_authority(ClusterId cluster, uint64_t now_ms);

struct CertificateOrder {
  PrivateKey key;
  std::string name;
  std::vector<std::string> hosts;  // at least one; fits_certificate() must hold for each
  uint64_t now_ms = 0;
  uint64_t lifetime_ms = 0;
  uint64_t backdated_ms = kBackdatedMs;
};

// The certificate serves for client and server. Without an issuer it is self-signed.
Certificate issue_certificate(const CertificateOrder& order, const Issuer* issuer);

}  // namespace ringkv
