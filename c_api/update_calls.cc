// Updates: their operations, the calls, and their results.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "c_api/errors.h"
#include "c_api/queue.h"
#include "c_api/results.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "ringkv/c.h"
#include "ringkv/store.h"

using ringkv::c_api::borrow_for_write;
using ringkv::c_api::bytes_from;
using ringkv::c_api::clear_output;
using ringkv::c_api::create;
using ringkv::c_api::enum_from;
using ringkv::c_api::guarded;
using ringkv::c_api::handle_of_update;
using ringkv::c_api::or_defaults;
using ringkv::c_api::required;
using ringkv::c_api::set;
using ringkv::c_api::value_of;

namespace {

template <class Change>
ringkv_code_t change_last_operation(ringkv_operations_t* operations, const char* setter,
                                    const Change& change) {
  return set(operations, setter, [&](std::vector<ringkv::Operation>& list) {
    if (list.empty()) ringkv::c_api::refuse(RINGKV_INVALID_ARGUMENT, "call ringkv_operations_add first");
    change(list.back());
  });
}

std::optional<ringkv_entry_t> entry_of_value(std::string_view key, std::optional<ringkv::Value> value) {
  if (!value) return std::nullopt;
  ringkv_entry_t entry{
      .key = std::string(key),
      .read = {
          .expires_at_ms = value->expires_at_ms, .type = value->type, .entries = std::move(value->entries)}};
  if (value->type == ringkv::ValueType::kString) entry.read.values.push_back(std::move(value->bytes));
  return entry;
}

const ringkv_update_result_t::OfOperation* operation_result_at(const ringkv_update_result_t* result,
                                                               size_t index) {
  return index < ringkv_update_result_count(result) ? &result->of_operations[index] : nullptr;
}

}  // namespace

ringkv_update_result_t ringkv::c_api::handle_of_update(std::string_view key, ringkv::UpdateResult updated) {
  ringkv_update_result_t handle{.written = updated.written, .receipt = {std::move(updated.receipt)}};
  for (ringkv::OperationResult& one : updated.results)
    handle.of_operations.push_back({one.fault, one.number, entry_of_value(key, std::move(one.value))});
  return handle;
}

const char* ringkv_fault_message(int fault) {
  if (fault <= RINGKV_FAULT_NONE || fault > RINGKV_FAULT_LAST_WRITER_WINS) return "";
  // Each message is a string literal, so a NUL follows it.
  return ringkv::message_of(static_cast<ringkv::OperationFault>(fault)).data();
}

ringkv_operations_t* ringkv_operations_create() { return create<ringkv_operations_t>(); }
void ringkv_operations_free(ringkv_operations_t* operations) { delete operations; }

ringkv_code_t ringkv_operations_add(ringkv_operations_t* operations, int kind) {
  return set(operations, __func__, [&](std::vector<ringkv::Operation>& list) {
    using Kind = ringkv::Operation::Kind;
    // The number between the two ranges is internal.
    list.push_back({.kind = enum_from(kind, kind < RINGKV_OP_AT_LEAST ? Kind::kSetRemove : Kind::kAtMost)});
  });
}

ringkv_code_t ringkv_operations_set_value(ringkv_operations_t* operations, const char* value, size_t size) {
  return change_last_operation(operations, __func__,
                               [&](ringkv::Operation& to) { to.value = bytes_from(value, size, "value"); });
}

ringkv_code_t ringkv_operations_add_item(ringkv_operations_t* operations, const char* name, size_t name_size,
                                         const char* value, size_t value_size) {
  return change_last_operation(operations, __func__, [&](ringkv::Operation& to) {
    to.entries.push_back({std::string(bytes_from(name, name_size, "name")),
                          std::string(bytes_from(value, value_size, "value"))});
  });
}

ringkv_code_t ringkv_operations_set_amount(ringkv_operations_t* operations, int64_t amount) {
  return change_last_operation(operations, __func__, [&](ringkv::Operation& to) { to.amount = amount; });
}

ringkv_code_t ringkv_operations_set_expiry(ringkv_operations_t* operations, int kind, int64_t ms) {
  return change_last_operation(operations, __func__, [&](ringkv::Operation& to) {
    to.expiry = {enum_from(kind, ringkv::Expiry::Kind::kAt), ms};
  });
}

ringkv_code_t ringkv_operations_set_flags(ringkv_operations_t* operations, int flags) {
  return change_last_operation(operations, __func__, [&](ringkv::Operation& to) {
    if (flags < 0 || flags >= 2 * RINGKV_FLAG_GET)
      ringkv::c_api::refuse(RINGKV_INVALID_ARGUMENT,
                            ringkv::cat(flags, " is not a combination of the flags"));
    to.if_absent = (flags & RINGKV_FLAG_IF_ABSENT) != 0;
    to.if_present = (flags & RINGKV_FLAG_IF_PRESENT) != 0;
    to.if_later = (flags & RINGKV_FLAG_IF_LATER) != 0;
    to.if_earlier = (flags & RINGKV_FLAG_IF_EARLIER) != 0;
    to.get = (flags & RINGKV_FLAG_GET) != 0;
  });
}

ringkv_code_t ringkv_update(ringkv_store_t* store, const ringkv_request_options_t* options, const char* key,
                            size_t key_size, const ringkv_operations_t* operations,
                            ringkv_update_result_t** result, ringkv_error_t** error) {
  clear_output(result);
  const auto body = [&] {
    const std::string_view wanted = bytes_from(key, key_size, "key");
    const std::vector<ringkv::Operation>& list = required(operations, "operations").checked();
    const ringkv::UpdateOptions settings = or_defaults(options).for_update();
    ringkv::UpdateResult updated =
        value_of(borrow_for_write(store, settings.operation_id)->update(wanted, list, settings));
    if (result != nullptr) *result = new ringkv_update_result_t(handle_of_update(wanted, std::move(updated)));
  };
  return guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}

ringkv_code_t ringkv_increment(ringkv_store_t* store, const ringkv_request_options_t* options,
                               const char* key, size_t key_size, int64_t amount, int64_t* value,
                               ringkv_error_t** error) {
  clear_output(value);
  const auto body = [&] {
    const ringkv::UpdateOptions settings = or_defaults(options).for_update();
    const int64_t sum = value_of(borrow_for_write(store, settings.operation_id)
                                     ->increment(bytes_from(key, key_size, "key"), amount, settings));
    if (value != nullptr) *value = sum;
  };
  return guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}

size_t ringkv_update_result_count(const ringkv_update_result_t* result) {
  return result ? result->of_operations.size() : 0;
}

int64_t ringkv_update_result_number(const ringkv_update_result_t* result, size_t index) {
  const auto* one = operation_result_at(result, index);
  return one ? one->number : 0;
}

int ringkv_update_result_fault(const ringkv_update_result_t* result, size_t index) {
  const auto* one = operation_result_at(result, index);
  return one ? static_cast<int>(one->fault) : 0;
}

const ringkv_entry_t* ringkv_update_result_entry(const ringkv_update_result_t* result, size_t index) {
  const auto* one = operation_result_at(result, index);
  return one && one->entry ? &*one->entry : nullptr;
}

int ringkv_update_result_written(const ringkv_update_result_t* result) { return result && result->written; }

const ringkv_receipt_t* ringkv_update_result_receipt(const ringkv_update_result_t* result) {
  return result ? &result->receipt : nullptr;
}

void ringkv_update_result_free(ringkv_update_result_t* result) { delete result; }

ringkv_code_t ringkv_start_update(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                  const ringkv_request_options_t* options, const char* key, size_t key_size,
                                  const ringkv_operations_t* operations, ringkv_error_t** error) {
  const auto body = [&] {
    const std::string wanted(bytes_from(key, key_size, "key"));
    const std::vector<ringkv::Operation>& list = required(operations, "operations").checked();
    const ringkv::UpdateOptions settings = or_defaults(options).for_update();
    required(queue, "queue")
        .start<ringkv::UpdateResult>(
            tag, required(store, "store").closable,
            [&](const auto& done) {
              borrow_for_write(store, settings.operation_id)->update(wanted, list, settings, done);
            },
            [wanted](ringkv::UpdateResult updated) {
              return new ringkv_update_result_t(handle_of_update(wanted, std::move(updated)));
            },
            RINGKV_UNKNOWN_OUTCOME);
  };
  return guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}
