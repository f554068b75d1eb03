#include "client/api/keys/batch.h"

#include <chrono>
#include <string_view>
#include <unordered_set>
#include <utility>

#include "client/api/calls/own_thread.h"
#include "client/api/keys/get_limit.h"
#include "util/bulk_window.h"

namespace ringkv {
namespace {

constexpr std::chrono::milliseconds kOverloadPause{10};

// It repeats nothing but OVERLOADED.
RetryRule batch_rule(std::chrono::milliseconds timeout) {
  return {
      .overload_patience = timeout, .tries_min = 1, .pause_min = kOverloadPause, .pause_max = kOverloadPause};
}

size_t answer_bytes_of(const Result<GetResult>& result) {
  if (!result.ok()) return 0;
  size_t bytes = 0;
  for (const std::string& value : result->values) bytes += value.size();
  return bytes;
}

}  // namespace

std::vector<Result<GetResult>> get_batch(Store& store, const std::vector<std::string>& keys,
                                         const GetOptions& options) {
  if (const Status refusal = check_may_wait_for(store); !refusal.ok())
    return std::vector<Result<GetResult>>(keys.size(), refusal);
  std::vector<Result<GetResult>> results(keys.size(), unavailable("the request was not sent"));
  GetLimit limit;
  const auto send = [&](size_t index, Store::Callback<GetResult> reply) {
    store.get(keys[index], options, std::move(reply));
  };
  const auto on_answer = [&](size_t index, Result<GetResult> answer, bool may_repeat) {
    if (may_repeat) return BulkStep::kRepeat;
    limit.on_answer(answer_bytes_of(answer));
    results[index] = std::move(answer);
    return BulkStep::kDone;
  };

  BulkWindow<size_t, GetResult> window(BulkLimits(), batch_rule(options.timeout), send, on_answer);
  for (size_t i = 0; i < keys.size(); ++i) {
    window.set_keys_max(limit.keys_max());
    window.add(i, {.bytes = keys[i].size()});
    window.wait_for_room();
  }
  window.drain();
  return results;
}

std::vector<Result<PutReceipt>> put_batch(Store& store, const std::vector<PutEntry>& entries,
                                          const PutOptions& options) {
  Status refusal = check_may_wait_for(store);
  if (!options.operation_id.empty()) {
    refusal = invalid_argument(
        "put_many takes no operation_id, because an id belongs to one write: repeat that write with put");
  }
  if (!refusal.ok()) return std::vector<Result<PutReceipt>>(entries.size(), refusal);
  std::vector<Result<PutReceipt>> results(entries.size(), unavailable("the request was not sent"));
  // A write with an unknown outcome may still be applied, and would then replace a later write of its key.
  std::unordered_set<std::string_view> unsettled_keys;
  PutOptions entry_options = options;
  const auto send = [&](size_t index, Store::Callback<PutReceipt> reply) {
    const PutEntry& entry = entries[index];
    if (unsettled_keys.contains(entry.key))
      return reply(unavailable("not sent, because an earlier write of this key has an unknown outcome"));
    entry_options.context = entry.context ? entry.context : options.context;
    store.put(entry.key, entry.value, entry_options, std::move(reply));
  };
  const auto on_answer = [&](size_t index, Result<PutReceipt> answer, bool may_repeat) {
    if (may_repeat) return BulkStep::kRepeat;
    if (answer.status().code() == StatusCode::kUnknownOutcome) unsettled_keys.insert(entries[index].key);
    results[index] = std::move(answer);
    return BulkStep::kDone;
  };

  BulkWindow<size_t, PutReceipt> window(BulkLimits(), batch_rule(options.timeout), send, on_answer);
  for (size_t i = 0; i < entries.size(); ++i) {
    window.add(i, {.bytes = entries[i].key.size() + entries[i].value.size()}, entries[i].key);
    window.wait_for_room();
  }
  window.drain();
  return results;
}

}  // namespace ringkv
