#include "replication/coordinator/answers.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "base/bytes.h"
#include "base/plants.h"
#include "base/requests/partial_read.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "replication/coordinator/reads/inspection.h"
#include "replication/coordinator/scoped_operation.h"
#include "storage/record/record_codec.h"
#include "storage/scan.h"
#include "storage/typed/state_reads.h"
#include "storage/typed/typed_view.h"

namespace ringkv {
namespace {

Context context_of(const GetRequest& get) {
  return Context(encode_client_context(get.record(), get.mark(), get.question().place.tag));
}

std::optional<Token> group_token_of(const GetRequest::Question& question) {
  if (!bucket_separator(question.bucket)) return std::nullopt;
  return question.place.token;
}

// Of the put that an earlier try made, where the record still holds its version and enough owners hold the
// record.
ClientReply retried_put(const GetRequest& get, const RingView& view, bool confirmed) {
  const GetRequest::Question& question = get.question();
  const auto& retried = std::get<ForRetriedPut>(question.purpose);
  const OperationId operation = ScopedOperation(retried.operation, retried.api_token).stored();
  for (const Version& version : get.record().versions) {
    if (version.operation != operation) continue;
    if (!confirmed) {
      return get_failure(question, unavailable("its version is there, but too few owners could be reached"));
    }
    PutReceipt receipt;
    receipt.epoch = view.ring().epoch();
    ClientReply reply;
    reply.seen = context_of(get).bytes();
    if (get.record().versions.size() == 1) receipt.context = Context(reply.seen);
    reply.body = std::move(receipt);
    reply.outcome = retried.outcome;
    return reply;
  }
  const std::vector<NodeId> owners = view.owners_of(question.place.partition);
  if (!std::all_of(owners.begin(), owners.end(),
                   [&view](NodeId owner) { return view.is_reachable(owner); })) {
    return get_failure(question,
                       unavailable("its version isn't in the record, but not all owners could be reached"));
  }
  ClientReply reply;
  reply.status =
      unknown_outcome(
          cat("key ", display_key(question.key),
              ": the operation was first sent to an earlier run of a node and ",
              "its version isn't in the record: it was never written, or was replaced since; get the key to "
              "see"))
          .with_reason(StatusReason::kOutcomeLost);
  return reply;
}

Result<UpdateOutcome> results_of_reads(const GetRequest::Question& question, const Record& record,
                                       std::string_view excerpt, uint64_t now_ms) {
  if (!excerpt.empty()) {
    Result<UpdateOutcome> read = decode_outcome(excerpt);
    if (read.ok() && read->results.empty()) return corruption("an owner sent no results");
    return read;
  }
  const auto* client = question.as<ForClient>();
  if (client != nullptr && !client->reads.empty()) return read_joined(record, client->reads, now_ms);
  const Operation whole = Operation::read();
  return read_joined(record, {&whole, 1}, now_ms);
}

}  // namespace

std::string reads_of(const ClientGet& get) {
  if (get.joined) return get.reads;
  if (!get.values) {
    static const std::string kExistence = encode_update({size_read()}, false);
    return kExistence;
  }
  if (get.entries.empty()) return {};
  std::vector<ValueEntry> names;
  for (const std::string& name : get.entries) names.push_back({name});
  return encode_update(
      {partial_read({.what = PartialRead::Of::kNamedEntries, .with_values = true}, std::move(names))}, false);
}

ClientReply joined_reply(const GetRequest::Question& question, const Record& record, std::string_view excerpt,
                         GetResult result, uint64_t now_ms) {
  const auto failure = [&question](const Status& why) {
    return ClientReply{.status =
                           why.with_message(cat("key ", display_key(question.key), ": ", why.message()))};
  };
  Result<UpdateOutcome> read = results_of_reads(question, record, excerpt, now_ms);
  if (!read.ok()) return failure(read.status());
  std::optional<Value>& value = read->results.front().value;
  if (!question.shows(ForClient::Shows::kValues)) {
    ExistsAnswer answer{value.has_value()};
    if (question.is_consistent) answer.revision = result.revision;
    if (!question.shows(ForClient::Shows::kJoinedValue)) return {.body = std::move(answer)};
    if (question.is_consistent) read->now_ms = now_ms;
    for (const OperationResult& one : read->results) answer.read_bytes += result_bytes(one);
    answer.read = std::make_shared<const UpdateOutcome>(*std::move(read));
    return {.body = std::move(answer)};
  }
  const auto& client = std::get<ForClient>(question.purpose);
  if (value && value->type == ValueType::kString && !client.reads.empty())
    return failure(
        invalid_argument("it holds a string, which has no entries").with_reason(StatusReason::kWrongType));
  result.group_token = group_token_of(question);
  if (value) show_in(result, *std::move(value));
  result.last_expires_at_ms = result.expires_at_ms;
  return {.body = std::move(result), .seen = client.seen};
}

ClientReply client_reply(const GetRequest::Question& question, const Record& record, std::string_view excerpt,
                         GetResult result, uint64_t now_ms) {
  const auto* client = question.as<ForClient>();
  if (client == nullptr || client->shows == ForClient::Shows::kJoinedValue || !excerpt.empty() ||
      shows_joined_value(record, now_ms))
    return joined_reply(question, record, excerpt, std::move(result), now_ms);
  if (client->shows == ForClient::Shows::kExistence)
    return {.body = ExistsAnswer{record.has_live_value(now_ms)}};
  if (!client->reads.empty()) return joined_reply(question, record, excerpt, std::move(result), now_ms);
  result.values = live_values(record, now_ms);
  result.expires_at_ms = first_expiry_of(record, now_ms);
  result.last_expires_at_ms = last_expiry_of(record, now_ms);
  result.group_token = group_token_of(question);
  return {.body = std::move(result), .seen = client->seen};
}

PutReceipt receipt(const RingView& view, const std::vector<NodeId>& acknowledged_by, bool synced,
                   const std::vector<PutCopies::Hint>& hints) {
  PutReceipt receipt;
  receipt.epoch = view.ring().epoch();
  receipt.acks.reserve(acknowledged_by.size() + hints.size());
  for (const NodeId node : acknowledged_by) {
    receipt.acks.push_back(
        {.node = view.name_of(node),
         .kind = synced ? Acknowledgement::Kind::kSynced : Acknowledgement::Kind::kBuffered,
         .hint_for = {}});
  }
  for (const PutCopies::Hint& hint : hints) {
    receipt.acks.push_back({.node = view.name_of(hint.keeper),
                            .kind = Acknowledgement::Kind::kHint,
                            .hint_for = view.name_of(hint.intended)});
  }
  return receipt;
}

uint64_t first_expiry_of(const Record& record, uint64_t now_ms) {
  uint64_t first = 0;
  for (const Version& version : record.versions) {
    if (version.expires_at_ms == 0) continue;
    bool has_expired = !is_live(version, now_ms);
    if (planted(Plant::kReportPastExpiry)) has_expired = false;
    if (has_expired) continue;
    first = first == 0 ? version.expires_at_ms : std::min(first, version.expires_at_ms);
  }
  return first;
}

uint64_t last_expiry_of(const Record& record, uint64_t now_ms) {
  uint64_t last = 0;
  for (const Version& version : record.versions) {
    if (!is_live(version, now_ms)) continue;
    if (version.expires_at_ms == 0) return 0;
    last = std::max(last, version.expires_at_ms);
  }
  return last;
}

// The cursor is a hash of the key and the dots of its live versions. A proposal counts by its revision
// instead, because it gets a new dot whenever it is proposed again. Clients keep cursors, so this must give
// the same text in every release.
std::string watch_cursor(const Place& place, const Record& record, uint64_t now_ms) {
  std::string state;
  ByteWriter writer(state);
  for (const uint8_t byte : place.identity.bytes) writer.u8(byte);
  for (const Version& version : record.versions) {
    if (!is_live(version, now_ms)) continue;
    if (is_proposal(version)) {
      writer.u64(visible_revision(version));
      continue;
    }
    writer.u64(version.dot.actor.node.value);
    writer.u64(version.dot.actor.boot.value);
    writer.u64(version.dot.counter);
  }
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string cursor;
  for (const uint8_t byte : identity_of("", state).bytes) cursor += {kDigits[byte >> 4], kDigits[byte & 0xF]};
  return cursor;
}

namespace {

ClientReply reply_for_purpose(const GetRequest& get, const RingView& view, bool confirmed, uint64_t now_ms) {
  const GetRequest::Question& question = get.question();
  if (question.as<ForRetriedPut>() != nullptr) return retried_put(get, view, confirmed);
  if (question.as<ForLocalGet>() != nullptr) return local_get_reply(get.record(), context_of(get), now_ms);
  if (question.as<ForExplain>() != nullptr) return explain_reply(get, view, now_ms);
  return client_reply(question, get.record(), get.excerpt(),
                      {.context = context_of(get), .epoch = view.ring().epoch(), .unconfirmed = !confirmed},
                      now_ms);
}

}  // namespace

ClientReply get_reply(const GetRequest& get, const RingView& view, bool confirmed, uint64_t now_ms) {
  ClientReply reply = reply_for_purpose(get, view, confirmed, now_ms);
  auto* result = std::get_if<GetResult>(&reply.body);
  if (result != nullptr && get.question().is_for_watch())
    reply.body = WatchResult{.state = std::move(*result),
                             .after = watch_cursor(get.question().place, get.record(), now_ms)};
  return reply;
}

ClientReply get_failure(const GetRequest::Question& question, Status status) {
  ClientReply reply;
  reply.status = std::move(status);
  if (question.as<ForRetriedPut>() == nullptr) return reply;
  const auto& retried = std::get<ForRetriedPut>(question.purpose);
  const std::string name = to_text(OperationName{retried.operation, retried.first_tried});
  reply.status =
      unknown_outcome(cat("key ", display_key(question.key), ": the outcome of its first try isn't known (",
                          reply.status.message(), ")", kRepetitionAdvice, name))
          .with_operation_id(name);
  return reply;
}

}  // namespace ringkv
