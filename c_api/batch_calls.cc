// The calls for many keys at once.
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "c_api/errors.h"
#include "c_api/results.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "ringkv/bulk_remove.h"
#include "ringkv/c.h"
#include "ringkv/store.h"

using ringkv::c_api::borrow;
using ringkv::c_api::bytes_from;
using ringkv::c_api::clear_output;
using ringkv::c_api::guarded;
using ringkv::c_api::or_defaults;
using ringkv::c_api::refuse;
using ringkv::c_api::require_ok;
using ringkv::c_api::required;

namespace {

// `handle_of` makes the handle of a key that succeeded, from its index and its result.
template <class T, class HandleOf>
ringkv_results_t* new_results(std::vector<ringkv::Result<T>> answers, const HandleOf& handle_of) {
  auto results = std::make_unique<ringkv_results_t>();
  results->of_keys.reserve(answers.size());
  for (size_t i = 0; i < answers.size(); ++i) {
    if (answers[i].ok()) {
      results->of_keys.emplace_back(handle_of(i, *std::move(answers[i])));
    } else {
      results->of_keys.emplace_back(ringkv::c_api::error_from(answers[i].status()));
    }
  }
  return results.release();
}

std::vector<std::string> keys_from(size_t count, const char* const* keys, const size_t* key_sizes) {
  if (count > 0) {
    required(keys, "keys");
    required(key_sizes, "key_sizes");
  }
  std::vector<std::string> all;
  all.reserve(count);
  for (size_t i = 0; i < count; ++i) all.emplace_back(bytes_from(keys[i], key_sizes[i], "a key"));
  return all;
}

}  // namespace

ringkv_code_t ringkv_get_many(ringkv_store_t* store, const ringkv_request_options_t* options, size_t count,
                              const char* const* keys, const size_t* key_sizes, ringkv_results_t** results,
                              ringkv_error_t** error) {
  clear_output(results);
  return guarded(error, [&] {
    ringkv_results_t*& output = required(results, "results");
    std::vector<std::string> wanted = keys_from(count, keys, key_sizes);
    output = new_results(borrow(store)->get_many(wanted, or_defaults(options).for_get()),
                         [&](size_t i, ringkv::GetResult read) {
                           return ringkv_entry_t{.key = std::move(wanted[i]), .read = std::move(read)};
                         });
  });
}

ringkv_code_t ringkv_put_many(ringkv_store_t* store, const ringkv_request_options_t* options,
                              const ringkv_batch_t* batch, ringkv_results_t** results,
                              ringkv_error_t** error) {
  clear_output(results);
  const auto body = [&] {
    ringkv_results_t*& output = required(results, "results");
    output =
        new_results(borrow(store)->put_many(required(batch, "batch").checked(), or_defaults(options).put),
                    [](size_t, ringkv::PutReceipt written) { return ringkv_receipt_t{std::move(written)}; });
  };
  return guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}

ringkv_code_t ringkv_delete_many(ringkv_store_t* store, const ringkv_request_options_t* options, size_t count,
                                 const char* const* keys, const size_t* key_sizes, ringkv_error_t** error) {
  const auto body = [&] {
    const ringkv::PutOptions& put = or_defaults(options).put;
    if (put.context || put.if_revision)
      refuse(RINGKV_INVALID_ARGUMENT, "a context or a revision belongs to one key, so use ringkv_delete");
    const ringkv::RemoveOptions remove{.bucket = put.bucket,
                                       .w = put.w,
                                       .durability = put.durability,
                                       .primary = put.primary,
                                       .timeout = put.timeout,
                                       .scope = put.scope};
    require_ok(ringkv::remove_keys(*borrow(store), keys_from(count, keys, key_sizes), remove));
  };
  return guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}

ringkv_batch_t* ringkv_batch_create() { return ringkv::c_api::create<ringkv_batch_t>(); }

ringkv_code_t ringkv_batch_put(ringkv_batch_t* batch, const char* key, size_t key_size, const char* value,
                               size_t value_size, const char* context, size_t context_size) {
  return ringkv::c_api::set(batch, __func__, [&](std::vector<ringkv::PutEntry>& entries) {
    ringkv::PutEntry entry{.key = std::string(bytes_from(key, key_size, "key")),
                           .value = std::string(bytes_from(value, value_size, "value")),
                           .context = ringkv::c_api::context_from(context, context_size)};
    entries.push_back(std::move(entry));
  });
}

void ringkv_batch_free(ringkv_batch_t* batch) { delete batch; }
