// These calls build the entries of an atomic write, and make that write.
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "c_api/errors.h"
#include "c_api/queue.h"
#include "c_api/results.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "ringkv/atomic.h"
#include "ringkv/c.h"

using ringkv::AtomicEntry;
using ringkv::c_api::bytes_from;
using ringkv::c_api::required;
using ringkv::c_api::set;

namespace {

// A refusal names the entry.
template <class Change>
ringkv_code_t change_last_entry(ringkv_atomic_t* atomic, const char* setter, const Change& change) {
  return set(atomic, setter, [&](std::vector<AtomicEntry>& list) {
    if (list.empty()) ringkv::c_api::refuse(RINGKV_INVALID_ARGUMENT, "call ringkv_atomic_add first");
    try {
      change(list.back());
    } catch (ringkv_error_t& refusal) {
      refusal.index = list.size() - 1;
      refusal.message = ringkv::cat("entry ", *refusal.index, ": ", refusal.message);
      throw;
    }
  });
}

ringkv_results_t handle_of_atomic(const std::vector<AtomicEntry>& entries, ringkv::AtomicResult written) {
  ringkv_results_t handle;
  for (size_t i = 0; i < written.results.size(); ++i) {
    ringkv::EntryResult& result = written.results[i];
    ringkv::PutReceipt receipt{.context = std::move(result.context),
                               .operation_id = written.operation_id,
                               .revision = result.revision};
    if (result.kind == AtomicEntry::Kind::kGet) {
      handle.of_keys.emplace_back(ringkv_entry_t{entries[i].key, std::move(result.state)});
    } else if (result.kind == AtomicEntry::Kind::kUpdate) {
      handle.of_keys.emplace_back(ringkv::c_api::handle_of_update(
          entries[i].key, {std::move(result.results), result.written, std::move(receipt)}));
    } else {
      handle.of_keys.emplace_back(ringkv_receipt_t{std::move(receipt)});
    }
  }
  return handle;
}

}  // namespace

ringkv_atomic_t* ringkv_atomic_create() { return ringkv::c_api::create<ringkv_atomic_t>(); }
void ringkv_atomic_free(ringkv_atomic_t* atomic) { delete atomic; }

ringkv_code_t ringkv_atomic_add(ringkv_atomic_t* atomic, int kind, const char* key, size_t key_size) {
  set(atomic, __func__, [](std::vector<AtomicEntry>& list) { list.emplace_back(); });
  return change_last_entry(atomic, __func__, [&](AtomicEntry& to) {
    to.kind = ringkv::c_api::enum_from(kind, AtomicEntry::Kind::kCheck);
    to.key = bytes_from(key, key_size, "key");
  });
}

ringkv_code_t ringkv_atomic_set_bucket(ringkv_atomic_t* atomic, const char* bucket) {
  return change_last_entry(atomic, __func__, [&](AtomicEntry& to) {
    to.options.bucket = ringkv::c_api::text_from(bucket, "bucket");
  });
}

ringkv_code_t ringkv_atomic_set_if_revision(ringkv_atomic_t* atomic, uint64_t revision) {
  return change_last_entry(atomic, __func__, [&](AtomicEntry& to) { to.options.if_revision = revision; });
}

ringkv_code_t ringkv_atomic_set_value(ringkv_atomic_t* atomic, const char* value, size_t size) {
  return change_last_entry(atomic, __func__,
                           [&](AtomicEntry& to) { to.value = bytes_from(value, size, "value"); });
}

ringkv_code_t ringkv_atomic_set_ttl(ringkv_atomic_t* atomic, uint64_t ms) {
  return change_last_entry(atomic, __func__,
                           [&](AtomicEntry& to) { to.options.ttl = ringkv::c_api::duration_from(ms); });
}

ringkv_code_t ringkv_atomic_set_operations(ringkv_atomic_t* atomic, const ringkv_operations_t* operations) {
  return change_last_entry(atomic, __func__, [&](AtomicEntry& to) {
    to.operations = required(operations, "operations").checked();
  });
}

ringkv_code_t ringkv_atomic_set_keep_going(ringkv_atomic_t* atomic, int keep_going) {
  return change_last_entry(atomic, __func__,
                           [&](AtomicEntry& to) { to.options.keep_going = keep_going != 0; });
}

ringkv_code_t ringkv_atomic_write(ringkv_store_t* store, const ringkv_request_options_t* options,
                                  const ringkv_atomic_t* atomic, ringkv_results_t** results,
                                  ringkv_error_t** error) {
  ringkv::c_api::clear_output(results);
  const auto body = [&] {
    const std::vector<AtomicEntry>& entries = required(atomic, "atomic").checked();
    const ringkv::AtomicOptions settings = ringkv::c_api::or_defaults(options).for_atomic();
    ringkv::AtomicResult written = ringkv::c_api::value_of(
        ringkv::c_api::borrow_for_write(store, settings.operation_id)->atomic(entries, settings));
    if (results != nullptr) *results = new ringkv_results_t(handle_of_atomic(entries, std::move(written)));
  };
  return ringkv::c_api::guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}

ringkv_code_t ringkv_start_atomic_write(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                        const ringkv_request_options_t* options,
                                        const ringkv_atomic_t* atomic, ringkv_error_t** error) {
  const auto body = [&] {
    const std::vector<AtomicEntry>& entries = required(atomic, "atomic").checked();
    const ringkv::AtomicOptions settings = ringkv::c_api::or_defaults(options).for_atomic();
    required(queue, "queue")
        .start<ringkv::AtomicResult>(
            tag, required(store, "store").closable,
            [&](const auto& done) {
              ringkv::c_api::borrow_for_write(store, settings.operation_id)->atomic(entries, settings, done);
            },
            [entries](ringkv::AtomicResult written) {
              return new ringkv_results_t(handle_of_atomic(entries, std::move(written)));
            },
            RINGKV_UNKNOWN_OUTCOME);
  };
  return ringkv::c_api::guarded(error, body, RINGKV_UNKNOWN_OUTCOME);
}
