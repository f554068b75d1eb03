#include "ports/audit_subject.h"

#include <array>
#include <string_view>
#include <type_traits>
#include <variant>

#include "base/requests/admin_requests.h"
#include "base/requests/atomic_codec.h"
#include "base/requests/request_kinds.h"
#include "base/requests/security_requests.h"
#include "base/requests/whole_key_codec.h"
#include "base/ring/plan_step.h"
#include "base/text.h"

namespace ringkv {
namespace {

void add_audit_item(std::string_view item, std::string& list) {
  if (!list.empty()) list += ", ";
  list += item;
}

void add_audited_indexes(const Indexes& indexes, std::string& detail) {
  for (const auto& [name, fields] : indexes)
    add_audit_item(cat(fields.empty() ? "drop index " : "index ", display_key(name)), detail);
}

AuditSubject subject_for(const ClientCreateBucket& create) {
  const BucketInfo& bucket = create.bucket;
  AuditSubject subject{
      .target = bucket.name,
      .detail = cat(
          "conflict ", bucket.conflict, ", r ", bucket.r, ", w ", bucket.w, ", ttl_ms ", bucket.ttl_ms,
          bucket.separator.empty() ? "" : ", separator " + display_key(bucket.separator),
          bucket.scope == Scope::kLocal ? ", scope local" : "",
          bucket.max_bytes == 0 ? "" : cat(", max_bytes ", bucket.max_bytes), create.force ? ", force" : "")};
  add_audited_indexes(bucket.indexes, subject.detail);
  return subject;
}

AuditSubject subject_for(const ClientChangeBucket& request) {
  AuditSubject subject{.target = request.name};
  if (request.change.r) add_audit_item(cat("r ", *request.change.r), subject.detail);
  if (request.change.w) add_audit_item(cat("w ", *request.change.w), subject.detail);
  if (request.change.ttl_ms) add_audit_item(cat("ttl_ms ", *request.change.ttl_ms), subject.detail);
  if (request.change.max_bytes) add_audit_item(cat("max_bytes ", *request.change.max_bytes), subject.detail);
  if (request.change.scope)
    add_audit_item(*request.change.scope == Scope::kLocal ? "scope local" : "scope global", subject.detail);
  add_audited_indexes(request.change.indexes, subject.detail);
  return subject;
}

AuditSubject subject_for(const ClientDropBucket& drop) { return {.target = drop.name}; }

AuditSubject subject_for(const ClientWaitingScan& waiting) { return {.target = waiting.scan.bucket}; }

AuditSubject subject_for(const ClientPlan& plan) {
  AuditSubject subject;
  for (const PlanStep& step : plan.steps) add_audit_item(to_text(step), subject.target);
  return subject;
}

AuditSubject subject_for(const ClientCommitPlan& commit) { return {.target = cat("epoch ", commit.epoch)}; }
AuditSubject subject_for(const ClientCancelPlan& cancel) { return {.target = cat("epoch ", cancel.epoch)}; }

AuditSubject subject_for(const ClientRenameSite& rename) {
  return {.target = rename.name, .detail = cat("new name ", rename.new_name)};
}

AuditSubject subject_for(const ClientThrottle& throttle) {
  return {.detail = cat("bytes_per_second ", throttle.bytes_per_second)};
}

AuditSubject subject_for(const ClientForceRing& force) {
  AuditSubject subject;
  for (const std::string& name : force.lost) add_audit_item(name, subject.target);
  return subject;
}

AuditSubject subject_for(const ClientRepair& repair) {
  AuditSubject subject{.target = repair.node};
  if (repair.partition) add_audit_item(cat("partition ", *repair.partition), subject.detail);
  if (repair.accept_loss) add_audit_item("accept-loss", subject.detail);
  return subject;
}

AuditSubject subject_for(const ClientStatistics& stats) {
  return {.target = stats.node, .detail = stats.reset_latencies ? "reset-latencies" : ""};
}

AuditSubject subject_for(const ClientFault& fault) {
  constexpr std::array kKinds = {"drop", "delay", "heal", "clock", "disk-full", "disk-free", "drop-outgoing"};
  AuditSubject subject{.target = fault.peer, .detail = kKinds.at(static_cast<size_t>(fault.kind))};
  if (fault.delay_ms != 0) add_audit_item(cat("delay_ms ", fault.delay_ms), subject.detail);
  if (fault.offset_ms != 0) add_audit_item(cat("offset_ms ", fault.offset_ms), subject.detail);
  return subject;
}

AuditSubject subject_for(const ClientSecurity& request) {
  AuditSubject subject{.target = request.id != 0 ? hex(request.id) : request.name};
  for (const std::string& role : request.roles) add_audit_item("role " + role, subject.detail);
  if (request.ttl_ms) add_audit_item(cat("ttl_ms ", *request.ttl_ms), subject.detail);
  if (request.force) add_audit_item("force", subject.detail);
  return subject;
}

template <class Request>
AuditSubject subject_for(const Request& request) {
  if constexpr (requires { request.bucket; }) {
    return {.target = request.bucket};
  } else if constexpr (requires { request.node; }) {
    return {.target = request.node};
  } else {
    return {};
  }
}

template <class Request>
const std::string* key_or_prefix_of(const Request& request) {
  if constexpr (requires { request.key; }) {
    return &request.key;
  } else if constexpr (std::is_same_v<Request, ClientScan>) {
    return &request.prefix;
  } else if constexpr (std::is_same_v<Request, ClientWaitingScan>) {
    return &request.scan.prefix;
  } else {
    return nullptr;
  }
}

std::string_view audit_action_of(const ClientRequest& request) {
  return begins_dump(request) ? "dump" : traits_of(request).name;
}

}  // namespace

bool begins_dump(const ClientRequest& request) {
  const auto* scan = std::get_if<ClientScan>(&request.body);
  if (scan == nullptr || !scan->values || !scan->after.empty()) return false;
  // One group, the rows of an index with given values, and an export of one token are like a get.
  if (scan->reads_index() ? !scan->index.equal.empty() : scan->has_range_options()) return false;
  // A backup finds its lists of tokens by a comparison, which is audited.
  if (scan->selection() != nullptr && scan->selection()->mode == ScanSelection::Mode::kTokens) return false;
  return !scan->exported || scan->exported->first_token != scan->exported->last_token;
}

AuditSubject audit_subject(const ClientRequest& request, bool with_keys) {
  AuditSubject subject = visit_body([](const auto& body) { return subject_for(body); }, request.body);
  subject.action = audit_action_of(request);
  if (const auto* scan = std::get_if<ClientScan>(&request.body);
      scan != nullptr && scan->selection() != nullptr && scan->selection()->all_buckets)
    subject.target = "*";
  if (const auto* put = std::get_if<ClientPut>(&request.body); put != nullptr && put->is_atomic()) {
    subject.target.clear();
    for (const EncodedEntry& entry : atomic_entries(*put))
      add_audit_item(with_keys ? cat(entry.bucket, "/", entry.key) : std::string(entry.bucket),
                     subject.target);
    return subject;
  }
  if (const auto* put = std::get_if<ClientPut>(&request.body); put != nullptr && put->is_run()) {
    subject.detail = cat("keys ", keys_in_run(payload_of(put->change)));
    return subject;
  }
  const std::string* key = visit_body([](const auto& body) { return key_or_prefix_of(body); }, request.body);
  if (with_keys && key != nullptr && !key->empty()) subject.target += "/" + *key;
  return subject;
}

std::vector<AuditSubject> audit_subjects_of_load(const ClientRequest& request) {
  const auto* put = std::get_if<ClientPut>(&request.body);
  if (put == nullptr || !put->is_run() || put->ignore_size_limit) return {};
  const Result<std::vector<WholeKey>> keys = decode_run(payload_of(put->change));
  if (!keys.ok()) return {};

  std::vector<AuditSubject> subjects;
  for (const WholeKey& whole : *keys) {
    ClientPut single{.bucket = put->bucket, .key = whole.key};
    if (whole.type != ValueType::kString) single.change = EncodedImport();
    subjects.push_back(audit_subject({std::move(single), request.timeout}, /*with_keys=*/true));
  }
  return subjects;
}

}  // namespace ringkv
