// The error replies of the Redis port. Where Redis 7.0 has the same error, the text is that of Redis.
#pragma once

#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "ringkv/update.h"
#include "wire/resp/resp_parser.h"

namespace ringkv {

inline constexpr std::string_view kRespAtomicLimits = "up to 100 keys and 16 MiB in a consistent bucket";

// Returns the Redis error code for the status, followed by the status's message.
std::string resp_error(const Status& status);
// `command` is the name of the command whose operation has the fault.
std::string resp_error(OperationFault fault, std::string_view command);

Status resp_syntax_error();
Status resp_not_an_integer();
Status resp_wrong_arity(std::string_view command);
Status resp_invalid_expiry(std::string_view command);
Status resp_unknown_command(const RespArguments& arguments);
Status resp_unknown_subcommand(const RespArguments& arguments);
Status resp_unsupported(std::string_view command, std::string_view reason);
Status resp_needs_consistent_bucket(std::string_view command);

// Returns an argument as Redis shows it in an error: at most 128 bytes, and cut off at the first zero byte.
std::string_view resp_shown(std::string_view argument);
std::string resp_upper_case(std::string_view text);

}  // namespace ringkv
