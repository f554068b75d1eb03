// Turns a node's reply to an atomic write into its result.
#pragma once

#include <cstddef>

#include "base/requests/client_message.h"
#include "ringkv/atomic.h"

namespace ringkv {

// `entries` is how many the request had. The result has as many results, or none.
Result<AtomicResult> atomic_result_from(ClientReply reply, size_t entries);

}  // namespace ringkv
