// Sends each request about TLS and tokens to the function that serves it.
#pragma once

#include "node/security/security_call.h"

namespace ringkv {

// `is_from_member` is true if the request came over a link between nodes. A client's request is never
// forwarded, so that no client can have a node fetch the CA's key for it.
void serve_security(const SecurityCall& call, bool is_from_member);

}  // namespace ringkv
