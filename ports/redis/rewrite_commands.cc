// The commands of the Redis port that compute a string or a field from its old value: SETRANGE, INCRBYFLOAT
// and HINCRBYFLOAT.
//
// They run at the key's owner. Each checks its arguments and the key in the same order as Redis.
#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/requests/key_program.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/resp_float.h"

namespace ringkv {
namespace {

constexpr std::string_view kNotAFloatError = "ERR value is not a valid float";
constexpr std::string_view kInfiniteSumError = "ERR increment would produce NaN or Infinity";

Operation set_keeping_expiry(std::string bytes) {
  return Operation::set(std::move(bytes), {Expiry::Kind::kKeep});
}

void run_setrange(const RespArguments& arguments, ProgramKey& key, RespWriter& out) {
  const Result<int64_t> offset = resp_integer_argument(arguments[2]);
  if (!offset.ok()) return out.error(resp_error(offset.status()));
  if (*offset < 0) return out.error("ERR offset is out of range");
  OperationResult old = resp_read_as(ValueType::kString, key);
  if (old.fault != OperationFault::kNone) return out.error(resp_error(old.fault, "setrange"));
  std::string bytes = old.value ? std::move(old.value->bytes) : std::string();
  const std::string& part = arguments[3];
  if (part.empty()) return out.integer(std::ssize(bytes));

  const uint64_t end = static_cast<uint64_t>(*offset) + part.size();
  if (end > kValueBytesMax) return out.error("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
  if (end > bytes.size()) bytes.resize(end);
  std::copy(part.begin(), part.end(), bytes.begin() + *offset);
  const int64_t length = std::ssize(bytes);
  const OperationFault fault = key.apply(set_keeping_expiry(std::move(bytes))).fault;
  if (fault != OperationFault::kNone) return out.error(resp_error(fault, "setrange"));
  out.integer(length);
}

void run_incrbyfloat(const RespArguments& arguments, ProgramKey& key, RespWriter& out) {
  const OperationResult old = resp_read_as(ValueType::kString, key);
  if (old.fault != OperationFault::kNone) return out.error(resp_error(old.fault, "incrbyfloat"));
  const std::optional<long double> present = old.value ? resp_float_from(old.value->bytes) : 0.0L;
  const std::optional<long double> amount = resp_float_from(arguments[2]);
  if (!present || !amount) return out.error(kNotAFloatError);
  if (!std::isfinite(*present + *amount)) return out.error(kInfiniteSumError);

  const std::string sum = resp_float_text(*present + *amount);
  const OperationFault fault = key.apply(set_keeping_expiry(sum)).fault;
  if (fault != OperationFault::kNone) return out.error(resp_error(fault, "incrbyfloat"));
  out.bulk(sum);
}

// A missing hash or field counts as 0.
std::optional<long double> float_in_field(const std::optional<Value>& read) {
  return !read || read->entries.empty() ? 0.0L : resp_float_from(read->entries.front().value);
}

void run_hincrbyfloat(const RespArguments& arguments, ProgramKey& key, RespWriter& out) {
  const std::optional<long double> amount = resp_float_from(arguments[3]);
  if (!amount) return out.error(kNotAFloatError);
  if (std::isinf(*amount)) return out.error("ERR value is NaN or Infinity");
  const OperationResult old = resp_read_as(
      ValueType::kHash, key,
      partial_read({.what = PartialRead::Of::kNamedEntries, .with_values = true}, {{arguments[2]}}));
  if (old.fault != OperationFault::kNone) return out.error(resp_error(old.fault, "hincrbyfloat"));
  const std::optional<long double> present = float_in_field(old.value);
  if (!present) return out.error("ERR hash value is not a float");
  if (!std::isfinite(*present + *amount)) return out.error(kInfiniteSumError);

  const std::string sum = resp_float_text(*present + *amount);
  const OperationFault fault = key.apply(Operation::hash_set(arguments[2], sum)).fault;
  if (fault != OperationFault::kNone) return out.error(resp_error(fault, "hincrbyfloat"));
  out.bulk(sum);
}

}  // namespace

RespCommands resp_string_program_commands() {
  return {
      {"setrange", 4, kRespOneKey, kRespWrites, RespAtOwner{run_setrange}, "Overwrite a part of a string"},
      {"incrbyfloat", 3, kRespOneKey, kRespWrites | kRespNeedsConsistent, RespAtOwner{run_incrbyfloat},
       "Add to a decimal number; only in a consistent bucket"},
  };
}

RespCommands resp_hash_program_commands() {
  return {
      {"hincrbyfloat", 4, kRespOneKey, kRespWrites | kRespNeedsConsistent, RespAtOwner{run_hincrbyfloat},
       "Add to a decimal number in a hash; only in a consistent bucket"},
  };
}

}  // namespace ringkv
