// The commands of the Redis port that describe the server and its commands.
#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "ports/redis/command_groups.h"
#include "ports/redis/command_table.h"
#include "ports/redis/glob.h"
#include "ports/redis/resp_errors.h"
#include "ringkv/version.h"

namespace ringkv {
namespace {

using CommandRows = std::vector<const RespCommand*>;

bool is_offered(const RespCommand* command) { return command != nullptr && !command->is_refused(); }

// Returns the subcommands of `parent`, or the commands if it is empty.
CommandRows offered_under(std::string_view parent) {
  CommandRows rows;
  for (const RespCommand& row : resp_command_table()) {
    const size_t bar = row.name.find('|');
    if (is_offered(&row) && row.name.substr(0, bar == std::string_view::npos ? 0 : bar) == parent)
      rows.push_back(&row);
  }
  return rows;
}

CommandRows subcommands_of(const RespCommand& command) {
  return (command.flags & kRespHasSubcommands) == 0 ? CommandRows() : offered_under(command.name);
}

// Without names, it returns all commands. A name that isn't offered gives nullptr.
CommandRows commands_named_by(const RespArguments& arguments) {
  if (arguments.size() <= 2) return offered_under("");
  CommandRows rows;
  for (size_t i = 2; i < arguments.size(); ++i) {
    const RespCommand* command = find_resp_command(arguments[i]);
    rows.push_back(is_offered(command) ? command : nullptr);
  }
  return rows;
}

void write_command_infos(const CommandRows& rows, RespWriter& out) {
  out.array(rows.size());
  for (const RespCommand* command : rows) {
    if (command == nullptr) {
      out.null();
      continue;
    }
    out.array(10);
    out.bulk(command->name);
    out.integer(command->arity);
    const std::string_view flag = (command->flags & kRespWrites) != 0        ? "write"
                                  : (command->flags & kRespReads) != 0       ? "readonly"
                                  : (command->flags & kRespBeforeLogin) != 0 ? "no_auth"
                                                                             : "";
    out.set(flag.empty() ? 0 : 1);
    if (!flag.empty()) out.simple(flag);
    for (const int place : {command->keys.first, command->keys.last, command->keys.step}) out.integer(place);
    out.set(0);  // ACL categories
    out.set(0);  // tips
    out.set(0);  // key specifications
    write_command_infos(subcommands_of(*command), out);
  }
}

void write_command_docs(CommandRows rows, RespWriter& out) {
  std::erase(rows, nullptr);
  out.map(rows.size());
  for (const RespCommand* command : rows) {
    const CommandRows subcommands = subcommands_of(*command);
    out.bulk(command->name);
    out.map(subcommands.empty() ? 3 : 4);
    out.bulk("summary");
    out.bulk(command->summary);
    out.bulk("since");
    out.bulk(kRespRedisVersion);
    out.bulk("group");
    out.bulk(command->group);
    if (subcommands.empty()) continue;
    out.bulk("subcommands");
    write_command_docs(subcommands, out);
  }
}

void on_command_info(const RespArguments& arguments, RespSession&, RespWriter& out) {
  write_command_infos(commands_named_by(arguments), out);
}

void on_command_docs(const RespArguments& arguments, RespSession&, RespWriter& out) {
  write_command_docs(commands_named_by(arguments), out);
}

void on_command_count(const RespArguments&, RespSession&, RespWriter& out) {
  out.integer(std::ssize(offered_under("")));
}

// These are the settings that clients and tools ask for.
void on_config_get(const RespArguments& arguments, RespSession&, RespWriter& out) {
  constexpr size_t kPatternsMax = 64;
  if (arguments.size() - 2 > kPatternsMax)
    return out.error(cat("ERR CONFIG GET takes at most ", kPatternsMax, " patterns"));
  const std::map<std::string, std::string> settings = {{"save", ""},
                                                       {"appendonly", "yes"},
                                                       {"databases", std::to_string(kRespDatabases)},
                                                       {"maxmemory-policy", "noeviction"}};
  std::map<std::string, std::string> found;
  for (size_t i = 2; i < arguments.size(); ++i) {
    const Result<Glob> pattern = Glob::from(lower_case(arguments[i]));
    if (!pattern.ok()) return out.error(resp_error(pattern.status()));
    for (const auto& setting : settings) {
      if (pattern->matches(setting.first)) found.insert(setting);
    }
  }
  out.map(found.size());
  for (const auto& [name, value] : found) {
    out.bulk(name);
    out.bulk(value);
  }
}

void on_time(const RespArguments&, RespSession& session, RespWriter& out) {
  const WallMicros now = session.port.node.clock.wall_now();
  out.array(2);
  out.bulk(std::to_string(now / 1'000'000));
  out.bulk(std::to_string(now % 1'000'000));
}

// No function can be loaded, so there is none to delete.
void on_function_flush(const RespArguments& arguments, RespSession&, RespWriter& out) {
  if (arguments.size() > 3) {
    return out.error(cat("ERR unknown subcommand or wrong number of arguments for '", arguments[1],
                         "'. Try FUNCTION HELP."));
  }
  const std::string mode = arguments.size() == 2 ? "sync" : lower_case(arguments[2]);
  if (mode != "sync" && mode != "async")
    return out.error("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
  out.ok();
}

}  // namespace

void resp_help(const RespArguments& arguments, RespSession&, RespWriter& out) {
  const CommandRows subcommands = offered_under(lower_case(arguments[0]));
  out.array(1 + 2 * subcommands.size());
  out.simple(cat(resp_upper_case(arguments[0]), " <subcommand> [<arg> ...]. Subcommands are:"));
  for (const RespCommand* command : subcommands) {
    out.simple(resp_upper_case(command->name.substr(arguments[0].size() + 1)));
    out.simple(cat("    ", command->summary, "."));
  }
}

RespCommands resp_server_commands() {
  constexpr RespKeyPlaces kNone = kRespNoKey;
  return {
      {"info", -1, kNone, kRespNoFlags, resp_info, "Describe this node"},
      {"time", 1, kNone, kRespNoFlags, on_time, "Get the time of this node"},
      {"command", -1, kNone, kRespHasSubcommands, on_command_info, "Describe all commands"},
      {"command|count", 2, kNone, kRespNoFlags, on_command_count, "Count the commands"},
      {"command|info", -2, kNone, kRespNoFlags, on_command_info, "Get the arity and the keys of commands"},
      {"command|docs", -2, kNone, kRespNoFlags, on_command_docs, "Get the summaries of commands"},
      {"command|help", 2, kNone, kRespNoFlags, resp_help, "List the subcommands"},
      {"config", -2, kNone, kRespHasSubcommands, resp_help, "Commands about settings"},
      {"config|get", -3, kNone, kRespNoFlags, on_config_get, "Get the few settings that clients ask for"},
      {"config|help", 2, kNone, kRespNoFlags, resp_help, "List the subcommands"},
      {"function", -2, kNone, kRespHasSubcommands, resp_help, "Commands about functions"},
      {"function|flush", -2, kNone, kRespNoFlags, on_function_flush, "Do nothing, as there are no functions"},
      {"function|help", 2, kNone, kRespNoFlags, resp_help, "List the subcommands"},
  };
}

}  // namespace ringkv
