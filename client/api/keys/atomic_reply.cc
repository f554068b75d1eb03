#include "client/api/keys/atomic_reply.h"

#include <optional>
#include <string>
#include <utility>

#include "base/requests/atomic_codec.h"
#include "base/requests/revision_context.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "client/api/calls/reply_result.h"
#include "storage/typed/typed_view.h"

namespace ringkv {
namespace {

std::optional<EntryResult> entry_result_from(const EntryOutcome& entry, uint64_t epoch) {
  using Kind = AtomicEntry::Kind;
  EntryResult result{entry.kind, entry.revision, Context(encode_revision_context(entry.revision, entry.tag)),
                     entry.kind != Kind::kCheck};
  if (entry.kind != Kind::kGet && entry.kind != Kind::kUpdate) return result;
  Result<UpdateOutcome> outcome = decode_outcome(entry.outcome);
  if (!outcome.ok() || outcome->results.empty()) return std::nullopt;
  result.written = outcome->written;
  if (entry.kind == Kind::kUpdate) {
    result.results = std::move(outcome->results);
    return result;
  }
  result.state = {.context = result.context, .epoch = epoch, .revision = entry.revision};
  if (std::optional<Value>& value = outcome->results.front().value) show_in(result.state, *std::move(value));
  return result;
}

}  // namespace

Result<AtomicResult> atomic_result_from(ClientReply reply, size_t entries) {
  const Result<std::vector<EntryOutcome>> outcomes = decode_entry_outcomes(reply.outcome);
  const Result<PutReceipt> receipt = result_from<PutReceipt>(std::move(reply));
  if (!receipt.ok()) return receipt.status();
  // Any other code would say that nothing was written.
  const auto malformed = [&receipt] {
    return unknown_outcome("the atomic write was acknowledged, but its results are malformed")
        .with_operation_id(receipt->operation_id);
  };
  if (!outcomes.ok()) return malformed();
  if (!outcomes->empty() && outcomes->size() != entries)
    return invalid_argument(cat("operation id ", receipt->operation_id, " belongs to another write"));
  AtomicResult result{.operation_id = receipt->operation_id};
  for (const EntryOutcome& outcome : *outcomes) {
    std::optional<EntryResult> entry = entry_result_from(outcome, receipt->epoch);
    if (!entry) return malformed();
    result.results.push_back(*std::move(entry));
  }
  return result;
}

}  // namespace ringkv
