#include "ports/redis/resp_errors.h"

#include <algorithm>
#include <cstddef>

#include "base/requests/data_requests.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr size_t kShownBytesMax = 128;

// Clients repeat a command after some codes of Redis, such as TRYAGAIN and LOADING, so those are never used.
std::string_view error_code_of(StatusCode code) {
  switch (code) {
    case StatusCode::kUnavailable:
    case StatusCode::kStaleEpoch:
      return "UNAVAILABLE";
    case StatusCode::kUnknownOutcome:
      return "UNKNOWN";
    case StatusCode::kOverloaded:
      return "OVERLOADED";
    case StatusCode::kForbidden:
      return "NOPERM";
    case StatusCode::kCorruption:
      return "CORRUPTION";
    case StatusCode::kOutOfSpace:
      return "OOM";
    default:
      return "ERR";
  }
}

std::string_view why_other_buckets_refuse(std::string_view command) {
  if (command == "incrbyfloat" || command == "hincrbyfloat")
    return "in this bucket, concurrent changes at two owners would lose a sum";
  if (command == "spop") return "in this bucket, two owners could give out the same member";
  return "this bucket has no compare-and-set";
}

}  // namespace

std::string resp_error(const Status& status) {
  if (status.reason() == StatusReason::kBucketFull) return cat("OOM ", status.message());
  // A Redis client can't send an operation id.
  const std::string_view message = status.code() == StatusCode::kUnknownOutcome
                                       ? without_repetition_advice(status.message())
                                       : std::string_view(status.message());
  return cat(error_code_of(status.code()), " ", message);
}

std::string resp_error(OperationFault fault, std::string_view command) {
  switch (fault) {
    case OperationFault::kWrongType:
      return "WRONGTYPE Operation against a key holding the wrong kind of value";
    case OperationFault::kNotAnInteger:
      return command == "hincrby" ? "ERR hash value is not an integer" : resp_error(resp_not_an_integer());
    case OperationFault::kOverflow:
      return "ERR increment or decrement would overflow";
    case OperationFault::kInvalidExpiry:
      return resp_error(resp_invalid_expiry(command));
    default:
      return cat("ERR ", message_of(fault));
  }
}

Status resp_syntax_error() { return invalid_argument("syntax error"); }

Status resp_not_an_integer() { return invalid_argument("value is not an integer or out of range"); }

Status resp_wrong_arity(std::string_view command) {
  return invalid_argument(cat("wrong number of arguments for '", command, "' command"));
}

Status resp_invalid_expiry(std::string_view command) {
  return invalid_argument(cat("invalid expire time in '", command, "' command"));
}

Status resp_unknown_command(const RespArguments& arguments) {
  std::string shown;
  for (size_t i = 1; i < arguments.size() && shown.size() < kShownBytesMax; ++i)
    shown += cat("'", resp_shown(arguments[i]).substr(0, kShownBytesMax - shown.size()), "' ");
  return invalid_argument(
      cat("unknown command '", resp_shown(arguments[0]), "', with args beginning with: ", shown));
}

Status resp_unknown_subcommand(const RespArguments& arguments) {
  return invalid_argument(cat("unknown subcommand '", resp_shown(arguments[1]), "'. Try ",
                              resp_upper_case(arguments[0]), " HELP."));
}

Status resp_unsupported(std::string_view command, std::string_view reason) {
  std::string name = resp_upper_case(command);
  std::replace(name.begin(), name.end(), '|', ' ');
  return invalid_argument(cat("unsupported command '", name, "': ", reason));
}

Status resp_needs_consistent_bucket(std::string_view command) {
  return resp_unsupported(
      command, cat(why_other_buckets_refuse(command),
                   "; SELECT one that was made with: kvctl bucket create NAME --conflict consistent"));
}

std::string_view resp_shown(std::string_view argument) {
  return argument.substr(0, std::min(argument.find('\0'), kShownBytesMax));
}

std::string resp_upper_case(std::string_view text) {
  std::string upper(text);
  for (char& byte : upper) {
    if (byte >= 'a' && byte <= 'z') byte = static_cast<char>(byte - 'a' + 'A');
  }
  return upper;
}

}  // namespace ringkv
