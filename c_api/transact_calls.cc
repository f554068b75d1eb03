// These calls run a C function inside Store::transact.
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "c_api/errors.h"
#include "c_api/results.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "ringkv/atomic.h"
#include "ringkv/c.h"

using ringkv::c_api::guarded;
using ringkv::c_api::refuse;
using ringkv::c_api::required;
using ringkv::c_api::set;

// The setting is the function's decision.
struct ringkv_transaction_t : ringkv::c_api::Settings<std::optional<ringkv::Status>> {
  ringkv::Transaction* calls = nullptr;
  void* argument = nullptr;
};

namespace {

// Store::transact hands this status back unchanged. Its code exists only in the C API.
ringkv::Status failure_of_function() {
  return {static_cast<ringkv::StatusCode>(RINGKV_CANCELLED), "the function of transact has failed"};
}

void add_change(ringkv::Transaction& transaction, const ringkv::AtomicEntry& change) {
  using Kind = ringkv::AtomicEntry::Kind;
  if (change.kind == Kind::kPut && change.operations.empty())
    return transaction.put(change.key, change.value, change.options);
  if (change.kind == Kind::kUpdate && change.value.empty())
    return transaction.update(change.key, change.operations, change.options);
  if (change.kind == Kind::kDelete && change.operations.empty() && change.value.empty())
    return transaction.remove(change.key, change.options);
  refuse(RINGKV_INVALID_ARGUMENT,
         ringkv::cat("key ", ringkv::display_key(change.key),
                     ": a change is a put of a value, a delete, or an update with operations"));
}

}  // namespace

ringkv_code_t ringkv_transact(ringkv_store_t* store, const ringkv_request_options_t* options,
                              ringkv_transact_function_t function, void* argument, ringkv_error_t** error) {
  // A refusal is no std::exception, so it ends Store::transact at once.
  const auto run = [&](ringkv::Transaction& calls) {
    // A runtime that has closed the store on its way out must not be called back.
    store->closable->require_open();
    ringkv_transaction_t transaction;
    transaction.calls = &calls;
    transaction.argument = argument;
    ringkv::c_api::call_before_write([&] { function(&transaction); });
    store->closable->require_open();
    const std::optional<ringkv::Status>& decision = transaction.checked();
    if (!decision) refuse(RINGKV_CANCELLED, "the function of transact made no decision");
    return *decision;
  };
  const auto body = [&] {
    required(function, "function");
    const ringkv::TransactOptions settings = ringkv::c_api::or_defaults(options).for_transact();
    ringkv::c_api::require_ok(ringkv::c_api::borrow(store)->transact(run, settings));
  };
  return guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}

void* ringkv_transaction_argument(const ringkv_transaction_t* transaction) {
  return transaction ? transaction->argument : nullptr;
}

ringkv_code_t ringkv_transaction_get(ringkv_transaction_t* transaction, const char* bucket, const char* key,
                                     size_t key_size, ringkv_entry_t** entry, ringkv_error_t** error) {
  ringkv::c_api::clear_output(entry);
  return guarded(error, [&] {
    ringkv_entry_t*& output = required(entry, "entry");
    const std::string_view wanted = ringkv::c_api::bytes_from(key, key_size, "key");
    ringkv::GetResult read = ringkv::c_api::value_of(
        required(transaction, "transaction").calls->get(wanted, bucket == nullptr ? "" : bucket));
    output = new ringkv_entry_t{.key = std::string(wanted), .read = std::move(read)};
  });
}

ringkv_code_t ringkv_transaction_add(ringkv_transaction_t* transaction, const ringkv_atomic_t* changes) {
  return set(transaction, __func__, [&](auto&) {
    for (const ringkv::AtomicEntry& change : required(changes, "changes").checked())
      add_change(*transaction->calls, change);
  });
}

ringkv_code_t ringkv_transaction_commit(ringkv_transaction_t* transaction) {
  return set(transaction, __func__, [](auto& to) { to = ringkv::Status(); });
}

ringkv_code_t ringkv_transaction_fail(ringkv_transaction_t* transaction) {
  return set(transaction, __func__, [](auto& to) { to = failure_of_function(); });
}
