// The functions that create, change and free options. ringkv_options_set_log and _set_log_queue are in
// log.cc.
#include "node/c_api/settings.h"

using ringkv::c_api::bytes_from;
using ringkv::c_api::create;
using ringkv::c_api::duration_from;
using ringkv::c_api::enum_from;
using ringkv::c_api::refuse;
using ringkv::c_api::set;
using ringkv::c_api::text_from;

// ---- The options of a peer

ringkv_options_t* ringkv_options_create() { return create<ringkv_options_t>(); }
void ringkv_options_free(ringkv_options_t* options) { delete options; }

ringkv_code_t ringkv_options_set_bootstrap(ringkv_options_t* options, int bootstrap) {
  return set(options, __func__, [&](auto& to) { to.bootstrap = bootstrap != 0; });
}

ringkv_code_t ringkv_options_set_bootstrap_expect(ringkv_options_t* options, uint32_t nodes) {
  return set(options, __func__, [&](auto& to) { to.bootstrap_expect = nodes; });
}

ringkv_code_t ringkv_options_set_bootstrap_timeout(ringkv_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.bootstrap_timeout = duration_from(ms); });
}

ringkv_code_t ringkv_options_set_bootstrap_wait(ringkv_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.bootstrap_wait = duration_from(ms); });
}

ringkv_code_t ringkv_options_add_join(ringkv_options_t* options, const char* address) {
  return set(options, __func__, [&](auto& to) { to.join.emplace_back(text_from(address, "address")); });
}

ringkv_code_t ringkv_options_set_join_timeout(ringkv_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.join_timeout = duration_from(ms); });
}

ringkv_code_t ringkv_options_set_plan_only(ringkv_options_t* options, int plan_only) {
  return set(options, __func__, [&](auto& to) { to.plan_only = plan_only != 0; });
}

ringkv_code_t ringkv_options_set_replicas(ringkv_options_t* options, uint32_t replicas) {
  return set(options, __func__, [&](auto& to) { to.replicas = replicas; });
}

ringkv_code_t ringkv_options_set_partitions(ringkv_options_t* options, uint32_t partitions) {
  return set(options, __func__, [&](auto& to) { to.partitions = partitions; });
}

ringkv_code_t ringkv_options_set_placer(ringkv_options_t* options, int placer) {
  return set(options, __func__, [&](auto& to) { to.placer = enum_from(placer, ringkv::Placer::kHashed); });
}

ringkv_code_t ringkv_options_set_name(ringkv_options_t* options, const char* name) {
  return set(options, __func__, [&](auto& to) { to.name = text_from(name, "name"); });
}

ringkv_code_t ringkv_options_set_rack(ringkv_options_t* options, const char* rack) {
  return set(options, __func__, [&](auto& to) { to.rack = text_from(rack, "rack"); });
}

ringkv_code_t ringkv_options_set_site(ringkv_options_t* options, const char* site) {
  return set(options, __func__, [&](auto& to) { to.site = text_from(site, "site"); });
}

ringkv_code_t ringkv_options_set_host(ringkv_options_t* options, const char* host) {
  return set(options, __func__, [&](auto& to) { to.host = text_from(host, "host"); });
}

ringkv_code_t ringkv_options_set_weight(ringkv_options_t* options, double weight) {
  return set(options, __func__, [&](auto& to) { to.weight = weight; });
}

ringkv_code_t ringkv_options_set_inline_writes(ringkv_options_t* options, int inline_writes) {
  return set(options, __func__, [&](auto& to) { to.inline_writes = inline_writes != 0; });
}

ringkv_code_t ringkv_options_set_in_memory(ringkv_options_t* options, int in_memory) {
  return set(options, __func__, [&](auto& to) { to.in_memory = in_memory != 0; });
}

ringkv_code_t ringkv_options_set_shared(ringkv_options_t* options, int shared) {
  return set(options, __func__, [&](auto& to) { to.shared = shared != 0; });
}

ringkv_code_t ringkv_options_set_keep_labels(ringkv_options_t* options, int keep_labels) {
  return set(options, __func__, [&](auto& to) { to.keep_labels = keep_labels != 0; });
}

ringkv_code_t ringkv_options_set_peer_address(ringkv_options_t* options, const char* address) {
  return set(options, __func__, [&](auto& to) { to.peer_address = text_from(address, "address"); });
}

ringkv_code_t ringkv_options_set_client_address(ringkv_options_t* options, const char* address) {
  return set(options, __func__, [&](auto& to) { to.client_address = text_from(address, "address"); });
}

ringkv_code_t ringkv_options_set_advertised_peer_address(ringkv_options_t* options, const char* address) {
  return set(options, __func__,
             [&](auto& to) { to.advertised_peer_address = text_from(address, "address"); });
}

ringkv_code_t ringkv_options_set_advertised_client_address(ringkv_options_t* options, const char* address) {
  return set(options, __func__,
             [&](auto& to) { to.advertised_client_address = text_from(address, "address"); });
}

ringkv_code_t ringkv_options_set_http_address(ringkv_options_t* options, const char* address) {
  return set(options, __func__, [&](auto& to) { to.http_address = text_from(address, "address"); });
}

ringkv_code_t ringkv_options_add_http_host(ringkv_options_t* options, const char* host) {
  return set(options, __func__, [&](auto& to) { to.http_hosts.emplace_back(text_from(host, "host")); });
}

ringkv_code_t ringkv_options_set_resp_address(ringkv_options_t* options, const char* address) {
  return set(options, __func__, [&](auto& to) { to.resp_address = text_from(address, "address"); });
}

ringkv_code_t ringkv_options_set_advertised_resp_address(ringkv_options_t* options, const char* address) {
  return set(options, __func__,
             [&](auto& to) { to.advertised_resp_address = text_from(address, "address"); });
}

ringkv_code_t ringkv_options_set_resp_strict_select(ringkv_options_t* options, int strict) {
  return set(options, __func__, [&](auto& to) { to.resp_strict_select = strict != 0; });
}

ringkv_code_t ringkv_options_set_resp_cross_key(ringkv_options_t* options, int cross_key) {
  return set(options, __func__, [&](auto& to) { to.resp_cross_key = cross_key != 0; });
}

ringkv_code_t ringkv_options_set_durability(ringkv_options_t* options, int durability) {
  return set(options, __func__,
             [&](auto& to) { to.durability = enum_from(durability, ringkv::Durability::kBuffered); });
}

ringkv_code_t ringkv_options_set_memory_bytes(ringkv_options_t* options, uint64_t bytes) {
  return set(options, __func__, [&](auto& to) { to.memory_bytes = bytes; });
}

ringkv_code_t ringkv_options_set_disk_reserve_bytes(ringkv_options_t* options, uint64_t bytes) {
  return set(options, __func__, [&](auto& to) { to.disk_reserve_bytes = bytes; });
}

ringkv_code_t ringkv_options_set_hint_budget_bytes(ringkv_options_t* options, uint64_t bytes) {
  return set(options, __func__, [&](auto& to) { to.hint_budget_bytes = bytes; });
}

ringkv_code_t ringkv_options_set_wait_for_disk_space(ringkv_options_t* options, int wait) {
  return set(options, __func__, [&](auto& to) { to.wait_for_disk_space = wait != 0; });
}

ringkv_code_t ringkv_options_set_round_interval(ringkv_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.round_interval = duration_from(ms); });
}

ringkv_code_t ringkv_options_set_scrub_interval(ringkv_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.scrub_interval = duration_from(ms); });
}

ringkv_code_t ringkv_options_set_queue_delay(ringkv_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.overload.queue_delay = duration_from(ms); });
}

ringkv_code_t ringkv_options_set_http_idle_timeout(ringkv_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.http_idle_timeout = duration_from(ms); });
}

ringkv_code_t ringkv_options_set_slow_after(ringkv_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.overload.slow_after = duration_from(ms); });
}

ringkv_code_t ringkv_options_set_drop_grace(ringkv_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.drop_grace = duration_from(ms); });
}

ringkv_code_t ringkv_options_set_auto_remove_after(ringkv_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.auto_remove_after = duration_from(ms); });
}

ringkv_code_t ringkv_options_set_log_severity(ringkv_options_t* options, int severity) {
  return set(options, __func__,
             [&](auto& to) { to.log_severity = enum_from(severity, ringkv::LogSeverity::kError); });
}

// ---- The options of a client

ringkv_client_options_t* ringkv_client_options_create() { return create<ringkv_client_options_t>(); }
void ringkv_client_options_free(ringkv_client_options_t* options) { delete options; }

ringkv_code_t ringkv_client_options_add_node(ringkv_client_options_t* options, const char* address) {
  return set(options, __func__, [&](auto& to) { to.nodes.emplace_back(text_from(address, "address")); });
}

ringkv_code_t ringkv_client_options_set_connect_timeout(ringkv_client_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.connect_timeout = duration_from(ms); });
}

ringkv_code_t ringkv_client_options_set_requests_max(ringkv_client_options_t* options, uint32_t requests) {
  return set(options, __func__, [&](auto& to) { to.requests_max = requests; });
}

ringkv_code_t ringkv_client_options_set_connections(ringkv_client_options_t* options, uint32_t connections) {
  return set(options, __func__, [&](auto& to) { to.connections = connections; });
}

ringkv_code_t ringkv_client_options_set_route(ringkv_client_options_t* options, int route) {
  return set(options, __func__, [&](auto& to) { to.route = route != 0; });
}

ringkv_code_t ringkv_client_options_set_pipeline_depth(ringkv_client_options_t* options, uint32_t requests) {
  return set(options, __func__, [&](auto& to) { to.pipeline_depth = requests; });
}

ringkv_code_t ringkv_client_options_set_site(ringkv_client_options_t* options, const char* site) {
  return set(options, __func__, [&](auto& to) { to.site = text_from(site, "site"); });
}

// ---- The options of a request

ringkv_request_options_t* ringkv_request_options_create() { return create<ringkv_request_options_t>(); }
void ringkv_request_options_free(ringkv_request_options_t* options) { delete options; }

ringkv_code_t ringkv_request_options_set_bucket(ringkv_request_options_t* options, const char* bucket) {
  return set(options, __func__, [&](auto& to) { to.put.bucket = text_from(bucket, "bucket"); });
}

ringkv_code_t ringkv_request_options_set_timeout(ringkv_request_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.put.timeout = duration_from(ms); });
}

ringkv_code_t ringkv_request_options_set_scope(ringkv_request_options_t* options, int scope) {
  return set(options, __func__, [&](auto& to) { to.put.scope = enum_from(scope, ringkv::Scope::kLocal); });
}

ringkv_code_t ringkv_request_options_set_r(ringkv_request_options_t* options, uint32_t answers) {
  return set(options, __func__, [&](auto& to) { to.r = answers; });
}

ringkv_code_t ringkv_request_options_set_w(ringkv_request_options_t* options, uint32_t acknowledgements) {
  return set(options, __func__, [&](auto& to) { to.put.w = acknowledgements; });
}

ringkv_code_t ringkv_request_options_set_durability(ringkv_request_options_t* options, int durability) {
  return set(options, __func__,
             [&](auto& to) { to.put.durability = enum_from(durability, ringkv::Durability::kBuffered); });
}

ringkv_code_t ringkv_request_options_set_primary(ringkv_request_options_t* options, int primary) {
  return set(options, __func__, [&](auto& to) { to.put.primary = primary != 0; });
}

ringkv_code_t ringkv_request_options_set_ttl(ringkv_request_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.put.ttl = duration_from(ms); });
}

ringkv_code_t ringkv_request_options_set_context(ringkv_request_options_t* options, const char* context,
                                                 size_t size) {
  return set(options, __func__,
             [&](auto& to) { to.put.context = ringkv::c_api::context_from(context, size); });
}

ringkv_code_t ringkv_request_options_set_read_first(ringkv_request_options_t* options, int read_first) {
  return set(options, __func__, [&](auto& to) { to.put.read_first = read_first != 0; });
}

ringkv_code_t ringkv_request_options_set_operation_id(ringkv_request_options_t* options, const char* id) {
  return set(options, __func__, [&](auto& to) { to.put.operation_id = text_from(id, "id"); });
}

ringkv_code_t ringkv_request_options_set_if_revision(ringkv_request_options_t* options, uint64_t revision) {
  return set(options, __func__, [&](auto& to) { to.put.if_revision = revision; });
}

ringkv_code_t ringkv_request_options_set_attempts(ringkv_request_options_t* options, uint32_t attempts) {
  return set(options, __func__, [&](auto& to) { to.attempts = attempts; });
}

ringkv_code_t ringkv_request_options_set_keep_going(ringkv_request_options_t* options, int keep_going) {
  return set(options, __func__, [&](auto& to) { to.keep_going = keep_going != 0; });
}

ringkv_code_t ringkv_request_options_set_keys_only(ringkv_request_options_t* options, int keys_only) {
  return set(options, __func__, [&](auto& to) { to.keys_only = keys_only != 0; });
}

ringkv_code_t ringkv_request_options_set_page_size(ringkv_request_options_t* options, uint32_t entries) {
  return set(options, __func__, [&](auto& to) { to.page_size = entries; });
}

ringkv_code_t ringkv_request_options_set_range(ringkv_request_options_t* options, const char* from,
                                               size_t from_size, const char* until, size_t until_size) {
  return set(options, __func__, [&](auto& to) {
    to.from = bytes_from(from, from_size, "from");
    to.until = bytes_from(until, until_size, "until");
  });
}

ringkv_code_t ringkv_request_options_set_reverse(ringkv_request_options_t* options, int reverse) {
  return set(options, __func__, [&](auto& to) { to.reverse = reverse != 0; });
}

ringkv_code_t ringkv_request_options_set_index(ringkv_request_options_t* options, const char* name) {
  return set(options, __func__, [&](auto& to) {
    // An empty name would make the scan list the whole bucket.
    if (name != nullptr && *name == '\0') refuse(RINGKV_INVALID_ARGUMENT, "the index's name is empty");
    to.index = {.name = name == nullptr ? "" : name};
  });
}

ringkv_code_t ringkv_request_options_add_equal(ringkv_request_options_t* options, const char* value,
                                               size_t size) {
  return set(options, __func__, [&](auto& to) {
    if (to.index.name.empty()) refuse(RINGKV_INVALID_ARGUMENT, "set the index first");
    to.index.equal.emplace_back(bytes_from(value, size, "value"));
  });
}

ringkv_code_t ringkv_request_options_set_after(ringkv_request_options_t* options, const char* cursor) {
  return set(options, __func__, [&](auto& to) { to.after = cursor == nullptr ? "" : cursor; });
}

ringkv_code_t ringkv_request_options_set_wait(ringkv_request_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.wait = duration_from(ms); });
}

void ringkv_request_options_cancel(ringkv_request_options_t* options) {
  if (options != nullptr) options->cancellation->cancel();
}

// ---- The options of a wait

ringkv_wait_options_t* ringkv_wait_options_create() { return create<ringkv_wait_options_t>(); }
void ringkv_wait_options_free(ringkv_wait_options_t* options) { delete options; }

ringkv_code_t ringkv_wait_options_set_timeout(ringkv_wait_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.timeout = duration_from(ms); });
}

ringkv_code_t ringkv_wait_options_set_members(ringkv_wait_options_t* options, uint32_t members) {
  return set(options, __func__, [&](auto& to) { to.members = members; });
}

ringkv_code_t ringkv_wait_options_set_member(ringkv_wait_options_t* options, const char* name) {
  return set(options, __func__, [&](auto& to) { to.member = text_from(name, "name"); });
}

void ringkv_options_cancel(ringkv_options_t* options) {
  if (options != nullptr) options->cancelled = true;
}

void ringkv_wait_options_cancel(ringkv_wait_options_t* options) {
  if (options != nullptr) options->cancelled = true;
}
