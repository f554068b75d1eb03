// The commands of the Redis port on strings and counters.
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/limits.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/resp_errors.h"
#include "ringkv/text.h"

namespace ringkv {
namespace {

// The options of SET and GETEX.
struct StringOptions {
  bool if_absent = false;
  bool if_present = false;
  bool get = false;
  std::string expiry;  // the option's name, in lower case
  std::string_view time;
};

// An option may be repeated, but only one kind of expiry may be given.
Result<StringOptions> string_options(const RespArguments& arguments, bool is_set) {
  StringOptions options;
  for (size_t i = is_set ? 3 : 2; i < arguments.size(); ++i) {
    const std::string option = lower_case(resp_shown(arguments[i]));
    const bool takes_time = option == "ex" || option == "px" || option == "exat" || option == "pxat";
    const bool is_expiry = takes_time ? i + 1 < arguments.size() : option == (is_set ? "keepttl" : "persist");
    if (is_set && option == "nx" && !options.if_present) {
      options.if_absent = true;
    } else if (is_set && option == "xx" && !options.if_absent) {
      options.if_present = true;
    } else if (is_set && option == "get") {
      options.get = true;
    } else if (is_expiry && (options.expiry.empty() || options.expiry == option)) {
      options.expiry = option;
      if (takes_time) options.time = arguments[++i];
    } else {
      return resp_syntax_error();
    }
  }
  return options;
}

Result<Expiry> string_expiry(const StringOptions& options, std::string_view command, int64_t now_ms) {
  if (options.expiry.empty()) return Expiry();
  if (options.expiry == "keepttl") return Expiry{Expiry::Kind::kKeep};
  if (options.expiry == "persist") return Expiry{Expiry::Kind::kNever};
  const Result<int64_t> time = resp_integer_argument(options.time);
  if (!time.ok()) return time.status();
  const bool is_absolute = options.expiry.ends_with("at");
  const int64_t unit_ms = options.expiry.starts_with('p') ? 1 : 1000;
  if (*time <= 0 || *time > (std::numeric_limits<int64_t>::max() - (is_absolute ? 0 : now_ms)) / unit_ms)
    return resp_invalid_expiry(command);
  return Expiry{is_absolute ? Expiry::Kind::kAt : Expiry::Kind::kAfter, *time * unit_ms};
}

Result<Operation> set_with(const RespQuestion& question, size_t value_place, const StringOptions& options,
                           std::string_view command) {
  const Result<Expiry> expiry = string_expiry(options, command, question.arrived_at_ms);
  if (!expiry.ok()) return expiry.status();
  Operation operation = Operation::set(std::move(question.arguments[value_place]), *expiry);
  operation.if_absent = options.if_absent;
  operation.if_present = options.if_present;
  operation.get = options.get;
  return operation;
}

Result<Operation> on_set(const RespQuestion& question) {
  const Result<StringOptions> options = string_options(question.arguments, true);
  if (!options.ok()) return options.status();
  return set_with(question, 2, *options, "set");
}

Result<Operation> on_setex(const RespQuestion& question) {
  return set_with(question, 3, {.expiry = "ex", .time = question.arguments[2]}, "setex");
}

Result<Operation> on_psetex(const RespQuestion& question) {
  return set_with(question, 3, {.expiry = "px", .time = question.arguments[2]}, "psetex");
}

Result<Operation> on_setnx(const RespQuestion& question) {
  return set_with(question, 2, {.if_absent = true}, "setnx");
}

Result<Operation> on_getset(const RespQuestion& question) {
  return set_with(question, 2, {.get = true}, "getset");
}

Result<Operation> on_mset(const RespQuestion& question) {
  if (question.arguments.size() % 2 == 0) return resp_wrong_arity("mset");
  return Operation::set(std::move(question.arguments[question.key_place + 1]));
}

void run_msetnx(const RespArguments& arguments, std::span<ProgramKey* const> keys, RespWriter& out) {
  if (arguments.size() % 2 == 0) return out.error(resp_error(resp_wrong_arity("msetnx")));
  for (size_t i = 0; i < keys.size(); ++i) {
    const Status status = check_value(arguments[2 * i + 1], arguments[2 * i + 2].size());
    if (!status.ok()) return out.error(resp_error(status));
    if (keys[i]->apply(size_read()).value) return out.integer(0);
  }
  for (size_t i = 0; i < keys.size(); ++i) keys[i]->apply(Operation::set(arguments[2 * i + 2]));
  out.integer(1);
}

Result<Operation> on_getdel(const RespQuestion&) {
  return Operation{.kind = Operation::Kind::kDelete, .get = true};
}

// Redis reports a wrong time only if the key holds a string, so reply_getex() does that.
Result<Operation> on_getex(const RespQuestion& question) {
  const Result<StringOptions> options = string_options(question.arguments, false);
  if (!options.ok()) return options.status();
  const Result<Expiry> expiry = string_expiry(*options, "getex", question.arrived_at_ms);
  if (!expiry.ok() || options->expiry.empty()) return Operation::read();
  return Operation{.kind = Operation::Kind::kExpire, .expiry = *expiry, .get = true};
}

Result<Operation> on_append(const RespQuestion& question) {
  return Operation::append(std::move(question.arguments[2]));
}

Result<Operation> on_getrange(const RespQuestion& question) {
  const std::optional<int64_t> first = resp_integer_from(question.arguments[2]);
  const std::optional<int64_t> last = resp_integer_from(question.arguments[3]);
  if (!first || !last) return resp_not_an_integer();
  return partial_read({.what = PartialRead::Of::kBytes, .first = *first, .last = *last});
}

Result<Operation> on_incr(const RespQuestion&) { return Operation::increment(1); }
Result<Operation> on_decr(const RespQuestion&) { return Operation::increment(-1); }

Result<Operation> on_incrby(const RespQuestion& question) {
  const Result<int64_t> amount = resp_integer_argument(question.arguments[2]);
  if (!amount.ok()) return amount.status();
  return Operation::increment(*amount);
}

Result<Operation> on_decrby(const RespQuestion& question) {
  const Result<int64_t> amount = resp_integer_argument(question.arguments[2]);
  if (!amount.ok()) return amount.status();
  if (*amount == std::numeric_limits<int64_t>::min()) return invalid_argument("decrement would overflow");
  return Operation::increment(-*amount);
}

void reply_string(const RespAnswer& answer, RespWriter& out) {
  if (answer.value() == nullptr) return out.null();
  out.bulk(answer.value()->bytes);
}

void reply_set(const RespAnswer& answer, RespWriter& out) {
  if (string_options(answer.arguments, true)->get) return reply_string(answer, out);
  if (answer.number() == 0) return out.null();
  out.ok();
}

void reply_getex(const RespAnswer& answer, RespWriter& out) {
  const Result<Expiry> expiry =
      string_expiry(*string_options(answer.arguments, false), "getex", answer.arrived_at_ms);
  if (answer.value() != nullptr && !expiry.ok()) return out.error(resp_error(expiry.status()));
  reply_string(answer, out);
}

void reply_getrange(const RespAnswer& answer, RespWriter& out) {
  out.bulk(answer.value() == nullptr ? std::string_view() : answer.value()->bytes);
}

void reply_mget(const RespAnswer& answer, RespWriter& out) {
  out.array(answer.results.size());
  for (const OperationResult* result : answer.results) {
    if (out.is_full()) return;  // An error will replace the reply.
    if (result->value && result->value->type == ValueType::kString) {
      out.bulk(result->value->bytes);
    } else {
      out.null();
    }
  }
}

}  // namespace

RespCommands resp_string_commands() {
  using On = RespOnKeys;
  constexpr On::Reads kString = On::Reads::kString;
  constexpr RespKeyPlaces kOne = kRespOneKey;
  return {
      {"get", 2, kOne, kRespReads, On{resp_read_key, reply_string, kString}, "Get a string"},
      {"strlen", 2, kOne, kRespReads, On{resp_read_size, resp_reply_number, kString},
       "Get the length of a string"},
      {"getrange", 4, kOne, kRespReads, On{on_getrange, reply_getrange, kString}, "Get a part of a string"},
      {"mget", -2, kRespAllKeys, kRespReads | kRespAtomicOrRefused, On{resp_read_key, reply_mget},
       "Get strings"},
      {"set", -3, kOne, kRespWrites, On{on_set, reply_set},
       "Set a string; NX is exact only in a consistent bucket"},
      {"setex", 4, kOne, kRespWrites, On{on_setex, resp_reply_ok}, "Set a string for some seconds"},
      {"psetex", 4, kOne, kRespWrites, On{on_psetex, resp_reply_ok}, "Set a string for some milliseconds"},
      {"setnx", 3, kOne, kRespWrites, On{on_setnx, resp_reply_number},
       "Set a new key; exact only in a consistent bucket"},
      {"mset", -3, {1, -1, 2}, kRespWrites | kRespAtomicOrRefused, On{on_mset, resp_reply_ok}, "Set strings"},
      {"msetnx", -3, {1, -1, 2}, kRespWrites, kRespOnlyAtomic, "Set keys if all are new", run_msetnx},
      {"getset", 3, kOne, kRespWrites, On{on_getset, reply_string}, "Set a string and get the old one"},
      {"getdel", 2, kOne, kRespWrites, On{on_getdel, reply_string}, "Get a string and delete it"},
      {"getex", -2, kOne, kRespWrites, On{on_getex, reply_getex, kString}, "Get a string and set its expiry"},
      {"append", 3, kOne, kRespWrites, On{on_append, resp_reply_number}, "Append to a string"},
      {"incr", 2, kOne, kRespWrites, On{on_incr, resp_reply_number}, "Add one to a counter"},
      {"decr", 2, kOne, kRespWrites, On{on_decr, resp_reply_number}, "Subtract one from a counter"},
      {"incrby", 3, kOne, kRespWrites, On{on_incrby, resp_reply_number}, "Add to a counter"},
      {"decrby", 3, kOne, kRespWrites, On{on_decrby, resp_reply_number}, "Subtract from a counter"},
  };
}

}  // namespace ringkv
