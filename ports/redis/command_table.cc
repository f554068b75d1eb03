#include "ports/redis/command_table.h"

#include <cstddef>
#include <string>
#include <unordered_map>

#include "base/check.h"
#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/resp_errors.h"

namespace ringkv {
namespace {

constexpr size_t kCommandNameBytesMax = 64;

struct CommandTable {
  CommandTable() {
    add("string", resp_string_commands());
    add("string", resp_string_program_commands());
    add("hash", resp_hash_commands());
    add("hash", resp_hash_program_commands());
    add("hash", resp_random_field_commands());
    add("set", resp_set_commands());
    add("set", resp_set_program_commands());
    add("set", resp_random_member_commands());
    add("generic", resp_key_commands());
    add("generic", resp_walk_commands());
    add("connection", resp_connection_commands());
    add("server", resp_server_commands());
    add("server", resp_slowlog_commands());
    add("sentinel", resp_sentinel_commands());
    add("transactions", resp_transaction_commands());
    add("transactions", resp_watch_commands());
    add("scripting", resp_script_commands());
    add("", resp_refused_commands());
    for (const RespCommand& row : rows) by_name.emplace(row.name, &row);
    CHECK(by_name.size() == rows.size());
  }

  void add(std::string_view group, const RespCommands& commands) {
    for (const RespCommand& command : commands) rows.emplace_back(command).group = group;
  }

  RespCommands rows;
  std::unordered_map<std::string_view, const RespCommand*> by_name;
};

// It is never destroyed, because an embedded node may still serve while its process exits.
const CommandTable& command_table() {
  static const auto* const kTable = new CommandTable();
  return *kTable;
}

}  // namespace

const RespCommands& resp_command_table() { return command_table().rows; }

const RespCommand* find_resp_command(std::string_view name) {
  if (name.size() > kCommandNameBytesMax) return nullptr;
  const auto& by_name = command_table().by_name;
  const auto found = by_name.find(lower_case(name));
  return found == by_name.end() ? nullptr : found->second;
}

Result<const RespCommand*> resp_command_of(const RespArguments& arguments) {
  const RespCommand* command = find_resp_command(arguments[0]);
  if (command == nullptr || command->name.contains('|')) return resp_unknown_command(arguments);
  if ((command->flags & kRespHasSubcommands) == 0 || arguments.size() == 1) return command;
  command = find_resp_command(cat(command->name, "|", arguments[1]));
  if (command == nullptr) return resp_unknown_subcommand(arguments);
  return command;
}

}  // namespace ringkv
