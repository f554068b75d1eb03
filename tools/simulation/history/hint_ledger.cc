#include "tools/simulation/history/hint_ledger.h"

#include <algorithm>

#include "base/check.h"
#include "base/text.h"
#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"
#include "tools/simulation/history/ordered_buckets.h"

namespace ringkv::simulation {

void HintLedger::wrote(const std::string& machine, const HintEntry& hint, Time now) {
  Result<RecordHead> head = decode_record_head(hint.record);
  CHECK(head.ok());
  written_[{machine, std::string(hint.storage_key)}].push_back(
      {hint.intended, std::move(head->context.vector), now});
}

// A receipt without a context says only that there was some hint.
bool HintLedger::has_kept(const Operation& operation, const Acknowledgement& ack,
                          const RingFacts& ring) const {
  const auto& put = std::get<ClientPut>(operation.request.body);
  const Token token = token_of(group_in_run(put.bucket, put.key));
  const auto written = written_.find({ack.node, storage_key(token, stored_name_in_run(put.bucket), put.key)});
  if (written == written_.end()) return false;
  const Result<CausalContext> left = decode_client_context(
      std::get<PutReceipt>(operation.reply.body).context.bytes(), key_tag_of(put.bucket, put.key));
  return std::any_of(written->second.begin(), written->second.end(), [&](const Written& hint) {
    VersionVector covered = hint.covered;
    covered.read_marks_by(ring.retired);
    return hint.at <= operation.completed_at && ring.names.at(hint.intended) == ack.hint_for &&
           (!left.ok() || covered.covers(left->vector));
  });
}

std::optional<Violation> HintLedger::check(const History& history, const RingFacts& ring) const {
  for (OperationIndex index = 0; index < history.operations().size(); ++index) {
    const Operation& operation = history.operations()[index];
    const auto* receipt = std::get_if<PutReceipt>(&operation.reply.body);
    if (receipt == nullptr) continue;
    for (const Acknowledgement& ack : receipt->acks) {
      if (ack.kind != Acknowledgement::Kind::kHint || has_kept(operation, ack, ring)) continue;
      return Violation{"I11", cat(name_of(index), " was acknowledged by ", ack.node, " for ", ack.hint_for,
                                  " with a hint that it hadn't written")};
    }
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
