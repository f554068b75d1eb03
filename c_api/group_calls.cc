// Watches of a group, and mirrors.
#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "c_api/queue.h"
#include "c_api/results.h"
#include "c_api/settings.h"
#include "c_api/waiting_call.h"
#include "ringkv/group_watch.h"
#include "ringkv/mirror.h"

struct ringkv_group_changes_t {
  ringkv::GroupChanges answer;  // Its entries have moved to `entries`.
  std::vector<ringkv_entry_t> entries = {};
};

struct ringkv_mirror_t {
  ringkv::Mirror mirror;
};

using ringkv::c_api::bytes_from;
using ringkv::c_api::cancellation_of;
using ringkv::c_api::clear_output;
using ringkv::c_api::guarded;
using ringkv::c_api::handle_of_entry;
using ringkv::c_api::or_defaults;
using ringkv::c_api::require_answer;
using ringkv::c_api::required;
using ringkv::c_api::run_waiting_call;

namespace {

ringkv::MirrorOptions mirror_options_from(const ringkv_request_options_t* options, const char* prefix,
                                          size_t prefix_size) {
  const ringkv::PutOptions& given = or_defaults(options).put;
  return {given.bucket, std::string(bytes_from(prefix, prefix_size, "prefix")), given.timeout};
}

ringkv_results_t* new_results_of_keys(ringkv::Mirror::Keys keys) {
  ringkv_results_t made;
  for (std::string& key : keys) made.of_keys.emplace_back(ringkv_entry_t{.key = std::move(key)});
  return new ringkv_results_t(std::move(made));
}

// Unlike run_waiting_call(), this keeps a result that races with the cancellation, since it comes only once.
ringkv::Mirror::Keys changed_keys(ringkv::Mirror& mirror, const ringkv_request_options_t* options) {
  struct Call : ringkv::c_api::Wakeup {
    std::promise<ringkv::Result<ringkv::Mirror::Keys>> keys;
  };
  const auto call = std::make_shared<Call>();
  auto future = call->keys.get_future();
  const auto by_caller = cancellation_of(options);
  const ringkv::c_api::Cancellation::Subscription on_cancel(*by_caller, call);
  if (by_caller->is_cancelled()) ringkv::c_api::refuse_cancelled_wait();
  const ringkv::WaitHandle wait = mirror.changes(or_defaults(options).for_watch("").wait, [call](auto keys) {
    call->keys.set_value(std::move(keys));
    call->wake();
  });
  call->sleep();
  wait.cancel();
  auto result = future.get();
  require_answer(result.status());
  return *std::move(result);
}

}  // namespace

ringkv_code_t ringkv_watch_group(ringkv_store_t* store, const ringkv_request_options_t* options,
                                 const char* prefix, size_t prefix_size, const char* after,
                                 ringkv_group_changes_t** changes, ringkv_error_t** error) {
  clear_output(changes);
  return guarded(error, [&] {
    ringkv_group_changes_t*& output = required(changes, "changes");
    const ringkv::WatchOptions given = or_defaults(options).for_watch(after == nullptr ? "" : after);
    const ringkv::GroupWatchOptions watch{given.bucket,
                                          std::string(bytes_from(prefix, prefix_size, "prefix")), given.after,
                                          given.wait, given.timeout};
    ringkv_group_changes_t made{run_waiting_call<ringkv::GroupChanges>(
        *required(store, "store").closable, *cancellation_of(options),
        [&](ringkv::Store& borrowed, auto done) { return borrowed.watch_group(watch, std::move(done)); })};
    for (auto& change : made.answer.changes) made.entries.push_back(handle_of_entry(std::move(change.entry)));
    output = new ringkv_group_changes_t(std::move(made));
  });
}

size_t ringkv_group_changes_count(const ringkv_group_changes_t* changes) {
  return changes ? changes->entries.size() : 0;
}

const ringkv_entry_t* ringkv_group_changes_entry(const ringkv_group_changes_t* changes, size_t index) {
  return index < ringkv_group_changes_count(changes) ? &changes->entries[index] : nullptr;
}

uint32_t ringkv_group_changes_slice(const ringkv_group_changes_t* changes, size_t index) {
  return index < ringkv_group_changes_count(changes) ? changes->answer.changes[index].slice : 0;
}

uint64_t ringkv_group_changes_replaced(const ringkv_group_changes_t* changes) {
  if (changes == nullptr) return 0;
  uint64_t slices = 0;
  for (const uint32_t slice : changes->answer.replaced) slices |= uint64_t{1} << slice;
  return slices;
}

const char* ringkv_group_changes_cursor(const ringkv_group_changes_t* changes) {
  return changes ? changes->answer.after.c_str() : nullptr;
}

int ringkv_group_changes_more(const ringkv_group_changes_t* changes) {
  return changes && changes->answer.more;
}

void ringkv_group_changes_free(ringkv_group_changes_t* changes) { delete changes; }

ringkv_code_t ringkv_mirror_open(ringkv_store_t* store, const ringkv_request_options_t* options,
                                 const char* prefix, size_t prefix_size, ringkv_mirror_t** mirror,
                                 ringkv_error_t** error) {
  clear_output(mirror);
  return guarded(error, [&] {
    ringkv_mirror_t*& output = required(mirror, "mirror");
    const ringkv::MirrorOptions wanted = mirror_options_from(options, prefix, prefix_size);
    output = new ringkv_mirror_t{run_waiting_call<ringkv::Mirror>(
        *required(store, "store").closable, *cancellation_of(options),
        [&](ringkv::Store& borrowed, auto done) { return borrowed.mirror(wanted, std::move(done)); })};
  });
}

ringkv_code_t ringkv_mirror_get(const ringkv_mirror_t* mirror, const char* key, size_t key_size,
                                ringkv_entry_t** entry, ringkv_error_t** error) {
  clear_output(entry);
  return guarded(error, [&] {
    ringkv_entry_t*& output = required(entry, "entry");
    const std::string_view wanted = bytes_from(key, key_size, "key");
    const ringkv::Mirror::Entry found = required(mirror, "mirror").mirror.get(wanted);
    output = new ringkv_entry_t(found ? handle_of_entry(*found) : ringkv_entry_t{.key = std::string(wanted)});
  });
}

ringkv_code_t ringkv_mirror_entries(const ringkv_mirror_t* mirror, ringkv_results_t** results,
                                    ringkv_error_t** error) {
  clear_output(results);
  return guarded(error, [&] {
    ringkv_results_t*& output = required(results, "results");
    ringkv_results_t made;
    for (const auto& entry : required(mirror, "mirror").mirror.entries())
      made.of_keys.emplace_back(handle_of_entry(*entry));
    output = new ringkv_results_t(std::move(made));
  });
}

ringkv_code_t ringkv_mirror_changes(ringkv_mirror_t* mirror, const ringkv_request_options_t* options,
                                    ringkv_results_t** results, ringkv_error_t** error) {
  clear_output(results);
  return guarded(error, [&] {
    ringkv_results_t*& output = required(results, "results");
    output = new_results_of_keys(changed_keys(required(mirror, "mirror").mirror, options));
  });
}

size_t ringkv_mirror_size(const ringkv_mirror_t* mirror) { return mirror ? mirror->mirror.size() : 0; }

uint64_t ringkv_mirror_age_ms(const ringkv_mirror_t* mirror) {
  return mirror ? static_cast<uint64_t>(mirror->mirror.age().count()) : 0;
}

ringkv_code_t ringkv_mirror_error(const ringkv_mirror_t* mirror, ringkv_error_t** error) {
  return guarded(error, [&] { require_answer(required(mirror, "mirror").mirror.error()); });
}

void ringkv_mirror_close(ringkv_mirror_t* mirror) {
  guarded(nullptr, [&] { required(mirror, "mirror").mirror.close(); });
}

void ringkv_mirror_free(ringkv_mirror_t* mirror) { delete mirror; }

ringkv_code_t ringkv_start_mirror_open(ringkv_queue_t* queue, uint64_t tag, ringkv_store_t* store,
                                       const ringkv_request_options_t* options, const char* prefix,
                                       size_t prefix_size, ringkv_error_t** error) {
  return guarded(error, [&] {
    const ringkv::MirrorOptions wanted = mirror_options_from(options, prefix, prefix_size);
    required(queue, "queue")
        .start<ringkv::Mirror>(
            tag, required(store, "store").closable,
            [&](const auto& done) { return store->closable->borrow()->mirror(wanted, done); },
            [](ringkv::Mirror opened) { return new ringkv_mirror_t{std::move(opened)}; });
  });
}

ringkv_code_t ringkv_start_mirror_changes(ringkv_queue_t* queue, uint64_t tag, ringkv_mirror_t* mirror,
                                          const ringkv_request_options_t* options, ringkv_error_t** error) {
  return guarded(error, [&] {
    const auto submit = [&](const auto& done) {
      return required(mirror, "mirror").mirror.changes(or_defaults(options).for_watch("").wait, done);
    };
    required(queue, "queue").start<ringkv::Mirror::Keys>(tag, nullptr, submit, new_results_of_keys);
  });
}
