// Tells whether only this machine can reach an address.
#pragma once

#include <string_view>

#include "ringkv/status.h"

namespace ringkv {

// `address` is HOST:PORT. A host name is looked up, which may block, and all its addresses must be loopback.
// The error is INVALID_ARGUMENT for a malformed address or an unknown name, and otherwise UNAVAILABLE.
Result<bool> is_loopback_address(std::string_view address);

}  // namespace ringkv
