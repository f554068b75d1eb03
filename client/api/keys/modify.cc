#include "client/api/keys/modify.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <thread>
#include <utility>

#include "base/text.h"
#include "client/api/calls/client_wording.h"

namespace ringkv {
namespace {

constexpr std::chrono::milliseconds kRepeatPause{50};
constexpr std::chrono::milliseconds kWriteTryMin{100};

std::chrono::milliseconds time_until(std::chrono::steady_clock::time_point deadline) {
  return std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
}

// Most unknown outcomes are time-outs, so a try must leave some time for a repeat.
std::chrono::milliseconds time_for_try(std::chrono::milliseconds left) {
  return std::max({left * 2 / 3, std::min(left, kWriteTryMin), std::chrono::milliseconds(1)});
}

// A repeat's own failure says nothing about the first try, which may have been applied.
Status still_unknown(std::string_view key, const Status& last, const std::string& operation_id) {
  if (last.code() == StatusCode::kUnknownOutcome && last.operation_id() == operation_id) return last;
  return unknown_outcome(cat("key ", display_key(key),
                             ": it may have been written, and a repeat could not tell (", last.message(),
                             "); repeat it with operation id ", operation_id, " to apply it at most once"))
      .with_operation_id(operation_id);
}

Result<PutReceipt> write_until_settled(Store& store, std::string_view key, const Modification& change,
                                       PutOptions options) {
  const auto deadline = std::chrono::steady_clock::now() + options.timeout;
  std::chrono::steady_clock::time_point try_began;
  const auto write = [&] {
    try_began = std::chrono::steady_clock::now();
    options.timeout = time_for_try(time_until(deadline));
    return change.kind() == Modification::Kind::kRemove ? store.remove(key, options)
                                                        : store.put(key, change.value(), options);
  };
  Result<PutReceipt> receipt = write();
  // A try that wrote nothing after most of its time has probably timed out. The caller allows more time.
  const auto ran_out_of_time = [&] { return time_until(try_began + options.timeout / 2).count() <= 0; };
  while (says_nothing_was_written(receipt.status()) && ran_out_of_time() &&
         time_until(deadline) > kWriteTryMin)
    receipt = write();

  options.operation_id = receipt.status().operation_id();
  if (receipt.status().code() != StatusCode::kUnknownOutcome || options.operation_id.empty()) return receipt;

  const auto is_worth_repeating = [](const Status& status) {
    return status.code() == StatusCode::kUnknownOutcome || says_nothing_was_written(status);
  };
  while (is_worth_repeating(receipt.status()) && time_until(deadline) > kRepeatPause) {
    std::this_thread::sleep_for(kRepeatPause);
    receipt = write();
  }
  if (receipt.ok()) return receipt;
  return still_unknown(key, receipt.status(), options.operation_id);
}

}  // namespace

Result<PutReceipt> read_and_modify(Store& store, std::string_view key, const Store::Modifier& function,
                                   const ModifyOptions& options) {
  if (!function) return invalid_argument("modify needs a function, and this one is empty");
  if (options.timeout.count() <= 0) return invalid_argument("the timeout must be longer than 0");
  const auto timeout = std::min<std::chrono::milliseconds>(options.timeout, std::chrono::hours(24));
  const auto deadline = std::chrono::steady_clock::now() + timeout;

  Result<GetResult> read = store.get(key, {.bucket = options.bucket, .r = options.r, .timeout = timeout});
  if (!read.ok()) return read.status();
  if (read->type != ValueType::kString) {
    return invalid_argument(cat("key ", display_key(key), " holds a ", name_of(read->type),
                                ", which modify would turn into a string; change it with an update"));
  }
  const std::chrono::milliseconds left = time_until(deadline);
  if (left.count() <= 0) {
    return unavailable(cat("key ", display_key(key), ": the read took the whole timeout of ",
                           text_of(timeout), "; nothing was written"));
  }

  const Modification change = function(read->values);
  const bool removes_nothing = change.kind() == Modification::Kind::kRemove && !read->found();
  if (change.kind() == Modification::Kind::kKeep || removes_nothing)
    return PutReceipt{
        .epoch = read->epoch, .context = std::move(read->context), .acks = {}, .operation_id = {}};
  return write_until_settled(store, key, change,
                             {.bucket = options.bucket,
                              .context = std::move(read->context),
                              .w = options.w,
                              .durability = options.durability,
                              .primary = options.primary,
                              .ttl = options.ttl,
                              .timeout = left});
}

}  // namespace ringkv
