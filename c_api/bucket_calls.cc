// Creates, changes and drops buckets, so that a program with an embedded peer needs no kvctl.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "c_api/errors.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "ringkv/admin.h"
#include "ringkv/c.h"

namespace ringkv::c_api {

struct BucketOptions {
  BucketInfo bucket;
  BucketChange change;  // the settings of `bucket` that the caller has set
  bool has_conflict = false;
  bool exist_ok = false;
  bool change_existing = false;
  bool force = false;
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
};

namespace {

template <class Call>
ringkv_code_t call_on_bucket(ringkv_store_t* store, const char* name, const Settings<BucketOptions>* options,
                             ringkv_error_t** error, const Call& call) {
  const auto body = [&] {
    BucketOptions wanted = or_defaults(options);
    wanted.bucket.name = text_from(name, "name");
    const std::shared_ptr<Store> borrowed = borrow(store);
    Admin admin(*borrowed, wanted.timeout);
    require_ok(call(admin, wanted));
  };
  return guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}

bool has_bucket_settings(const BucketInfo& bucket, const BucketChange& change) {
  const auto fits = [](const auto& wanted, auto present) { return !wanted || wanted == present; };
  return fits(change.r, bucket.r) && fits(change.w, bucket.w) && fits(change.ttl_ms, bucket.ttl_ms) &&
         fits(change.scope, bucket.scope) && fits(change.max_bytes, bucket.max_bytes);
}

// Programs call this at each start, so it changes the ring only if a setting differs.
Status create_or_change_bucket(Admin& admin, const BucketOptions& wanted) {
  require_ok(admin.create_bucket_with(wanted.bucket, {.if_missing = true, .force = wanted.force}));
  const Result<std::vector<BucketInfo>> buckets = admin.buckets();
  if (buckets.status().code() == StatusCode::kForbidden)
    return admin.change_bucket(wanted.bucket.name, wanted.change);
  if (!buckets.ok())
    return unknown_outcome("the bucket exists, but its settings could not be read: " +
                           buckets.status().message());
  for (const BucketInfo& bucket : *buckets) {
    if (bucket.name == wanted.bucket.name && has_bucket_settings(bucket, wanted.change)) return {};
  }
  return admin.change_bucket(wanted.bucket.name, wanted.change);
}

}  // namespace
}  // namespace ringkv::c_api

struct ringkv_bucket_options_t : ringkv::c_api::Settings<ringkv::c_api::BucketOptions> {};

using ringkv::c_api::bytes_from;
using ringkv::c_api::call_on_bucket;
using ringkv::c_api::duration_from;
using ringkv::c_api::enum_from;
using ringkv::c_api::required;
using ringkv::c_api::set;
using ringkv::c_api::text_from;

ringkv_bucket_options_t* ringkv_bucket_options_create() {
  return ringkv::c_api::create_options<ringkv_bucket_options_t>();
}

void ringkv_bucket_options_free(ringkv_bucket_options_t* options) { ringkv::c_api::free_options(options); }

ringkv_code_t ringkv_bucket_options_set_separator(ringkv_bucket_options_t* options, const char* separator,
                                                  size_t size) {
  return set(options, __func__,
             [&](auto& to) { to.bucket.separator = bytes_from(separator, size, "separator"); });
}

ringkv_code_t ringkv_bucket_options_set_conflict(ringkv_bucket_options_t* options, const char* rule) {
  return set(options, __func__, [&](auto& to) {
    to.bucket.conflict = text_from(rule, "rule");
    to.has_conflict = true;
  });
}

ringkv_code_t ringkv_bucket_options_set_r(ringkv_bucket_options_t* options, uint32_t answers) {
  return set(options, __func__, [&](auto& to) { to.change.r = to.bucket.r = answers; });
}

ringkv_code_t ringkv_bucket_options_set_w(ringkv_bucket_options_t* options, uint32_t acknowledgements) {
  return set(options, __func__, [&](auto& to) { to.change.w = to.bucket.w = acknowledgements; });
}

ringkv_code_t ringkv_bucket_options_set_ttl(ringkv_bucket_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) {
    to.change.ttl_ms = to.bucket.ttl_ms = static_cast<uint64_t>(duration_from(ms).count());
  });
}

ringkv_code_t ringkv_bucket_options_set_scope(ringkv_bucket_options_t* options, int scope) {
  return set(options, __func__,
             [&](auto& to) { to.change.scope = to.bucket.scope = enum_from(scope, ringkv::Scope::kLocal); });
}

ringkv_code_t ringkv_bucket_options_set_exist_ok(ringkv_bucket_options_t* options, int exist_ok) {
  return set(options, __func__, [&](auto& to) { to.exist_ok = exist_ok != 0; });
}

ringkv_code_t ringkv_bucket_options_set_timeout(ringkv_bucket_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.timeout = duration_from(ms); });
}

ringkv_code_t ringkv_bucket_options_set_max_bytes(ringkv_bucket_options_t* options, uint64_t bytes) {
  return set(options, __func__, [&](auto& to) { to.change.max_bytes = to.bucket.max_bytes = bytes; });
}

ringkv_code_t ringkv_bucket_options_add_index(ringkv_bucket_options_t* options, const char* name,
                                              size_t field_count, const char* const* fields) {
  return set(options, __func__, [&](auto& to) {
    std::vector<std::string> texts(field_count);
    for (size_t i = 0; i < field_count; ++i)
      texts[i] = text_from((&required(fields, "fields"))[i], "a field");
    const std::string index(text_from(name, "name"));
    to.change.indexes[index] = to.bucket.indexes[index] = texts;
  });
}

ringkv_code_t ringkv_bucket_options_set_change_existing(ringkv_bucket_options_t* options, int change) {
  return set(options, __func__, [&](auto& to) { to.change_existing = change != 0; });
}

ringkv_code_t ringkv_bucket_options_set_force(ringkv_bucket_options_t* options, int force) {
  return set(options, __func__, [&](auto& to) { to.force = force != 0; });
}

ringkv_code_t ringkv_create_bucket(ringkv_store_t* store, const char* name,
                                   const ringkv_bucket_options_t* options, ringkv_error_t** error) {
  return call_on_bucket(store, name, options, error, [](ringkv::Admin& admin, const auto& wanted) {
    if (wanted.change_existing) return ringkv::c_api::create_or_change_bucket(admin, wanted);
    return admin.create_bucket_with(wanted.bucket, {.if_missing = wanted.exist_ok, .force = wanted.force});
  });
}

ringkv_code_t ringkv_change_bucket(ringkv_store_t* store, const char* name,
                                   const ringkv_bucket_options_t* options, ringkv_error_t** error) {
  return call_on_bucket(store, name, options, error, [](ringkv::Admin& admin, const auto& wanted) {
    if (wanted.has_conflict || !wanted.bucket.separator.empty())
      return ringkv::invalid_argument("a bucket's separator and conflict rule can't be changed");
    return admin.change_bucket(wanted.bucket.name, wanted.change);
  });
}

ringkv_code_t ringkv_drop_bucket(ringkv_store_t* store, const char* name,
                                 const ringkv_bucket_options_t* options, ringkv_error_t** error) {
  return call_on_bucket(store, name, options, error, [](ringkv::Admin& admin, const auto& wanted) {
    return admin.drop_bucket(wanted.bucket.name);
  });
}
