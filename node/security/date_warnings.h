// Finds certificates that clients refuse because of their dates. Members ignore the dates of the cluster's
// own CA, so nothing else shows such a fault. Each text names the fault and its remedy. `now_ms` is the
// cluster's time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ring/ring_security.h"
#include "base/security/keyring.h"

namespace ringkv {

// Returns the warnings about the cluster's own CAs. It also warns a month before the CA expires.
std::vector<std::string> ca_date_warnings(const RingSecurity& security, const Keyring& keyring,
                                          uint64_t now_ms);

// Returns nothing unless a rotation is under way and its new CA is not valid now.
std::optional<std::string> second_ca_fault(const RingSecurity& security, const Keyring& keyring,
                                           uint64_t now_ms);

// Returns the warnings about the certificate of the member `name`. With the operator's PKI, they also cover
// the CAs above that certificate.
std::vector<std::string> certificate_date_warnings(const std::string& name, const OwnCertificate& certificate,
                                                   uint64_t now_ms);

}  // namespace ringkv
