#include "wire/client/wire_codec.h"

#include <algorithm>

#include "base/requests/admin_requests.h"
#include "base/requests/atomic_step.h"
#include "base/requests/security_requests.h"
#include "base/text.h"
#include "wire/append_message.h"
#include "wire/client/wire.pb.h"
#include "wire/client/wire_codec_parser.h"
#include "wire/client/wire_codec_plans.h"
#include "wire/client/wire_codec_reply.h"
#include "wire/client/wire_codec_reports.h"
#include "wire/status_reason.h"

namespace ringkv {
namespace {

// Longer than anybody waits, short enough that adding it to a time can't overflow.
constexpr uint64_t kTimeoutMaxUs = 24ULL * 3600 * 1'000'000;

// A request that grew beyond this is thrown away instead of kept for reuse.
constexpr size_t kKeptRequestBytesMax = size_t{256} << 10;

template <class Message>
Result<const Message*> parse(const Frame& frame, FrameType type, std::string_view what, BoundedParser& parser,
                             Message& reusable) {
  if (frame.type != type)
    return invalid_argument(
        cat("a frame of type ", static_cast<int>(frame.type), " where a ", what, " was expected"));
  return parser.parse(frame.message, what, reusable);
}

template <class Message>
void write_frame(const Message& message, FrameType type, uint64_t epoch, std::string& out) {
  FrameWriter frame(out, type, 0, epoch);
  append_message(message, out);
  frame.finish();
}

// ---- request bodies, one pair of functions each

bool names_site_or_host(const PlanStep& step) {
  const auto* replicas = std::get_if<PlanReplicas>(&step);
  return replicas != nullptr ? !replicas->site.empty() : std::holds_alternative<PlanHost>(step);
}

template <class Message>
void fill_scope(const AskedScope& asked, Message& message) {
  if (asked.scope) message.set_is_local(*asked.scope == Scope::kLocal);
  message.set_site(asked.site);
}

template <class Message>
std::optional<Scope> scope_from(const Message& message) {
  if (!message.has_is_local()) return std::nullopt;
  return message.is_local() ? Scope::kLocal : Scope::kGlobal;
}

// Each kind of write needs a case, so that none travels as a plain put by mistake.
template <class Request>
struct FieldOfWrite {
  Request& request;
  wire::ClientRequest& outermost;

  wire::Put* operator()(const PutValue&) const { return request.mutable_put(); }
  wire::Put* operator()(const Delete&) const { return request.mutable_put(); }
  wire::Put* operator()(const EncodedUpdate&) const { return request.mutable_update(); }
  wire::Put* operator()(const EncodedImport&) const { return request.mutable_import_put(); }
  wire::Put* operator()(const EncodedAtomic&) const { return outermost.mutable_atomic(); }
  wire::Put* operator()(const EncodedRun&) const { return outermost.mutable_run(); }
};

// A release without conditions would skip a new field of Put, and then write unconditionally.
wire::Put& message_for(const ClientPut& put, wire::ClientRequest& request) {
  if (put.step) {
    wire::AtomicStep& step = *request.mutable_atomic_step();
    step.set_step(encode_step(*put.step));
    if (put.if_revision) step.set_if_revision(*put.if_revision);
    return *std::visit(FieldOfWrite<wire::AtomicStep>{step, request}, put.change);
  }
  if (!put.if_revision) return *std::visit(FieldOfWrite<wire::ClientRequest>{request, request}, put.change);
  request.mutable_routing();
  wire::ConditionalWrite& conditional = *request.mutable_conditional_write();
  conditional.set_if_revision(*put.if_revision);
  return *std::visit(FieldOfWrite<wire::ConditionalWrite>{conditional, request}, put.change);
}

void fill(const ClientPut& put, wire::ClientRequest& request) {
  wire::Put& message = message_for(put, request);
  if (!put.bucket.empty()) message.set_bucket(put.bucket);
  message.set_key(put.key);
  message.set_tombstone(put.is_delete());
  if (put.context) message.set_context(*put.context);
  message.set_w(put.w);
  if (put.durability) message.set_durability(static_cast<uint32_t>(*put.durability));
  message.set_primary(put.primary);
  if (put.ttl_ms) message.set_ttl_ms(*put.ttl_ms);
  message.set_client(put.operation.client);
  message.set_sequence(put.operation.sequence);
  message.set_first_tried(put.first_tried.value);
  message.set_read_first(put.read_first);
  if (!put.seen.empty()) message.set_seen(put.seen);
  message.set_token(put.token);
  message.set_ignore_size_limit(put.ignore_size_limit);
  fill_scope(put.scope, message);
}

Result<ClientRequest::Body> body_from(const wire::Put& message, WriteChange&& change,
                                      std::optional<uint64_t> if_revision) {
  ClientPut put;
  put.bucket = message.bucket();
  put.key = message.key();
  put.change = std::move(change);
  if (message.has_context()) put.context = message.context();
  put.w = message.w();
  if (message.has_durability()) {
    if (message.durability() > static_cast<uint32_t>(Durability::kBuffered))
      return invalid_argument(cat("a put with unknown durability ", message.durability()));
    put.durability = static_cast<Durability>(message.durability());
  }
  put.primary = message.primary();
  if (message.has_ttl_ms()) put.ttl_ms = message.ttl_ms();
  put.operation = {message.client(), message.sequence()};
  put.first_tried.value = message.first_tried();
  put.read_first = message.read_first();
  put.seen = message.seen();
  put.token = message.token();
  put.ignore_size_limit = message.ignore_size_limit();
  put.if_revision = if_revision;
  put.scope = {scope_from(message), message.site()};
  return ClientRequest::Body(std::move(put));
}

template <class Request>
bool has_write(const Request& request) {
  return request.has_put() || request.has_update() || request.has_import_put();
}

template <class Request>
Result<ClientRequest::Body> write_from(const Request& request, std::string_view value,
                                       std::optional<uint64_t> if_revision) {
  if (request.has_put() && request.put().tombstone()) return body_from(request.put(), Delete(), if_revision);
  if (request.has_put()) return body_from(request.put(), PutValue{std::string(value)}, if_revision);
  if (request.has_update())
    return body_from(request.update(), EncodedUpdate{std::string(value)}, if_revision);
  if (request.has_import_put())
    return body_from(request.import_put(), EncodedImport{std::string(value)}, if_revision);
  return invalid_argument("a conditional write of a kind that this version doesn't know");
}

Result<ClientRequest::Body> step_from(const wire::AtomicStep& message, std::string_view value) {
  const std::optional<AtomicStep> step = decode_step(message.step());
  if (!step) return invalid_argument("a malformed step of an atomic write");
  Result<ClientRequest::Body> body = write_from(
      message, value, message.has_if_revision() ? std::optional(message.if_revision()) : std::nullopt);
  if (body.ok()) std::get<ClientPut>(*body).step = std::make_shared<const AtomicStep>(*step);
  return body;
}

void fill(const ClientGet& get, wire::ClientRequest& request) {
  wire::Get& message = *request.mutable_get();
  if (!get.bucket.empty()) message.set_bucket(get.bucket);
  message.set_key(get.key);
  message.set_r(get.r);
  message.set_without_values(!get.values);
  if (!get.seen.empty()) message.set_seen(get.seen);
  message.set_is_of_restore(get.is_of_restore);
  fill_scope(get.scope, message);
}

ClientGet body_from(const wire::Get& message) {
  return {.bucket = message.bucket(),
          .key = message.key(),
          .r = message.r(),
          .values = !message.without_values(),
          .seen = message.seen(),
          .scope = {scope_from(message), message.site()},
          .is_of_restore = message.is_of_restore()};
}

void fill_scan(const ClientScan& scan, wire::Scan& message) {
  message.set_bucket(scan.bucket);
  message.set_prefix(scan.prefix);
  message.set_after(scan.after);
  message.set_limit(scan.limit);
  message.set_values(scan.values);
  message.set_from(scan.from);
  message.set_until(scan.until);
  message.set_reverse(scan.reverse);
  message.set_index(scan.index.name);
  for (const std::string& value : scan.index.equal) message.add_equal(value);
  fill_scope(scan.scope, message);
  if (!scan.exported) return;
  wire::ExportRange& range = *message.mutable_exported();
  range.set_first_token(scan.exported->first_token);
  range.set_last_token(scan.exported->last_token);
  range.set_all_acknowledged(scan.exported->all_acknowledged);
  range.set_allow_ordered(scan.exported->allow_ordered);
  range.set_first_key(scan.exported->first_key);
  range.set_knows_consistent_buckets(scan.exported->knows_consistent_buckets);
  range.set_cut(scan.exported->cut);
  range.set_keeper(scan.exported->keeper);
  range.set_salvage(scan.exported->salvage);
  if (scan.selection() != nullptr) range.set_selection(encode_selection(*scan.selection()));
}

void fill(const ClientScan& scan, wire::ClientRequest& request) {
  if (scan.has_range_options() || scan.reads_index() || scan.selection() != nullptr)
    request.mutable_routing();
  if (scan.selection() != nullptr) return fill_scan(scan, *request.mutable_selected_export());
  if (scan.reads_index()) return fill_scan(scan, *request.mutable_index_scan());
  fill_scan(scan, scan.has_range_options() ? *request.mutable_range() : *request.mutable_scan());
}

ClientScan body_from(const wire::Scan& message) {
  ClientScan scan{message.bucket(), message.prefix(), message.after(), message.limit(), message.values()};
  if (message.has_exported()) {
    const wire::ExportRange& range = message.exported();
    scan.exported = ExportRange{range.first_token(),   range.last_token(), range.all_acknowledged(),
                                range.allow_ordered(), range.first_key(),  range.knows_consistent_buckets(),
                                range.cut(),           range.keeper(),     range.salvage()};
  }
  scan.from = message.from();
  scan.until = message.until();
  scan.reverse = message.reverse();
  scan.index = {message.index(), {message.equal().begin(), message.equal().end()}};
  scan.scope = {scope_from(message), message.site()};
  return scan;
}

Result<ClientRequest::Body> selected_export_from(const wire::Scan& message) {
  SharedSelection selection = decode_selection(message.exported().selection());
  if (!selection) return invalid_argument("an export with a malformed list of tokens");
  ClientScan scan = body_from(message);
  scan.exported->selection = std::move(selection);  // A message without a range has no selection either.
  return ClientRequest::Body(std::move(scan));
}

void fill(const ClientWatch& watch, wire::ClientRequest& request) {
  request.mutable_routing();
  wire::Watch& message = *request.mutable_watch();
  message.set_bucket(watch.bucket);
  message.set_key(watch.key);
  message.set_after(watch.after);
  message.set_wait_ms(watch.wait_ms);
  message.set_site(watch.site);
}

ClientWatch body_from(const wire::Watch& message) {
  return {message.bucket(), message.key(), message.after(), message.wait_ms(), message.site()};
}

void fill(const ClientWaitingScan& waiting, wire::ClientRequest& request) {
  request.mutable_routing();
  wire::WaitingScan& message =
      waiting.watches_group ? *request.mutable_watch_group() : *request.mutable_waiting_scan();
  fill_scan(waiting.scan, *message.mutable_scan());
  message.set_wait_ms(waiting.wait_ms);
}

ClientWaitingScan body_from(const wire::WaitingScan& message, bool watches_group) {
  return {body_from(message.scan()), message.wait_ms(), watches_group};
}

void fill(const ClientCancelWait& cancel, wire::ClientRequest& request) {
  request.mutable_routing();
  request.set_cancel_wait(cancel.number);
}

void fill(const ClientSurvey& survey, wire::ClientRequest& request) {
  request.mutable_hints()->set_node(survey.node);
  wire::AskSurvey& message = *request.mutable_survey();
  message.set_bucket(survey.bucket);
  message.set_all_buckets(survey.all_buckets);
  message.set_digests(survey.digests);
  message.set_finished_backup_ms(survey.finished_backup_ms);
  message.set_had_moment(survey.had_moment);
  message.set_missed_moment(survey.missed_moment);
  message.set_begins_backup(survey.begins_backup);
}

ClientSurvey body_from(const wire::AskSurvey& message, const std::string& node) {
  return {node,
          message.bucket(),
          message.all_buckets(),
          message.digests(),
          message.finished_backup_ms(),
          message.had_moment(),
          message.missed_moment(),
          message.begins_backup()};
}

void fill(const ClientCut& cut, wire::ClientRequest& request) {
  request.mutable_routing();
  request.mutable_cut()->set_action(static_cast<uint32_t>(cut.action));
  request.mutable_cut()->set_node(cut.node);
  request.mutable_cut()->set_id(cut.id);
}

Result<ClientRequest::Body> body_from(const wire::AskCut& message) {
  if (message.action() > static_cast<uint32_t>(ClientCut::Action::kDrop))
    return invalid_argument("a request about a cut that this version doesn't know");
  return ClientRequest::Body(
      ClientCut{static_cast<ClientCut::Action>(message.action()), message.node(), message.id()});
}

void fill(const ClientHotKeys& hot, wire::ClientRequest& request) {
  request.mutable_hints()->set_node(hot.node);
  wire::AskHotKeys& message = *request.mutable_hot_keys();
  message.set_all_buckets(hot.all_buckets);
  for (const std::string& bucket : hot.buckets) message.add_buckets(bucket);
}

ClientHotKeys body_from(const wire::AskHotKeys& message, const std::string& node) {
  return {node, message.all_buckets(), {message.buckets().begin(), message.buckets().end()}};
}

void fill(const ClientSlowRequests& slow, wire::ClientRequest& request) {
  request.mutable_hints()->set_node(slow.node);
  wire::AskSlowRequests& message = *request.mutable_slow_requests();
  if (slow.token) message.set_token(*slow.token);
  message.set_all_keys(slow.all_keys);
  for (const std::string& bucket : slow.readable_buckets) message.add_readable_buckets(bucket);
}

ClientSlowRequests body_from(const wire::AskSlowRequests& message, const std::string& node) {
  return {node,
          message.has_token() ? std::optional(message.token()) : std::nullopt,
          message.all_keys(),
          {message.readable_buckets().begin(), message.readable_buckets().end()}};
}

void fill(const ClientLocalGet& get, wire::ClientRequest& request) {
  wire::LocalGet& message = *request.mutable_local_get();
  message.set_node(get.node);
  message.set_bucket(get.bucket);
  message.set_key(get.key);
}

ClientLocalGet body_from(const wire::LocalGet& message) {
  return {message.node(), message.bucket(), message.key()};
}

void fill(const ClientExplain& explain, wire::ClientRequest& request) {
  request.mutable_explain()->set_bucket(explain.bucket);
  request.mutable_explain()->set_key(explain.key);
}

void fill(const ClientFault& fault, wire::ClientRequest& request) {
  request.mutable_fault()->set_kind(static_cast<uint32_t>(fault.kind));
  request.mutable_fault()->set_peer(fault.peer);
  request.mutable_fault()->set_delay_ms(fault.delay_ms);
  request.mutable_fault()->set_offset_ms(fault.offset_ms);
}

Result<ClientRequest::Body> body_from(const wire::Fault& message) {
  if (message.kind() > static_cast<uint32_t>(ClientFault::Kind::kDropOutgoing))
    return invalid_argument(cat("a fault of unknown kind ", message.kind()));
  return ClientRequest::Body(ClientFault{static_cast<ClientFault::Kind>(message.kind()), message.peer(),
                                         message.delay_ms(), message.offset_ms()});
}

void fill(const ClientHints& hints, wire::ClientRequest& request) {
  request.mutable_hints()->set_node(hints.node);
}
void fill(const ClientLag& lag, wire::ClientRequest& request) { request.mutable_lag()->set_node(lag.node); }
void fill(const ClientTransfers& transfers, wire::ClientRequest& request) {
  request.mutable_transfers()->set_node(transfers.node);
}
void fill(const ClientThrottle& throttle, wire::ClientRequest& request) {
  request.set_throttle(throttle.bytes_per_second);
}
void fill(const ClientPurge& purge, wire::ClientRequest& request) {
  request.mutable_purge()->set_node(purge.node);
}
void fill(const ClientCompact& compact, wire::ClientRequest& request) {
  request.mutable_purge()->set_node(compact.node);
  request.set_compact(true);
}
void fill(const ClientHistory& history, wire::ClientRequest& request) {
  request.mutable_hints()->set_node(history.node);
  request.set_history(true);
}
void fill(const ClientSecurity& security, wire::ClientRequest& request) {
  wire::Security& message = *request.mutable_security();
  message.set_action(static_cast<uint32_t>(security.action));
  message.set_name(security.name);
  for (const std::string& role : security.roles) message.add_roles(role);
  if (security.ttl_ms) message.set_ttl_ms(*security.ttl_ms);
  message.set_id(security.id);
  message.set_force(security.force);
  message.set_node(security.node);
}
void fill(const ClientDropBucket& drop, wire::ClientRequest& request) { request.set_drop_bucket(drop.name); }
void fill(const ClientScrub& scrub, wire::ClientRequest& request) {
  if (scrub.id == 0) return request.mutable_scrub()->set_node(scrub.node);
  request.mutable_hints()->set_node(scrub.node);
  request.mutable_follow_scrub()->set_id(scrub.id);
  request.mutable_follow_scrub()->set_continues(scrub.continues);
}
void fill(const ClientPauseTasks& tasks, wire::ClientRequest& request) {
  request.mutable_routing();
  request.set_pause_tasks(tasks.pause);
}
void fill(const ClientPartitionSizes& sizes, wire::ClientRequest& request) {
  request.mutable_partition_sizes()->set_node(sizes.node);
}
void fill(const ClientPlanShow&, wire::ClientRequest& request) { request.mutable_plan_show(); }
void fill(const ClientPlan& plan, wire::ClientRequest& request) {
  if (std::none_of(plan.steps.begin(), plan.steps.end(), names_site_or_host))
    return fill_plan(plan.steps, *request.mutable_plan());
  request.mutable_routing();
  fill_plan(plan.steps, *request.mutable_plan_with_sites());
}
void fill(const ClientRenameSite& rename, wire::ClientRequest& request) {
  request.mutable_routing();
  request.mutable_rename_site()->set_name(rename.name);
  request.mutable_rename_site()->set_new_name(rename.new_name);
}
void fill(const ClientCommitPlan& commit, wire::ClientRequest& request) {
  request.mutable_commit_plan()->set_epoch(commit.epoch);
  request.mutable_commit_plan()->set_commit_id(commit.commit_id);
}
void fill(const ClientCancelPlan& cancel, wire::ClientRequest& request) {
  request.mutable_cancel_plan()->set_epoch(cancel.epoch);
}

void fill(const ClientForceRing& force, wire::ClientRequest& request) {
  for (const std::string& name : force.lost) request.mutable_force_ring()->add_lost(name);
  request.mutable_force_ring()->set_apply(force.apply);
}

ClientForceRing body_from(const wire::ForceRing& message) {
  return {{message.lost().begin(), message.lost().end()}, message.apply()};
}

Result<ClientRequest::Body> body_from(const wire::Plan& message) {
  Result<std::vector<PlanStep>> steps = plan_from(message);
  if (!steps.ok()) return steps.status();
  return ClientRequest::Body(ClientPlan{*std::move(steps)});
}

void fill(const ClientRepair& repair, wire::ClientRequest& request) {
  request.mutable_repair()->set_node(repair.node);
  if (repair.partition) request.mutable_repair()->set_partition(*repair.partition);
  request.mutable_repair()->set_accept_loss(repair.accept_loss);
}

ClientRepair body_from(const wire::Repair& message) {
  ClientRepair repair{message.node(), {}, message.accept_loss()};
  if (message.has_partition()) repair.partition = message.partition();
  return repair;
}

void fill(const ClientStatus& status, wire::ClientRequest& request) {
  request.mutable_status()->set_check_health(status.check_health);
}
void fill(const ClientRouting& routing, wire::ClientRequest& request) {
  request.mutable_routing()->set_site(routing.site);
  request.mutable_routing()->set_site_name(routing.site_name);
}
void fill(const ClientBuckets&, wire::ClientRequest& request) { request.mutable_buckets(); }
void fill(const ClientRing& ring, wire::ClientRequest& request) {
  request.mutable_ring()->set_owners(ring.owners);
}
void fill(const ClientStatistics& statistics, wire::ClientRequest& request) {
  request.mutable_statistics()->set_node(statistics.node);
  request.mutable_statistics()->set_reset_latencies(statistics.reset_latencies);
}

void fill(const ClientCreateBucket& create, wire::ClientRequest& request) {
  const BucketInfo& bucket = create.bucket;
  if (bucket.separator.empty() && bucket.conflict != "consistent" && bucket.scope != Scope::kLocal &&
      bucket.max_bytes == 0 && bucket.indexes.empty())
    return request.set_create_bucket(encode_bucket(bucket));
  request.mutable_routing();
  if (!bucket.indexes.empty()) return request.set_create_indexed_bucket(encode_bucket(bucket));
  if (bucket.max_bytes != 0) return request.set_create_limited_bucket(encode_bucket(bucket));
  request.set_create_special_bucket(encode_bucket(bucket));
}

Result<ClientRequest::Body> create_bucket_from(std::string_view bytes) {
  Result<BucketInfo> bucket = decode_bucket(bytes);
  if (!bucket.ok()) return invalid_argument("a malformed bucket");
  return ClientRequest::Body(ClientCreateBucket{*std::move(bucket)});
}

void fill(const ClientChangeBucket& change, wire::ClientRequest& request) {
  const bool makes_local = change.change.scope == Scope::kLocal;
  const bool limits = change.change.max_bytes.value_or(0) != 0;
  const bool has_indexes = !change.change.indexes.empty();
  if (makes_local || limits || has_indexes) request.mutable_routing();
  wire::ChangeBucket& message = has_indexes   ? *request.mutable_index_bucket()
                                : limits      ? *request.mutable_limit_bucket()
                                : makes_local ? *request.mutable_make_bucket_local()
                                              : *request.mutable_change_bucket();
  if (change.change.scope) message.set_is_local(makes_local);
  message.set_name(change.name);
  if (change.change.r) message.set_r(*change.change.r);
  if (change.change.w) message.set_w(*change.change.w);
  if (change.change.ttl_ms) message.set_ttl_ms(*change.change.ttl_ms);
  if (change.change.max_bytes) message.set_max_bytes(*change.change.max_bytes);
  for (const auto& [name, fields] : change.change.indexes) {
    wire::Index& index = *message.add_indexes();
    index.set_name(name);
    for (const std::string& field : fields) index.add_fields(field);
  }
}

ClientChangeBucket body_from(const wire::ChangeBucket& message) {
  ClientChangeBucket change{message.name(), {}};
  if (message.has_r()) change.change.r = message.r();
  if (message.has_w()) change.change.w = message.w();
  if (message.has_ttl_ms()) change.change.ttl_ms = message.ttl_ms();
  if (message.has_max_bytes()) change.change.max_bytes = message.max_bytes();
  change.change.scope = scope_from(message);
  for (const wire::Index& index : message.indexes())
    change.change.indexes[index.name()].assign(index.fields().begin(), index.fields().end());
  return change;
}

Result<ClientRequest::Body> body_from(const wire::Security& message) {
  if (message.action() > static_cast<uint32_t>(kLastSecurityAction))
    return invalid_argument("a security request that this version doesn't know");
  ClientSecurity security{.action = static_cast<SecurityAction>(message.action()),
                          .name = message.name(),
                          .roles = {message.roles().begin(), message.roles().end()},
                          .id = message.id(),
                          .force = message.force(),
                          .node = message.node()};
  if (message.has_ttl_ms()) security.ttl_ms = message.ttl_ms();
  return ClientRequest::Body(std::move(security));
}

// The order of these tests is part of the protocol. A newer kind of request also sets `routing`, `hints` or
// `purge`, so that an older release answers that harmless request instead of closing the connection. Each
// newer kind must therefore be tested before the one that it comes with.
Result<ClientRequest::Body> body_from(const wire::ClientRequest& request, std::string_view value) {
  using Body = ClientRequest::Body;
  if (request.has_conditional_write())
    return write_from(request.conditional_write(), value, request.conditional_write().if_revision());
  if (has_write(request)) return write_from(request, value, std::nullopt);
  if (request.has_atomic())
    return body_from(request.atomic(), EncodedAtomic{std::string(value)}, std::nullopt);
  if (request.has_run()) return body_from(request.run(), EncodedRun{std::string(value)}, std::nullopt);
  if (request.has_atomic_step()) return step_from(request.atomic_step(), value);
  if (!value.empty()) return invalid_argument("a request with values that isn't a put");
  if (request.has_get()) return Body(body_from(request.get()));
  if (request.has_scan()) return Body(body_from(request.scan()));
  if (request.has_range()) return Body(body_from(request.range()));
  if (request.has_index_scan()) return Body(body_from(request.index_scan()));
  if (request.has_selected_export()) return selected_export_from(request.selected_export());
  if (request.has_watch()) return Body(body_from(request.watch()));
  if (request.has_waiting_scan()) return Body(body_from(request.waiting_scan(), /*watches_group=*/false));
  if (request.has_watch_group()) return Body(body_from(request.watch_group(), /*watches_group=*/true));
  if (request.has_cancel_wait()) return Body(ClientCancelWait{request.cancel_wait()});
  if (request.has_local_get()) return Body(body_from(request.local_get()));
  if (request.has_explain()) return Body(ClientExplain{request.explain().bucket(), request.explain().key()});
  if (request.has_status()) return Body(ClientStatus{request.status().check_health()});
  if (request.has_ring()) return Body(ClientRing{request.ring().owners()});
  if (request.has_statistics())
    return Body(ClientStatistics{request.statistics().node(), request.statistics().reset_latencies()});
  if (request.has_buckets()) return Body(ClientBuckets{});
  if (request.has_create_bucket()) return create_bucket_from(request.create_bucket());
  if (request.has_create_special_bucket()) return create_bucket_from(request.create_special_bucket());
  if (request.has_create_limited_bucket()) return create_bucket_from(request.create_limited_bucket());
  if (request.has_create_indexed_bucket()) return create_bucket_from(request.create_indexed_bucket());
  if (request.has_index_bucket()) return Body(body_from(request.index_bucket()));
  if (request.has_limit_bucket()) return Body(body_from(request.limit_bucket()));
  if (request.has_change_bucket()) return Body(body_from(request.change_bucket()));
  if (request.has_make_bucket_local()) return Body(body_from(request.make_bucket_local()));
  if (request.has_plan_with_sites()) return body_from(request.plan_with_sites());
  if (request.has_rename_site())
    return Body(ClientRenameSite{request.rename_site().name(), request.rename_site().new_name()});
  if (request.has_pause_tasks()) return Body(ClientPauseTasks{request.pause_tasks()});
  if (request.has_cut()) return body_from(request.cut());
  if (request.has_routing())
    return Body(ClientRouting{request.routing().site(), request.routing().site_name()});
  if (request.has_fault()) return body_from(request.fault());
  if (request.has_survey()) return Body(body_from(request.survey(), request.hints().node()));
  if (request.has_hot_keys()) return Body(body_from(request.hot_keys(), request.hints().node()));
  if (request.has_slow_requests()) return Body(body_from(request.slow_requests(), request.hints().node()));
  if (request.has_follow_scrub())
    return Body(
        ClientScrub{request.hints().node(), request.follow_scrub().id(), request.follow_scrub().continues()});
  if (request.history()) return Body(ClientHistory{request.hints().node()});
  if (request.has_hints()) return Body(ClientHints{request.hints().node()});
  if (request.has_lag()) return Body(ClientLag{request.lag().node()});
  if (request.has_transfers()) return Body(ClientTransfers{request.transfers().node()});
  if (request.has_throttle()) return Body(ClientThrottle{request.throttle()});
  if (request.has_repair()) return Body(body_from(request.repair()));
  if (request.has_drop_bucket()) return Body(ClientDropBucket{request.drop_bucket()});
  if (request.compact()) return Body(ClientCompact{request.purge().node()});
  if (request.has_purge()) return Body(ClientPurge{request.purge().node()});
  if (request.has_scrub()) return Body(ClientScrub{request.scrub().node()});
  if (request.has_partition_sizes()) return Body(ClientPartitionSizes{request.partition_sizes().node()});
  if (request.has_plan_show()) return Body(ClientPlanShow{});
  if (request.has_plan()) return body_from(request.plan());
  if (request.has_commit_plan())
    return Body(ClientCommitPlan{request.commit_plan().epoch(), request.commit_plan().commit_id()});
  if (request.has_cancel_plan()) return Body(ClientCancelPlan{request.cancel_plan().epoch()});
  if (request.has_security()) return body_from(request.security());
  if (request.has_force_ring()) return Body(body_from(request.force_ring()));
  return invalid_argument("a request that this version doesn't know");
}

}  // namespace

struct WireCodec::Messages {
  wire::Hello hello;
  wire::Welcome welcome;
  wire::Status refusal;
  wire::ClientRequest request;
  WireReplyCodec reply;
};

WireCodec::WireCodec() : messages_(std::make_unique<Messages>()) {}
WireCodec::~WireCodec() = default;

void WireCodec::encode(const Hello& hello, std::string& out) {
  messages_->hello.set_protocol(hello.protocol);
  messages_->hello.set_client(hello.client);
  messages_->hello.set_token(hello.token);
  write_frame(messages_->hello, FrameType::kHello, 0, out);
}

void WireCodec::encode(const Welcome& welcome, uint64_t epoch, std::string& out) {
  wire::Welcome& message = messages_->welcome;
  message.set_protocol(welcome.protocol);
  message.set_cluster(welcome.cluster.value);
  message.set_node(welcome.node.value);
  message.set_name(welcome.name);
  message.set_boot(welcome.boot.value);
  message.set_takes_conditions(welcome.takes_conditions);
  message.set_site(welcome.site);
  message.set_takes_atomic(welcome.takes_atomic);
  message.set_takes_runs(welcome.takes_runs);
  write_frame(message, FrameType::kWelcome, epoch, out);
}

void WireCodec::encode_refusal(const Status& why, std::string& out) {
  fill_code_and_reason(why, messages_->refusal);
  messages_->refusal.set_message(why.message());
  write_frame(messages_->refusal, FrameType::kRefused, 0, out);
}

Status WireCodec::encode(const ClientRequest& request, uint64_t request_number, uint64_t epoch,
                         std::string& out) {
  wire::ClientRequest& message = messages_->request;
  message.Clear();
  message.set_timeout_us(static_cast<uint64_t>(std::max<Duration::rep>(request.timeout.count(), 0)));
  visit_body([&message](const auto& body) { fill(body, message); }, request.body);

  const auto* put = std::get_if<ClientPut>(&request.body);
  const std::string_view value = put != nullptr ? payload_of(put->change) : std::string_view();
  const size_t message_bytes = message.ByteSizeLong();
  const size_t bytes = kFrameHeaderBytes + message_bytes + value.size();
  if (bytes > kFrameBytesMax)
    return too_large(cat("a request of ", bytes, " bytes; at most ", kFrameBytesMax, " are allowed"));

  FrameWriter frame(out, FrameType::kClientRequest, request_number, epoch);
  append_message(message, out);
  frame.begin_values();
  out.append(value);
  frame.finish();
  if (message_bytes > kKeptRequestBytesMax) message = wire::ClientRequest();
  return {};
}

void WireCodec::encode(const ClientReply& reply, uint64_t request_number, std::string& out) {
  messages_->reply.encode(reply, request_number, out);
}

Result<Hello> WireCodec::decode_hello(const Frame& frame) {
  if (frame.type == FrameType::kPeerHello || frame.type == FrameType::kJoinRequest)
    return invalid_argument(
        "a node connected to the client port; --join and --advertise-peer need the peer port");
  BoundedParser parser(kParsedRequestBytesMax);
  const auto parsed = parse(frame, FrameType::kHello, "greeting", parser, messages_->hello);
  if (!parsed.ok()) return parsed.status();
  const wire::Hello& message = **parsed;
  return Hello{message.protocol(), message.client(), message.token()};
}

Result<Welcome> WireCodec::decode_welcome(const Frame& frame) {
  if (frame.type == FrameType::kPeerRefused)
    return invalid_argument("this is a peer port; clients need the node's client port (default 7401)")
        .with_reason(StatusReason::kDialedPeerPort);
  BoundedParser parser(kParsedReplyBytesMax);
  if (frame.type == FrameType::kRefused) {
    const auto parsed = parse(frame, FrameType::kRefused, "refusal", parser, messages_->refusal);
    if (!parsed.ok()) return parsed.status();
    const wire::Status& refusal = **parsed;
    const bool known = refusal.code() > 0 && refusal.code() <= static_cast<uint32_t>(StatusCode::kOutOfSpace);
    return with_details_from(
        refusal,
        {known ? static_cast<StatusCode>(refusal.code()) : StatusCode::kForbidden, refusal.message()});
  }
  const auto parsed = parse(frame, FrameType::kWelcome, "welcome", parser, messages_->welcome);
  if (!parsed.ok()) return parsed.status();
  const wire::Welcome& message = **parsed;
  return Welcome{message.protocol(),
                 {message.cluster()},
                 {message.node()},
                 message.name(),
                 {message.boot()},
                 message.takes_conditions(),
                 message.has_site() ? message.site() : kFirstSite,
                 message.takes_atomic(),
                 message.takes_runs()};
}

Result<ClientRequest> WireCodec::decode_client_request(const Frame& frame) {
  BoundedParser parser(kParsedRequestBytesMax);
  const auto parsed = parse(frame, FrameType::kClientRequest, "request", parser, messages_->request);
  if (!parsed.ok()) return parsed.status();
  const wire::ClientRequest& message = **parsed;
  Result<ClientRequest::Body> body = body_from(message, frame.values);
  if (!body.ok()) return body.status();
  return ClientRequest{std::move(*body), Duration(std::min(message.timeout_us(), kTimeoutMaxUs))};
}

Result<ClientReply> WireCodec::decode_client_reply(const Frame& frame, std::string_view earlier_values) {
  return messages_->reply.decode(frame, earlier_values);
}

}  // namespace ringkv
