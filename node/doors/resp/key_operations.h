// The two halves of a command whose action is RespOnKeys. KeyBatch sends the operations to the node between
// them, and a script applies them to its key.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "node/doors/resp/resp_command.h"
#include "ringkv/status.h"
#include "ringkv/update.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

struct RespKeyOperation {
  std::string_view key;  // among the arguments of the call
  Operation operation;
};

// Returns one operation for each key. It fails if the command has a mistake at any of its keys.
Result<std::vector<RespKeyOperation>> resp_operations_of(RespCall& call, int64_t now_ms);

// The answer's results may have faults. The first one then becomes the reply.
void resp_write_answer(const RespCommand& command, const RespAnswer& answer, RespWriter& out);

// Returns the operations that make a key hold exactly this value.
std::vector<Operation> resp_operations_that_store(Value value);

}  // namespace ringkv
