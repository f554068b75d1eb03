// The rules for waiting requests that the client library and the node apply alike.
#pragma once

#include "base/requests/client_message.h"
#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

// True for a watch and for a waiting scan.
bool is_wait(const ClientRequest& request);
bool is_group_watch(const ClientRequest& request);

// Returns how long the request may wait, at most kWaitMax. It is zero for a watch without a cursor, and for
// every other kind of request.
Duration wait_of(const ClientRequest& request);

// Checks what can be checked without a ring.
Status check_wait(const ClientRequest& request);

Status wait_cancelled();

}  // namespace ringkv
