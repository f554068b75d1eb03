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

Status check_may_wait(const AwaitedStore& store) {
  return store.waiter().blocks() ? check_may_wait_for(store.store()) : Status();
}

// The window itself wakes a caller that blocks.
template <class Value>
Store::Callback<Value> waking(Waiter& waiter, Store::Callback<Value> reply) {
  if (waiter.blocks()) return reply;
  return [reply = std::move(reply), woken = waiter.shared_from_this()](Result<Value> answer) {
    reply(std::move(answer));
    woken->wake();
  };
}

// Calls `add` with each index below `count` as the window has room, and waits for all answers. Returns false
// if the call is cancelled first.
template <class Window, class Add>
Steps<bool> run_window(Waiter& waiter, Window& window, size_t count, const Add& add) {
  // The caller's other work gets a turn after so many entries, even if the store keeps up with them.
  constexpr size_t kEntriesOfStep = 256;
  size_t next = 0;
  while (true) {
    window.poll();
    if (next == count && !window.has_jobs()) co_return true;
    if (next < count && !window.lacks_room()) {
      add(next++);
      if (waiter.blocks() || next % kEntriesOfStep != 0) continue;
      waiter.wake();
    }
    if (waiter.blocks()) {
      window.await_answers();
    } else {
      co_await waiter.until(window.next_try_at());
    }
    if (waiter.is_cancelled()) co_return false;
  }
}

}  // namespace

Steps<std::vector<Result<GetResult>>> get_batch(const AwaitedStore& store,
                                                const std::vector<std::string>& keys,
                                                const GetOptions& options) {
  const Status refusal = check_may_wait(store);
  // Only a cancellation leaves an entry without its answer.
  std::vector<Result<GetResult>> results(keys.size(), refusal.ok() ? wait_cancelled() : refusal);
  if (!refusal.ok()) co_return results;
  GetLimit limit;
  const auto send = [&](size_t index, Store::Callback<GetResult> reply) {
    store.store().get(keys[index], options, waking<GetResult>(store.waiter(), std::move(reply)));
  };
  const auto on_answer = [&](size_t index, Result<GetResult> answer, bool may_repeat) {
    if (may_repeat) return BulkStep::kRepeat;
    limit.on_answer(answer_bytes_of(answer));
    results[index] = std::move(answer);
    return BulkStep::kDone;
  };

  BulkWindow<size_t, GetResult> window(BulkLimits(), batch_rule(options.timeout), send, on_answer);
  const auto add = [&](size_t index) {
    window.set_keys_max(limit.keys_max());
    window.add(index, {.bytes = keys[index].size()});
  };
  co_await run_window(store.waiter(), window, keys.size(), add);
  co_return results;
}

Steps<std::vector<Result<PutReceipt>>> put_batch(const AwaitedStore& store,
                                                 const std::vector<PutEntry>& entries,
                                                 const PutOptions& options) {
  Status refusal = check_may_wait(store);
  if (!options.operation_id.empty()) {
    refusal = invalid_argument(
        "put_many takes no operation_id, because an id belongs to one write: repeat that write with put");
  }
  std::vector<Result<PutReceipt>> results(entries.size(), refusal.ok() ? wait_cancelled() : refusal);
  if (!refusal.ok()) co_return results;
  // A write with an unknown outcome may still be applied, and would then replace a later write of its key.
  std::unordered_set<std::string_view> unsettled_keys;
  std::vector<bool> is_in_flight(entries.size());
  PutOptions entry_options = options;
  const auto send = [&](size_t index, Store::Callback<PutReceipt> reply) {
    const PutEntry& entry = entries[index];
    reply = waking<PutReceipt>(store.waiter(), std::move(reply));
    if (unsettled_keys.contains(entry.key))
      return reply(unavailable("not sent, because an earlier write of this key has an unknown outcome"));
    is_in_flight[index] = true;
    entry_options.context = entry.context ? entry.context : options.context;
    store.store().put(entry.key, entry.value, entry_options, std::move(reply));
  };
  const auto on_answer = [&](size_t index, Result<PutReceipt> answer, bool may_repeat) {
    is_in_flight[index] = false;
    if (may_repeat) return BulkStep::kRepeat;
    if (answer.status().code() == StatusCode::kUnknownOutcome) unsettled_keys.insert(entries[index].key);
    results[index] = std::move(answer);
    return BulkStep::kDone;
  };

  BulkWindow<size_t, PutReceipt> window(BulkLimits(), batch_rule(options.timeout), send, on_answer);
  const auto add = [&](size_t index) {
    const PutEntry& entry = entries[index];
    window.add(index, {.bytes = entry.key.size() + entry.value.size()}, entry.key);
  };
  const bool is_complete = co_await run_window(store.waiter(), window, entries.size(), add);
  for (size_t i = 0; !is_complete && i < entries.size(); ++i) {
    if (is_in_flight[i]) results[i] = write_cancelled();
  }
  co_return results;
}

}  // namespace ringkv
