// Turns a node's reply to an update into its result.
#pragma once

#include <cstddef>

#include "base/requests/client_message.h"
#include "ringkv/store.h"

namespace ringkv {

// `operations` is how many the update had. The result has exactly as many results.
Result<UpdateResult> update_result_from(ClientReply reply, size_t operations);

}  // namespace ringkv
