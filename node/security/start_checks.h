// Creates the security settings of a new cluster, and checks that a starting node's keys fit its cluster.
#pragma once

#include <cstdint>

#include "base/ring/ring_description.h"
#include "base/security/keyring.h"
#include "base/security/secret_tokens.h"
#include "ringkv/status.h"
#include "storage/engine/data_directory.h"

namespace ringkv {

struct FoundedSecurity {
  RingSecurity security;
  TokenSecret join_token;  // lasts 24 hours
};

// Makes the cluster's CA, unless the keyring has the operator's PKI. The mode is `required`.
Result<FoundedSecurity> found_security(Keyring& keyring, const Identity& founder, uint64_t now_ms);

// `keyring` may be nullptr. An error is INVALID_ARGUMENT, and says what to do.
Status check_keyring_fits(const RingDescription& ring, const Identity& self, const Keyring* keyring);

// Implements the check of Options::require_tls.
Status check_tls_is_required(const RingSecurity& security);

}  // namespace ringkv
