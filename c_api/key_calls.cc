// The calls for one key: get, exists, watch, put, delete and modify.
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "c_api/errors.h"
#include "c_api/queue.h"
#include "c_api/results.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "c_api/waiting_call.h"
#include "ringkv/c.h"
#include "ringkv/store.h"

using ringkv::c_api::borrow;
using ringkv::c_api::borrow_for_write;
using ringkv::c_api::bytes_from;
using ringkv::c_api::clear_output;
using ringkv::c_api::guarded;
using ringkv::c_api::or_defaults;
using ringkv::c_api::required;
using ringkv::c_api::set;
using ringkv::c_api::value_of;

struct ringkv_modification_t : ringkv::c_api::Settings<std::optional<ringkv::Modification>> {
  void* argument = nullptr;
  ringkv_entry_t current;
};

namespace {

template <class Write>
ringkv_code_t write_with_receipt(ringkv_receipt_t** receipt, ringkv_error_t** error, const Write& write) {
  clear_output(receipt);
  const auto body = [&] {
    ringkv::PutReceipt written = value_of(write());
    if (receipt != nullptr) *receipt = new ringkv_receipt_t{std::move(written)};
  };
  return guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}

template <class Write>
ringkv_code_t start_with_receipt(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                 const ringkv_request_options_t* options, ringkv_error_t** error,
                                 const Write& write) {
  const auto body = [&] {
    const ringkv::PutOptions& put = or_defaults(options).put;
    required(queue, "queue")
        .start<ringkv::PutReceipt>(
            tag, required(store, "store").closable,
            [&](const auto& done) { write(*borrow_for_write(store, put.operation_id), put, done); },
            [](ringkv::PutReceipt written) { return new ringkv_receipt_t{std::move(written)}; },
            RINGKV_UNKNOWN_OUTCOME);
  };
  return guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}

ringkv_entry_t* new_entry_if_changed(std::string_view key, ringkv::WatchResult result) {
  if (!result.changed) return nullptr;
  return new ringkv_entry_t{
      .key = std::string(key), .read = std::move(result.state), .cursor = std::move(result.after)};
}

// Calls the function of a ringkv_modify. Throws if the function makes no decision.
ringkv::Modification decision_of(ringkv_modify_function_t function, void* argument, ringkv_entry_t current) {
  ringkv_modification_t modification;
  modification.argument = argument;
  modification.current = std::move(current);
  ringkv::c_api::call_before_write([&] { function(&modification); });
  const std::optional<ringkv::Modification>& decision = modification.checked();
  if (!decision) ringkv::c_api::refuse(RINGKV_CANCELLED, "the function of modify made no decision");
  return *decision;
}

}  // namespace

ringkv_code_t ringkv_get(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                         size_t key_size, ringkv_entry_t** entry, ringkv_error_t** error) {
  clear_output(entry);
  return guarded(error, [&] {
    ringkv_entry_t*& output = required(entry, "entry");
    const std::string_view wanted = bytes_from(key, key_size, "key");
    ringkv::GetResult read = value_of(borrow(store)->get(wanted, or_defaults(options).for_get()));
    output = new ringkv_entry_t{.key = std::string(wanted), .read = std::move(read)};
  });
}

ringkv_code_t ringkv_exists(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                            size_t key_size, int* exists, ringkv_error_t** error) {
  clear_output(exists);
  return guarded(error, [&] {
    int& output = required(exists, "exists");
    output =
        value_of(borrow(store)->exists(bytes_from(key, key_size, "key"), or_defaults(options).for_get()));
  });
}

ringkv_code_t ringkv_watch(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                           size_t key_size, const char* after, ringkv_entry_t** entry,
                           ringkv_error_t** error) {
  clear_output(entry);
  return guarded(error, [&] {
    ringkv_entry_t*& output = required(entry, "entry");
    const std::string_view wanted = bytes_from(key, key_size, "key");
    const ringkv::WatchOptions watch = or_defaults(options).for_watch(after == nullptr ? "" : after);
    auto result = ringkv::c_api::run_waiting_call<ringkv::WatchResult>(
        *required(store, "store").closable, *ringkv::c_api::cancellation_of(options),
        [&](ringkv::Store& borrowed, auto done) { return borrowed.watch(wanted, watch, std::move(done)); });
    output = new_entry_if_changed(wanted, std::move(result));
  });
}

ringkv_code_t ringkv_put(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                         size_t key_size, const char* value, size_t value_size, ringkv_receipt_t** receipt,
                         ringkv_error_t** error) {
  return write_with_receipt(receipt, error, [&] {
    const ringkv::PutOptions& put = or_defaults(options).put;
    return borrow_for_write(store, put.operation_id)
        ->put(bytes_from(key, key_size, "key"), bytes_from(value, value_size, "value"), put);
  });
}

ringkv_code_t ringkv_delete(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                            size_t key_size, ringkv_receipt_t** receipt, ringkv_error_t** error) {
  return write_with_receipt(receipt, error, [&] {
    const ringkv::PutOptions& put = or_defaults(options).put;
    return borrow_for_write(store, put.operation_id)->remove(bytes_from(key, key_size, "key"), put);
  });
}

ringkv_code_t ringkv_modify(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                            size_t key_size, ringkv_modify_function_t function, void* argument,
                            ringkv_receipt_t** receipt, ringkv_error_t** error) {
  return write_with_receipt(receipt, error, [&] {
    required(function, "function");
    const std::string_view wanted = bytes_from(key, key_size, "key");
    const auto decide = [&](const std::vector<std::string>& siblings) {
      // A runtime that has closed the store on its way out must not be called back.
      store->closable->require_open();
      ringkv::Modification decision =
          decision_of(function, argument, {.key = std::string(wanted), .read = {.values = siblings}});
      store->closable->require_open();
      return decision;
    };
    return borrow(store)->modify(wanted, decide, or_defaults(options).for_modify());
  });
}

void* ringkv_modification_argument(const ringkv_modification_t* modification) {
  return modification ? modification->argument : nullptr;
}

const ringkv_entry_t* ringkv_modification_current(const ringkv_modification_t* modification) {
  return modification ? &modification->current : nullptr;
}

ringkv_code_t ringkv_modification_put(ringkv_modification_t* modification, const char* value, size_t size) {
  return set(modification, __func__, [&](auto& to) { to = std::string(bytes_from(value, size, "value")); });
}

ringkv_code_t ringkv_modification_delete(ringkv_modification_t* modification) {
  return set(modification, __func__, [](auto& to) { to = ringkv::Modification::remove(); });
}

ringkv_code_t ringkv_modification_keep(ringkv_modification_t* modification) {
  return set(modification, __func__, [](auto& to) { to = ringkv::Modification::keep(); });
}

ringkv_code_t ringkv_start_get(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                               const ringkv_request_options_t* options, const char* key, size_t key_size,
                               ringkv_error_t** error) {
  return guarded(error, [&] {
    const std::string wanted(bytes_from(key, key_size, "key"));
    required(queue, "queue")
        .start<ringkv::GetResult>(
            tag, required(store, "store").closable,
            [&](const auto& done) { borrow(store)->get(wanted, or_defaults(options).for_get(), done); },
            [wanted](ringkv::GetResult read) { return new ringkv_entry_t{wanted, std::move(read)}; });
  });
}

ringkv_code_t ringkv_start_watch(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                 const ringkv_request_options_t* options, const char* key, size_t key_size,
                                 const char* after, ringkv_error_t** error) {
  return guarded(error, [&] {
    const std::string wanted(bytes_from(key, key_size, "key"));
    const ringkv::WatchOptions watch = or_defaults(options).for_watch(after == nullptr ? "" : after);
    required(queue, "queue")
        .start<ringkv::WatchResult>(
            tag, required(store, "store").closable,
            [&](const auto& done) { return borrow(store)->watch(wanted, watch, done); },
            [wanted](ringkv::WatchResult result) { return new_entry_if_changed(wanted, std::move(result)); });
  });
}

ringkv_code_t ringkv_start_put(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                               const ringkv_request_options_t* options, const char* key, size_t key_size,
                               const char* value, size_t value_size, ringkv_error_t** error) {
  const auto write = [&](ringkv::Store& borrowed, const ringkv::PutOptions& put, const auto& done) {
    borrowed.put(bytes_from(key, key_size, "key"), bytes_from(value, value_size, "value"), put, done);
  };
  return start_with_receipt(queue, tag, store, options, error, write);
}

ringkv_code_t ringkv_start_delete(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                  const ringkv_request_options_t* options, const char* key, size_t key_size,
                                  ringkv_error_t** error) {
  const auto write = [&](ringkv::Store& borrowed, const ringkv::PutOptions& put, const auto& done) {
    borrowed.remove(bytes_from(key, key_size, "key"), put, done);
  };
  return start_with_receipt(queue, tag, store, options, error, write);
}
