// Serves the requests that show or change the cluster's TLS mode and its CAs. Each answers its call once.
#pragma once

#include <string>

#include "node/security/security_call.h"

namespace ringkv {

// Returns the certificates that clients must trust. The mode must not be off.
std::string ca_bundle_of(const SecurityCall& call);

void show_tls_status(const SecurityCall& call);
void show_ca(const SecurityCall& call);
void enable_tls(const SecurityCall& call);
void require_tls(const SecurityCall& call);
void rotate_ca(const SecurityCall& call);
void finish_rotation(const SecurityCall& call);

}  // namespace ringkv
