// The groups of the Redis port's commands, and the functions that several of them use.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/requests/partial_read.h"
#include "ports/redis/resp_command.h"
#include "ports/redis/resp_errors.h"
#include "ports/redis/resp_random.h"
#include "ringkv/status.h"
#include "ringkv/update.h"
#include "wire/resp/resp_parser.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

// The Redis version whose commands this port implements.
inline constexpr std::string_view kRespRedisVersion = "7.0.0";
inline constexpr int64_t kRespDatabases = 16;
inline constexpr RespRefusal kRespOnlyAtomic{
    "it needs a consistent bucket, and takes up to 100 keys and 16 MiB"};

RespCommands resp_string_commands();
RespCommands resp_hash_commands();
RespCommands resp_set_commands();
RespCommands resp_string_program_commands();
RespCommands resp_hash_program_commands();
RespCommands resp_set_program_commands();
RespCommands resp_random_field_commands();
RespCommands resp_random_member_commands();
RespCommands resp_script_commands();
RespCommands resp_key_commands();
RespCommands resp_walk_commands();
RespCommands resp_connection_commands();
RespCommands resp_server_commands();
RespCommands resp_sentinel_commands();
RespCommands resp_slowlog_commands();
RespCommands resp_transaction_commands();
RespCommands resp_watch_commands();
RespCommands resp_refused_commands();

// Answers the subcommand HELP of any command.
void resp_help(const RespArguments& arguments, RespSession& session, RespWriter& out);
void resp_info(const RespArguments& arguments, RespSession& session, RespWriter& out);

inline std::string resp_bucket_of(int64_t database) {
  return database == 0 ? "" : "db" + std::to_string(database);
}

inline Result<int64_t> resp_integer_argument(std::string_view argument) {
  const std::optional<int64_t> number = resp_integer_from(argument);
  if (!number) return resp_not_an_integer();
  return *number;
}

// Reads the key that a program runs on. A value of another type gives the fault kWrongType.
inline OperationResult resp_read_as(ValueType type, ProgramKey& key,
                                    const Operation& read = Operation::read()) {
  OperationResult result = key.apply(read);
  if (result.value && result.value->type != type) return {OperationFault::kWrongType};
  return result;
}

inline Result<Operation> resp_read_key(const RespQuestion&) { return Operation::read(); }
inline Result<Operation> resp_read_size(const RespQuestion&) { return size_read(); }
inline void resp_reply_ok(const RespAnswer&, RespWriter& out) { out.ok(); }
inline void resp_reply_number(const RespAnswer& answer, RespWriter& out) { out.integer(answer.number()); }

}  // namespace ringkv
