#include "client/api/keys/update_reply.h"

#include <string>
#include <utility>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "client/api/calls/reply_result.h"

namespace ringkv {

Result<UpdateResult> update_result_from(ClientReply reply, size_t operations) {
  const std::string encoded = std::move(reply.outcome);
  Result<PutReceipt> receipt = result_from<PutReceipt>(std::move(reply));
  if (!receipt.ok()) return receipt.status();
  Result<UpdateOutcome> outcome = decode_outcome(encoded);
  // Any other code would say that nothing was written.
  if (!outcome.ok()) {
    return unknown_outcome(cat("the update was acknowledged, but ", outcome.status().message()))
        .with_operation_id(receipt->operation_id);
  }
  if (outcome->results.size() != operations)
    return invalid_argument(cat("operation id ", receipt->operation_id, " belongs to another update"));
  return UpdateResult{std::move(outcome->results), outcome->written, *std::move(receipt)};
}

}  // namespace ringkv
