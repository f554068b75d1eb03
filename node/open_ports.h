// Decides whether a node may open its ports in a cluster that doesn't require TLS and tokens.
//
// Such a port lets anybody read and change all data. The node may open it only if the user has set
// Options::insecure_network, or if it is on loopback and the user has not asked for TLS.
#pragma once

#include "ringkv/options.h"
#include "ringkv/status.h"

namespace ringkv {

// Whether the node may serve only in a cluster that requires TLS. The node checks that once it has its ring.
// This function fails if other machines could reach a node that has no key. It looks up the hosts of the
// addresses, so it may block.
Result<bool> must_require_tls(const Options& options);

}  // namespace ringkv
