// Tells refusals from other error replies. A refusal is an error that Redis would not have given.
//
// It judges by the reply's text, because a script may have run at another member, also one of an older
// release.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "ports/slow/client_warnings.h"

namespace ringkv {

struct RespRefusalFound {
  std::string counted_as;  // a name from the table of commands, or kRespUnknownCommand
  Refusal refusal;         // Its bucket and client are not set.
};

// `command` is the name of the command that has got the error, and `key` is its first key. Both may be empty.
std::optional<RespRefusalFound> resp_refusal_in(std::string_view error, std::string_view command,
                                                std::string_view key);

// Returns true for a command that client libraries and exporters send by themselves, to learn what a server
// offers. They go on after an error, so the operator need not hear of it.
bool resp_is_probe(std::span<const std::string> arguments);

}  // namespace ringkv
