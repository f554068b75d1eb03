#include "client/api/keys/modify.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <utility>

#include "base/text.h"
#include "client/api/calls/client_wording.h"
#include "client/api/keys/modify_turn.h"
#include "client/api/keys/write_attempts.h"

namespace ringkv {
namespace {

Steps<Result<PutReceipt>> write_modification(const AwaitedStore& store, std::string_view key,
                                             const Modification& change, PutOptions& options) {
  Result<PutReceipt> receipt = PutReceipt();
  const auto write = [&](const std::string& operation_id,
                         std::chrono::milliseconds timeout) -> Steps<Status> {
    options.operation_id = operation_id;
    options.timeout = timeout;
    if (change.kind() == Modification::Kind::kRemove) {
      receipt = co_await store.remove(key, options);
    } else {
      receipt = co_await store.put(key, change.value(), options);
    }
    co_return receipt.status();
  };
  const WriteTry tried = std::cref(write);
  const std::string subject = cat("key ", display_key(key));
  const Status status = co_await write_until_settled(store.waiter(), subject, options.timeout, tried);
  if (!status.ok()) co_return status;
  co_return receipt;
}

// Reads, calls the function and writes, once. The deadline is moved by the time that the function takes.
Steps<Result<PutReceipt>> attempt_modification(const AwaitedStore& store, std::string_view key,
                                               const Store::Modifier& function, const ModifyOptions& options,
                                               std::chrono::steady_clock::time_point& deadline) {
  const GetOptions reading{.bucket = options.bucket,
                           .r = options.r,
                           .timeout = std::max(time_until(deadline), std::chrono::milliseconds(1)),
                           .scope = options.scope};
  Result<GetResult> read = co_await store.get(key, reading);
  if (!read.ok()) co_return read.status();
  if (read->type != ValueType::kString) {
    co_return invalid_argument(cat("key ", display_key(key), " holds a ", name_of(read->type),
                                   ", which modify would turn into a string; change it with an update"));
  }
  const std::chrono::milliseconds left = time_until(deadline);
  if (left.count() <= 0) {
    co_return unavailable(cat("key ", display_key(key), ": the read took the whole timeout of ",
                              text_of(options.timeout), "; nothing was written"));
  }

  const auto called_at = std::chrono::steady_clock::now();
  const Modification change = function(read->values);
  deadline += std::chrono::steady_clock::now() - called_at;
  const bool removes_nothing = change.kind() == Modification::Kind::kRemove && !read->found();
  if (change.kind() == Modification::Kind::kKeep || removes_nothing)
    co_return PutReceipt{
        .epoch = read->epoch, .context = std::move(read->context), .revision = read->revision};
  PutOptions writing{.bucket = options.bucket,
                     .context = std::move(read->context),
                     .w = options.w,
                     .durability = options.durability,
                     .primary = options.primary,
                     .ttl = options.ttl,
                     .timeout = left,
                     .scope = options.scope,
                     .default_expires_at_ms = read->last_expires_at_ms};
  co_return co_await write_modification(store, key, change, writing);
}

}  // namespace

// Only CONDITION_FAILED leads to another attempt. write_until_settled() never returns it after an unknown
// outcome.
Steps<Result<PutReceipt>> read_and_modify(const AwaitedStore& store, std::string_view key,
                                          const Store::Modifier& function, const ModifyOptions& options) {
  if (!function) co_return invalid_argument("modify needs a function, and this one is empty");
  if (options.timeout.count() <= 0) co_return invalid_argument("the timeout must be longer than 0");
  if (options.attempts == 0) co_return invalid_argument("modify needs at least 1 attempt");
  ModifyOptions bounded = options;
  bounded.timeout = std::min<std::chrono::milliseconds>(options.timeout, std::chrono::hours(24));
  auto deadline = std::chrono::steady_clock::now() + bounded.timeout;
  const auto time_left = [&deadline] {
    return std::chrono::duration_cast<Duration>(deadline - std::chrono::steady_clock::now());
  };

  ModifyTurn turn(store.store(), options.bucket, key);
  for (uint32_t attempts = 1;; ++attempts) {
    if (attempts > 1 || (options.attempts > 1 && turn.is_contended()))
      co_await turn.await(store.waiter(), time_left() / 2);
    const Duration left_before = time_left();
    Result<PutReceipt> receipt = co_await attempt_modification(store, key, function, bounded, deadline);
    if (receipt.status().code() != StatusCode::kConditionFailed || attempts == options.attempts)
      co_return receipt;
    const Duration left = time_left();
    const LostAttempt lost{
        .number = attempts, .took = left_before - left, .left = left, .timeout = bounded.timeout};
    const Status ended = co_await pause_after_conflict(store.waiter(), receipt.status(), lost);
    if (!ended.ok()) co_return ended;
  }
}

}  // namespace ringkv
