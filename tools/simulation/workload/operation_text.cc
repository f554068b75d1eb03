#include "tools/simulation/workload/operation_text.h"

#include "base/text.h"
#include "ringkv/admin_reports.h"
#include "tools/simulation/history/range_page.h"

namespace ringkv::simulation {
namespace {

std::string short_form(const std::string& value) { return value.substr(0, value.find_last_of('.')); }

std::string quorum_text(std::string_view name, uint32_t quorum) {
  return quorum == 0 ? std::string() : cat(name, quorum);
}

std::string text_of(const Acknowledgement& ack) {
  if (ack.kind == Acknowledgement::Kind::kHint) return cat(" hint for ", ack.hint_for);
  return ack.kind == Acknowledgement::Kind::kSynced ? " synced" : " buffered";
}

std::string range_text(const ClientScan& range) {
  std::string text = cat("range ", range.bucket, "/", range.prefix);
  if (!range.from.empty()) text += cat(" from ", escaped(range.from));
  if (!range.until.empty()) text += cat(" until ", range.until);
  if (range.reverse) text += ", in reverse";
  if (!range.values) text += ", keys only";
  return text + quorum_text(", limit ", range.limit);
}

}  // namespace

std::string text_of(const Operation& operation) {
  const ClientRequest::Body& body = operation.request.body;
  if (const auto* get = std::get_if<ClientGet>(&body)) {
    return cat(get->values ? "get " : "exists ", get->bucket, "/", get->key, quorum_text(", r ", get->r));
  }
  if (const auto* look = get_body_if<ClientLocalGet>(&body))
    return cat("local get ", look->bucket, "/", look->key, " at ", look->node);
  const std::string source = operation.cursor_source ? ", after " + name_of(*operation.cursor_source) : "";
  if (const auto* watch = std::get_if<ClientWatch>(&body))
    return cat("watch ", watch->bucket, "/", watch->key, " for ", watch->wait_ms, " ms", source);
  if (const auto* waiting = std::get_if<ClientWaitingScan>(&body))
    return cat(waiting->watches_group ? "mirror of " : "", range_text(waiting->scan), ", waiting for ",
               waiting->wait_ms, " ms", source);
  if (const ClientScan* range = range_of(operation.request)) return range_text(*range) + source;
  if (const auto* scan = std::get_if<ClientScan>(&body)) return cat("scan ", scan->bucket);
  if (holds_body<ClientStatus>(body)) return "status";
  if (holds_body<ClientChangeBucket>(body)) return "change the ring";
  const auto& put = std::get<ClientPut>(body);
  std::string text = put.is_delete() ? "delete " : "put ";
  text += cat(put.bucket, "/", put.key, " ", short_form(std::string(payload_of(put.change))));
  if (operation.is_in_run) return text + ", in a run";
  if (!put.context) text += put.read_first || put.is_delete() ? ", reading first" : ", blind";
  if (put.context) text += put.context->empty() ? ", replacing nothing" : ", with a context";
  if (operation.context_source) text += cat(" of operation ", *operation.context_source);
  if (operation.first_try) text += cat(", again as operation ", *operation.first_try);
  if (put.durability == Durability::kBuffered) text += ", buffered";
  if (put.primary) text += ", primary";
  if (put.ttl_ms) text += cat(", for ", *put.ttl_ms, " ms");
  text += quorum_text(", w ", put.w);
  return text;
}

std::string text_of(const ClientReply& reply) {
  std::string text = reply.status.to_string();
  if (const auto* result = std::get_if<GetResult>(&reply.body)) {
    for (const std::string& value : result->values) text += " " + short_form(value);
    if (result->unconfirmed) text += ", unconfirmed";
  } else if (const auto* watched = std::get_if<WatchResult>(&reply.body)) {
    for (const std::string& value : watched->state.values) text += " " + short_form(value);
    if (!watched->changed) text += ", unchanged";
  } else if (const auto* record = get_body_if<LocalRecord>(&reply.body)) {
    for (const VersionInfo& version : record->versions)
      text += cat(" ", version.tombstone ? "deleted" : short_form(version.value), " ", version.dot);
  } else if (const auto* receipt = std::get_if<PutReceipt>(&reply.body)) {
    for (const Acknowledgement& ack : receipt->acks) {
      text += cat(" ", ack.node, text_of(ack));
    }
    text += cat(", as ", receipt->operation_id, ", by ", hex(reply.boot.value));
  } else if (const auto* page = std::get_if<ScanPage>(&reply.body)) {
    for (const ScanEntry& entry : page->entries) {
      text += cat(" ", entry.key);
      for (const std::string& value : entry.values) text += cat(" ", short_form(value));
    }
  }
  return text;
}

}  // namespace ringkv::simulation
