#include "tools/simulation/history/history.h"

#include "base/text.h"

namespace ringkv::simulation {

std::string name_of(OperationIndex index) { return cat("operation ", index); }

std::optional<OperationName> operation_named_in(const ClientReply& reply) {
  if (const auto* receipt = std::get_if<PutReceipt>(&reply.body))
    return operation_name_from(receipt->operation_id);
  return operation_name_from(reply.status.operation_id());
}

std::vector<std::string> owners_in(const PutReceipt& receipt) {
  std::vector<std::string> owners;
  for (const Acknowledgement& ack : receipt.acks) {
    if (ack.kind != Acknowledgement::Kind::kHint) owners.push_back(ack.node);
  }
  return owners;
}

}  // namespace ringkv::simulation
