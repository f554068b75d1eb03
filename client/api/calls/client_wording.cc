#include "client/api/calls/client_wording.h"

#include "base/requests/admin_requests.h"
#include "base/requests/request_kinds.h"
#include "base/requests/security_requests.h"
#include "base/text.h"
#include "util/request_retry.h"

namespace ringkv {
namespace {

struct KeyOf {
  const std::string* operator()(const ClientPut& body) const { return &body.key; }
  const std::string* operator()(const ClientGet& body) const { return &body.key; }
  const std::string* operator()(const ClientWatch& body) const { return &body.key; }
  const std::string* operator()(const ClientLocalGet& body) const { return &body.key; }
  const std::string* operator()(const ClientExplain& body) const { return &body.key; }
  template <class Other>
  const std::string* operator()(const Other&) const {
    return nullptr;
  }
};

bool is_of_plan(const ClientRequest& request) {
  return holds_body<ClientPlan>(request.body) || holds_body<ClientCommitPlan>(request.body) ||
         holds_body<ClientCancelPlan>(request.body);
}

bool forces_ring(const ClientRequest& request) {
  const auto* force = get_body_if<ClientForceRing>(&request.body);
  return force != nullptr && force->apply;
}

}  // namespace

const std::string* key_of(const ClientRequest& request) { return visit_body(KeyOf(), request.body); }

bool is_nameless_change(const ClientRequest& request) { return traits_of(request).effect == Effect::kChange; }

bool is_read(const ClientRequest& request) {
  const Effect effect = traits_of(request).effect;
  return effect == Effect::kRead || effect == Effect::kRepeatable;
}

std::string subject_of(const ClientRequest& request) {
  const std::string* key = key_of(request);
  if (key != nullptr) return cat("key ", display_key(*key), ": ");
  if (const auto* create = get_body_if<ClientCreateBucket>(&request.body))
    return cat("bucket '", escaped(create->bucket.name), "': ");
  if (const auto* change = get_body_if<ClientChangeBucket>(&request.body))
    return cat("bucket '", escaped(change->name), "': ");
  if (const auto* drop = get_body_if<ClientDropBucket>(&request.body))
    return cat("bucket '", escaped(drop->name), "': ");
  return "";
}

std::string text_of(Duration duration) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(duration).count();
  return ms % 1000 == 0 ? cat(ms / 1000, " s") : cat(ms, " ms");
}

bool says_nothing_was_written(const Status& status) {
  return status.code() == StatusCode::kUnavailable || status.code() == StatusCode::kOverloaded ||
         status.code() == StatusCode::kStaleEpoch;
}

bool is_last_word(const ClientReply& failure, Boot first_tried, bool repetition_may_come) {
  return failure.boot == first_tried && failure.status.code() != StatusCode::kForbidden &&
         (!repetition_may_come || failure.status.code() == StatusCode::kInvalidArgument);
}

Status unknown_put(const ClientRequest& request, std::string_view why) {
  const auto& put = std::get<ClientPut>(request.body);
  const std::string name = to_text(OperationName{put.operation, put.first_tried});
  if (why.find(name) != std::string_view::npos)
    return unknown_outcome(std::string(why)).with_operation_id(name);
  const std::string doubt =
      cat(subject_of(request), put.is_atomic()              ? "the atomic write may have been applied"
                               : put.traits().has_results() ? "the update may have been applied"
                                                            : "it may have been written");
  // A node's own message may already begin with these words.
  return unknown_outcome(cat(why.starts_with(doubt) ? "" : doubt + ": ", why,
                             "; repeat it with operation id ", name, " to apply it at most once"))
      .with_operation_id(name);
}

Status unknown_repetition(const ClientRequest& request, const Status& failure) {
  const bool is_lost =
      failure.reason() == StatusReason::kOutcomeLost || failure.reason() == StatusReason::kNoSuchBucket;
  if (!is_lost && !is_store_gone(failure)) return unknown_put(request, failure.message());
  const auto& put = std::get<ClientPut>(request.body);
  const std::string name = to_text(OperationName{put.operation, put.first_tried});
  const std::string doubt =
      failure.code() == StatusCode::kUnknownOutcome
          ? failure.message()
          : cat(subject_of(request), "it may have been written before, and ", failure.message());
  return unknown_outcome(cat(doubt, " (operation id ", name, ")"))
      .with_operation_id(name)
      .with_reason(is_lost ? StatusReason::kOutcomeLost : failure.reason());
}

ClientPut name_of_write(const ClientPut& put) {
  return {.key = put.key,
          .change = without_payload(put.change),
          .operation = put.operation,
          .first_tried = put.first_tried};
}

void keep_repetition_unknown(const ClientPut& repeated, ClientReply& reply) {
  if (!reply.status.ok() && !is_last_word(reply, repeated.first_tried, /*repetition_may_come=*/true))
    reply.status = unknown_repetition({repeated}, reply.status);
}

void name_operation(ClientReply& reply, const OperationId& operation, Boot first_tried) {
  const OperationName name{operation, first_tried ? first_tried : reply.boot};
  if (auto* receipt = std::get_if<PutReceipt>(&reply.body)) {
    receipt->operation_id = to_text(name);
  } else if (reply.status.code() == StatusCode::kUnknownOutcome && reply.status.operation_id().empty()) {
    reply.status = reply.status.with_operation_id(to_text(name));
  }
}

Status unknown_change(const ClientRequest& request, std::string_view why) {
  if (holds_body<ClientFault>(request.body))
    return unknown_outcome(cat("the fault may have been set: ", why, "; set it again"));
  if (holds_body<ClientSecurity>(request.body)) {
    return unknown_outcome(cat("the change may have been made: ", why,
                               "; check with `kvctl token list`, `join-token list` or `tls status`"));
  }
  if (forces_ring(request))
    return unknown_outcome(cat("the ring may have been forced: ", why, "; check with `kvctl ring`"));
  if (holds_body<ClientRenameSite>(request.body))
    return unknown_outcome(cat("the site may have been renamed: ", why, "; check with `kvctl site list`"));
  if (is_of_plan(request))
    return unknown_outcome(cat("the plan may have been changed: ", why, "; check with `kvctl plan show`"));
  return unknown_outcome(
      cat(subject_of(request), "it may have been changed: ", why, "; list the buckets to check"));
}

}  // namespace ringkv
