// The table of all commands of the Redis port. Both the dispatcher and COMMAND use it.
#pragma once

#include <string_view>

#include "ports/redis/resp_command.h"
#include "ringkv/status.h"
#include "wire/resp/resp_parser.h"

namespace ringkv {

// Returns all rows, including subcommands and refused commands.
const RespCommands& resp_command_table();

// Ignores case. Returns nullptr if there is no such row.
const RespCommand* find_resp_command(std::string_view name);
// Finds the command or subcommand that the arguments name. It doesn't check their number.
Result<const RespCommand*> resp_command_of(const RespArguments& arguments);

}  // namespace ringkv
