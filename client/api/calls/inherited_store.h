// What a Db or a Client answers in a child of fork(), where its threads don't exist.
#pragma once

#include <functional>

#include "base/requests/client_message.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

namespace ringkv {

// FORBIDDEN, and why.
Status inherited_store_error();

// Calls back with `why` on this thread. The outcome of a repeated write stays unknown.
void refuse_call(const Store& store, const ClientRequest& request, Status why,
                 std::function<void(ClientReply)> done);

}  // namespace ringkv
