// The commands of the Redis port on keys of any type: existence, expiry, deleting and renaming.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/limits.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/key_operations.h"
#include "ports/redis/resp_errors.h"

namespace ringkv {
namespace {

constexpr int64_t kInSeconds = 1000;
constexpr int64_t kInMilliseconds = 1;

Result<Operation> expiry_conditions(const RespArguments& arguments) {
  Operation operation{.kind = Operation::Kind::kExpire};
  for (size_t i = 3; i < arguments.size(); ++i) {
    const std::string option = lower_case(resp_shown(arguments[i]));
    bool* condition = option == "nx"   ? &operation.if_absent
                      : option == "xx" ? &operation.if_present
                      : option == "gt" ? &operation.if_later
                      : option == "lt" ? &operation.if_earlier
                                       : nullptr;
    if (condition == nullptr) return invalid_argument(cat("Unsupported option ", resp_shown(arguments[i])));
    *condition = true;
  }
  if (operation.if_absent && (operation.if_present || operation.if_later || operation.if_earlier))
    return invalid_argument("NX and XX, GT or LT options at the same time are not compatible");
  if (operation.if_later && operation.if_earlier)
    return invalid_argument("GT and LT options at the same time are not compatible");
  return operation;
}

template <Expiry::Kind kKind, int64_t kUnitMs>
Result<Operation> on_expire(const RespQuestion& question) {
  using Limits = std::numeric_limits<int64_t>;
  Result<Operation> operation = expiry_conditions(question.arguments);
  if (!operation.ok()) return operation;
  const Result<int64_t> time = resp_integer_argument(question.arguments[2]);
  if (!time.ok()) return time.status();
  const int64_t from_ms = kKind == Expiry::Kind::kAt ? 0 : question.arrived_at_ms;
  if (*time < Limits::min() / kUnitMs || *time > (Limits::max() - from_ms) / kUnitMs)
    return resp_invalid_expiry(lower_case(question.arguments[0]));
  operation->expiry = {kKind, *time * kUnitMs};
  return operation;
}

Result<Operation> on_persist(const RespQuestion&) { return Operation::persist(); }
Result<Operation> on_del(const RespQuestion&) { return Operation::remove(); }

template <Expiry::Kind kKind, int64_t kUnitMs>
void reply_expiry(const RespAnswer& answer, RespWriter& out) {
  if (answer.value() == nullptr) return out.integer(-2);
  uint64_t ms = answer.value()->expires_at_ms;
  if (ms == 0) return out.integer(-1);
  if (kKind == Expiry::Kind::kAfter) ms -= std::min(ms, answer.now_ms);
  out.integer(static_cast<int64_t>((ms + kUnitMs / 2) / kUnitMs));
}

void reply_type(const RespAnswer& answer, RespWriter& out) {
  out.simple(answer.value() == nullptr ? "none" : name_of(answer.value()->type));
}

void reply_sum(const RespAnswer& answer, RespWriter& out) {
  int64_t sum = 0;
  for (const OperationResult* result : answer.results) sum += result->number;
  out.integer(sum);
}

void reply_existing(const RespAnswer& answer, RespWriter& out) {
  const auto exists = [](const OperationResult* result) { return result->value.has_value(); };
  out.integer(std::count_if(answer.results.begin(), answer.results.end(), exists));
}

template <bool kIfAbsent>
void run_rename(const RespArguments&, std::span<ProgramKey* const> keys, RespWriter& out) {
  std::optional<Value> value = keys[0]->apply(Operation::read()).value;
  if (!value) return out.error("ERR no such key");
  const bool moves = keys[0] != keys[1] && !(kIfAbsent && keys[1]->apply(size_read()).value);
  if (moves) {
    for (const Operation& operation : resp_operations_that_store(*std::move(value)))
      keys[1]->apply(operation);
    keys[0]->apply(Operation::remove());
  }
  if (kIfAbsent) return out.integer(moves ? 1 : 0);
  out.ok();
}

// Renames key by key. The old key is deleted last, so that a failure never loses the value.
class RenameJob final : public RespJob {
 public:
  RenameJob(std::string from, std::string to) : from_(std::move(from)), to_(std::move(to)) {}

  Status start(RespRun& run) override {
    // The delete removes what every owner holds, so the value must not come from the nearest copy alone.
    run.submit(kRead, {ClientGet{.bucket = run.session().selection.bucket(),
                                 .key = from_,
                                 .joined = true,
                                 .wants_confirmation = true},
                       kRequestTimeoutDefault});
    return {};
  }

  Status on_reply(RespRun& run, size_t tag, const ClientReply& reply) override {
    if (!reply.status.ok()) return reply.status;
    if (tag == kRead) return on_read(run, reply);
    if (tag == kStore) {
      run.update(kDelete, run.session().selection.bucket(), from_, {Operation::remove()}, false);
    } else {
      run.out().ok();
    }
    return {};
  }

 private:
  enum Step : uint8_t { kRead, kStore, kDelete };

  Status on_read(RespRun& run, const ClientReply& reply) {
    const std::optional<Value>& value = std::get<ExistsAnswer>(reply.body).read->results.front().value;
    if (!value) {
      run.out().error("ERR no such key");
    } else if (from_ == to_) {
      run.out().ok();
    } else {
      run.update(kStore, run.session().selection.bucket(), to_, resp_operations_that_store(*value), false);
    }
    return {};
  }

  const std::string from_;
  const std::string to_;
};

Result<std::unique_ptr<RespJob>> make_rename(RespArguments&& arguments) {
  for (const size_t place : {1U, 2U}) {
    if (Status status = check_key(arguments[place]); !status.ok()) return status;
  }
  return {std::make_unique<RenameJob>(std::move(arguments[1]), std::move(arguments[2]))};
}

}  // namespace

RespCommands resp_key_commands() {
  using On = RespOnKeys;
  constexpr RespKeyPlaces kOne = kRespOneKey;
  constexpr Expiry::Kind kAfter = Expiry::Kind::kAfter;
  constexpr Expiry::Kind kAt = Expiry::Kind::kAt;
  const On count_keys{resp_read_size, reply_existing, On::Reads::kExistence};
  return {
      {"del", -2, kRespAllKeys, kRespWrites, On{on_del, reply_sum}, "Delete keys"},
      {"unlink", -2, kRespAllKeys, kRespWrites, On{on_del, reply_sum}, "Delete keys"},
      {"exists", -2, kRespAllKeys, kRespReads | kRespAtomicOrRefused, count_keys,
       "Count the given keys that exist"},
      {"touch", -2, kRespAllKeys, kRespReads | kRespAtomicOrRefused, count_keys,
       "Count the given keys that exist"},
      {"type", 2, kOne, kRespReads, On{resp_read_size, reply_type}, "Get the type of a key"},
      {"rename", 3, {1, 2, 1}, kRespWrites, make_rename, "Rename a key", run_rename<false>},
      {"renamenx", 3, {1, 2, 1}, kRespWrites, kRespOnlyAtomic, "Rename to a new key", run_rename<true>},
      {"expire", -3, kOne, kRespWrites, On{on_expire<kAfter, kInSeconds>, resp_reply_number},
       "Let a key expire after some seconds"},
      {"pexpire", -3, kOne, kRespWrites, On{on_expire<kAfter, kInMilliseconds>, resp_reply_number},
       "Let a key expire after some milliseconds"},
      {"expireat", -3, kOne, kRespWrites, On{on_expire<kAt, kInSeconds>, resp_reply_number},
       "Let a key expire at a Unix time in seconds"},
      {"pexpireat", -3, kOne, kRespWrites, On{on_expire<kAt, kInMilliseconds>, resp_reply_number},
       "Let a key expire at a Unix time in milliseconds"},
      {"persist", 2, kOne, kRespWrites, On{on_persist, resp_reply_number}, "Remove the expiry of a key"},
      {"ttl", 2, kOne, kRespReads, On{resp_read_size, reply_expiry<kAfter, kInSeconds>},
       "Get the seconds until a key expires"},
      {"pttl", 2, kOne, kRespReads, On{resp_read_size, reply_expiry<kAfter, kInMilliseconds>},
       "Get the milliseconds until a key expires"},
      {"expiretime", 2, kOne, kRespReads, On{resp_read_size, reply_expiry<kAt, kInSeconds>},
       "Get the Unix time in seconds at which a key expires"},
      {"pexpiretime", 2, kOne, kRespReads, On{resp_read_size, reply_expiry<kAt, kInMilliseconds>},
       "Get the Unix time in milliseconds at which a key expires"},
  };
}

}  // namespace ringkv
