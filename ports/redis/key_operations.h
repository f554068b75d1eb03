// A command whose action is RespOnKeys runs in two steps: it produces operations, and then writes its reply
// from their results. Between the steps, KeyBatch sends the operations to the node, or a script applies them
// to its key.
#pragma once

#include <cstdint>
#include <vector>

#include "base/requests/key_reads.h"
#include "ports/redis/resp_command.h"
#include "ringkv/status.h"
#include "ringkv/update.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

// Returns one operation for each key. The keys point into the arguments of the call. It fails if the
// command's arguments are invalid for any of its keys.
Result<std::vector<KeyOperation>> resp_operations_of(RespCall& call, int64_t now_ms);

// Writes the command's reply. If any of the answer's results has a fault, the first fault becomes the reply.
void resp_write_answer(const RespCommand& command, const RespAnswer& answer, RespWriter& out);

// Returns the operations that make a key hold exactly this value.
std::vector<Operation> resp_operations_that_store(Value value);

}  // namespace ringkv
