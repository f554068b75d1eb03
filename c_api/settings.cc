// The functions that create, change and free options. Those of a peer are in peer_options.cc.
#include "c_api/settings.h"

using ringkv::c_api::bytes_from;
using ringkv::c_api::create_options;
using ringkv::c_api::duration_from;
using ringkv::c_api::enum_from;
using ringkv::c_api::free_options;
using ringkv::c_api::refuse;
using ringkv::c_api::set;
using ringkv::c_api::text_from;

// ---- The options of a client

ringkv_client_options_t* ringkv_client_options_create() { return create_options<ringkv_client_options_t>(); }
void ringkv_client_options_free(ringkv_client_options_t* options) { free_options(options); }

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

ringkv_request_options_t* ringkv_request_options_create() {
  return create_options<ringkv_request_options_t>();
}
void ringkv_request_options_free(ringkv_request_options_t* options) { free_options(options); }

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

ringkv_code_t ringkv_request_options_set_entries(ringkv_request_options_t* options, size_t count,
                                                 const char* const* names, const size_t* name_sizes) {
  return set(options, __func__, [&](auto& to) {
    if (count > 0 && (names == nullptr || name_sizes == nullptr))
      refuse(RINGKV_INVALID_ARGUMENT, "names and name_sizes must not be NULL");
    to.entries.clear();
    for (size_t i = 0; i < count; ++i) to.entries.emplace_back(bytes_from(names[i], name_sizes[i], "a name"));
  });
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

ringkv_code_t ringkv_request_options_set_default_expires_at_ms(ringkv_request_options_t* options,
                                                               uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.put.default_expires_at_ms = ms; });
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

ringkv_wait_options_t* ringkv_wait_options_create() { return create_options<ringkv_wait_options_t>(); }
void ringkv_wait_options_free(ringkv_wait_options_t* options) { free_options(options); }

ringkv_code_t ringkv_wait_options_set_timeout(ringkv_wait_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.timeout = duration_from(ms); });
}

ringkv_code_t ringkv_wait_options_set_members(ringkv_wait_options_t* options, uint32_t members) {
  return set(options, __func__, [&](auto& to) { to.members = members; });
}

ringkv_code_t ringkv_wait_options_set_member(ringkv_wait_options_t* options, const char* name) {
  return set(options, __func__, [&](auto& to) { to.member = text_from(name, "name"); });
}

void ringkv_wait_options_cancel(ringkv_wait_options_t* options) {
  if (options != nullptr) options->cancelled = true;
}
