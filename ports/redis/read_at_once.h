// Answers a command that only reads without a job, if the node can read its keys within the call. The
// command's row builds the operations and the reply, as it does for a KeyBatch.
#pragma once

#include <string>

#include "ports/redis/resp_command.h"
#include "ports/redis/resp_session.h"

namespace ringkv {

// The connection must be logged in, and have no unfinished command. Returns false if the command needs a job.
// The call is unchanged then, and `reply` is still empty.
bool resp_read_at_once(RespCall& call, RespSession& session, std::string& reply);

}  // namespace ringkv
