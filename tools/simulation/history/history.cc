#include "tools/simulation/history/history.h"

#include "base/text.h"

namespace ringkv::simulation {

std::string name_of(OperationIndex index) { return cat("operation ", index); }

std::optional<OperationName> operation_named_in(const ClientReply& reply) {
  if (const auto* receipt = std::get_if<PutReceipt>(&reply.body))
    return operation_name_from(receipt->operation_id);
  return operation_name_from(reply.status.operation_id());
}

}  // namespace ringkv::simulation
