// Creates a bucket, so that a program with an embedded peer needs no kvctl.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "base/text.h"
#include "node/c_api/errors.h"
#include "node/c_api/settings.h"
#include "node/c_api/store_handle.h"
#include "ringkv/admin.h"
#include "ringkv/c.h"

namespace ringkv::c_api {

struct BucketOptions {
  BucketInfo bucket;
  bool exist_ok = false;
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
};

}  // namespace ringkv::c_api

struct ringkv_bucket_options_t : ringkv::c_api::Settings<ringkv::c_api::BucketOptions> {};

using ringkv::c_api::bytes_from;
using ringkv::c_api::duration_from;
using ringkv::c_api::enum_from;
using ringkv::c_api::set;
using ringkv::c_api::text_from;

ringkv_bucket_options_t* ringkv_bucket_options_create() {
  return ringkv::c_api::create<ringkv_bucket_options_t>();
}

void ringkv_bucket_options_free(ringkv_bucket_options_t* options) { delete options; }

ringkv_code_t ringkv_bucket_options_set_separator(ringkv_bucket_options_t* options, const char* separator,
                                                  size_t size) {
  return set(options, __func__,
             [&](auto& to) { to.bucket.separator = bytes_from(separator, size, "separator"); });
}

ringkv_code_t ringkv_bucket_options_set_conflict(ringkv_bucket_options_t* options, const char* rule) {
  return set(options, __func__, [&](auto& to) { to.bucket.conflict = text_from(rule, "rule"); });
}

ringkv_code_t ringkv_bucket_options_set_r(ringkv_bucket_options_t* options, uint32_t answers) {
  return set(options, __func__, [&](auto& to) { to.bucket.r = answers; });
}

ringkv_code_t ringkv_bucket_options_set_w(ringkv_bucket_options_t* options, uint32_t acknowledgements) {
  return set(options, __func__, [&](auto& to) { to.bucket.w = acknowledgements; });
}

ringkv_code_t ringkv_bucket_options_set_ttl(ringkv_bucket_options_t* options, uint64_t ms) {
  return set(options, __func__,
             [&](auto& to) { to.bucket.ttl_ms = static_cast<uint64_t>(duration_from(ms).count()); });
}

ringkv_code_t ringkv_bucket_options_set_scope(ringkv_bucket_options_t* options, int scope) {
  return set(options, __func__, [&](auto& to) { to.bucket.scope = enum_from(scope, ringkv::Scope::kLocal); });
}

ringkv_code_t ringkv_bucket_options_set_exist_ok(ringkv_bucket_options_t* options, int exist_ok) {
  return set(options, __func__, [&](auto& to) { to.exist_ok = exist_ok != 0; });
}

ringkv_code_t ringkv_bucket_options_set_timeout(ringkv_bucket_options_t* options, uint64_t ms) {
  return set(options, __func__, [&](auto& to) { to.timeout = duration_from(ms); });
}

ringkv_code_t ringkv_create_bucket(ringkv_store_t* store, const char* name,
                                   const ringkv_bucket_options_t* options, ringkv_error_t** error) {
  const auto create = [&] {
    ringkv::c_api::BucketOptions wanted = ringkv::c_api::or_defaults(options);
    wanted.bucket.name = text_from(name, "name");
    const std::shared_ptr<ringkv::Store> borrowed = ringkv::c_api::borrow(store);
    ringkv::Admin admin(*borrowed, wanted.timeout);
    ringkv::c_api::require_ok(wanted.exist_ok ? admin.create_bucket_if_missing(wanted.bucket)
                                              : admin.create_bucket(wanted.bucket));
  };
  return ringkv::c_api::guarded(error, create, RINGKV_UNKNOWN_OUTCOME);
}
