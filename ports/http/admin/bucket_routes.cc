#include "ports/http/admin/bucket_routes.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "client/api/json/json_document.h"
#include "ports/http/admin/admin_body.h"
#include "ports/http/admin/admin_calls.h"
#include "ringkv/json.h"
#include "ringkv/units.h"

namespace ringkv {
namespace {

std::optional<Scope> scope_of_body(JsonFields& fields) {
  const std::optional<std::string> scope = fields.text("scope");
  if (!scope) return std::nullopt;
  if (*scope == "global") return Scope::kGlobal;
  if (*scope == "local") return Scope::kLocal;
  return fields.refuse("scope", cat("must be global or local, not ", display_key(*scope)));
}

std::optional<uint64_t> max_bytes_of_body(JsonFields& fields) {
  const std::optional<std::string> text = fields.text("max_size");
  if (!text) return std::nullopt;
  if (*text == "none") return 0;
  if (const Result<uint64_t> bytes = parse_size(*text); bytes.ok() && *bytes != 0) return *bytes;
  return fields.refuse(
      "max_size", cat("must be none or a size from 1 to 9000TB, such as 10GiB, not ", display_key(*text)));
}

// The node checks the names and the fields. A dropped index has no fields in the result.
Indexes indexes_of_body(JsonFields& fields, bool may_drop) {
  Indexes indexes;
  const nlohmann::json* given = fields.find("indexes");
  if (given == nullptr) return indexes;
  if (!given->is_object()) {
    fields.refuse("indexes", R"(must be an object, such as {"by-age": ["status", "created:number"]})");
    return indexes;
  }
  const auto is_text = [](const nlohmann::json& field) { return field.is_string(); };
  for (auto index = given->begin(); index != given->end(); ++index) {
    std::vector<std::string>& texts = indexes[index.key()];
    if (index->is_array() && !index->empty() && std::all_of(index->begin(), index->end(), is_text)) {
      index->get_to(texts);
    } else if (!may_drop || !index->is_null()) {
      fields.refuse("indexes", cat("must give index ", display_key(index.key()),
                                   R"( an array of 1 to 3 strings, such as ["status"])",
                                   may_drop ? ", or null to drop it" : ""));
    }
  }
  return indexes;
}

// The node checks r and w against the number of copies.
BucketChange bucket_settings_of(JsonFields& fields) {
  constexpr uint64_t kCountMax = std::numeric_limits<uint8_t>::max();
  BucketChange change;
  if (const auto r = fields.number("r", 0, kCountMax)) change.r = static_cast<uint32_t>(*r);
  if (const auto w = fields.number("w", 0, kCountMax)) change.w = static_cast<uint32_t>(*w);
  if (const auto ttl = fields.duration("ttl")) change.ttl_ms = ttl->count();
  change.scope = scope_of_body(fields);
  change.max_bytes = max_bytes_of_body(fields);
  return change;
}

std::string separator_of_body(JsonFields& fields) {
  const std::optional<std::string> separator = fields.bytes("separator");
  if (separator && separator->size() != 1)
    fields.refuse("separator",
                  cat("must be exactly one byte, such as / or :, not ", display_key(*separator)));
  return separator.value_or("");
}

void handle_list_buckets(const HttpCallPtr& call) {
  ask_node<std::vector<BucketInfo>>(
      call, {ClientBuckets{}, kRequestTimeoutDefault},
      [call](const std::vector<BucketInfo>& buckets) { call->respond({.body = to_json(buckets)}); });
}

void handle_create_bucket(const HttpCallPtr& call, JsonFields& fields) {
  fields.require("name");
  const BucketChange settings = bucket_settings_of(fields);
  BucketInfo bucket{.name = fields.text("name").value_or(""),
                    .r = settings.r.value_or(0),
                    .w = settings.w.value_or(0),
                    .ttl_ms = settings.ttl_ms.value_or(0),
                    .separator = separator_of_body(fields),
                    .scope = settings.scope.value_or(Scope::kGlobal),
                    .max_bytes = settings.max_bytes.value_or(0),
                    .indexes = indexes_of_body(fields, /*may_drop=*/false)};
  bucket.conflict = fields.text("conflict").value_or(bucket.conflict);
  if (bucket.conflict != "siblings" && bucket.conflict != "lww" && bucket.conflict != "consistent")
    fields.refuse("conflict", cat("must be siblings, lww or consistent, not ", display_key(bucket.conflict)));
  const bool force = fields.flag("force");
  if (call->failed(fields.status())) return;
  make_change(call, ClientCreateBucket{.bucket = bucket, .force = force},
              [call, bucket] { call->respond({.status = 201, .body = bucket_json(bucket)}); });
}

// The document has only the name if the caller may not list buckets, the node is stopping, or the bucket has
// been dropped meanwhile.
std::string changed_bucket_json(const std::string& name, const ClientReply& reply) {
  if (const auto* buckets = get_body_if<std::vector<BucketInfo>>(&reply.body)) {
    for (const BucketInfo& bucket : *buckets) {
      if (bucket.name == name) return bucket_json(bucket);
    }
  }
  return one_line({{"name", name}});
}

void handle_change_bucket(const HttpCallPtr& call, JsonFields& fields) {
  BucketChange change = bucket_settings_of(fields);
  change.indexes = indexes_of_body(fields, /*may_drop=*/true);
  if (fields.find("conflict") != nullptr)
    fields.refuse("conflict", "can't be changed once the bucket exists");
  if (fields.bytes("separator")) {
    fields.refuse("separator",
                  "can't be changed once the bucket exists: create a new bucket with it, and copy the keys "
                  "with kvctl dump and kvctl load");
  }
  if (call->failed(fields.status())) return;
  if (!change.r && !change.w && !change.ttl_ms && !change.scope && !change.max_bytes &&
      change.indexes.empty())
    return call->fail(
        invalid_argument("the body changes nothing: give r, w, ttl, scope, max_size or indexes"));
  make_change(call, ClientChangeBucket{call->tail, change}, [call] {
    if (!call->caller.principal.has(Role::kMonitor))
      return call->respond({.body = changed_bucket_json(call->tail, {})});
    call->submit({ClientBuckets{}, kRequestTimeoutDefault}, [call](const ClientReply& reply) {
      call->respond({.body = changed_bucket_json(call->tail, reply)});
    });
  });
}

void handle_drop_bucket(const HttpCallPtr& call) {
  make_change(call, ClientDropBucket{call->tail},
              [call] { call->respond({.body = one_line({{"name", call->tail}})}); });
}

// The node checks the role, because a declaration that changes nothing needs only one on its bucket.
HttpRoute for_any_token(HttpRoute route) {
  route.role = Role::kNone;
  route.takes_any_token = true;
  return route;
}

}  // namespace

void add_bucket_routes(HttpRoutes& routes) {
  routes.add({.method = "GET", .path = "/v1/buckets", .role = Role::kMonitor, .handle = handle_list_buckets});
  routes.add(for_any_token(admin_route("POST", "/v1/buckets",
                                       {"name", "conflict", "r", "w", "ttl", "scope", "max_size", "separator",
                                        "separator_b64", "indexes", "force"},
                                       handle_create_bucket)));
  routes.add(for_any_token(
      admin_route("PATCH", "/v1/buckets/{name}",
                  {"conflict", "r", "w", "ttl", "scope", "max_size", "separator", "separator_b64", "indexes"},
                  handle_change_bucket)));
  routes.add({.method = "DELETE",
              .path = "/v1/buckets/{name}",
              .role = Role::kAdmin,
              .parameters = {"timeout"},
              .handle = handle_drop_bucket});
}

}  // namespace ringkv
