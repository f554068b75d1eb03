// The reports that show an operator the copies of one key. These are pure functions.
#pragma once

#include <cstdint>

#include "base/requests/client_message.h"
#include "replication/coordinator/reads/get_request.h"

namespace ringkv {

ClientReply local_get_reply(const Record& record, Context context, uint64_t now_ms);
ClientReply explain_reply(const GetRequest& get, const RingView& view, uint64_t now_ms);

}  // namespace ringkv
