// Shows UTF-8 as text to a person at a terminal.
//
// Keys and values reach kvctl's output escaped (ringkv/text.h), also inside a node's messages. These
// functions turn the escapes of visible characters back into the characters. All other escapes stay: those of
// invalid UTF-8, of the backslash, and of control, invisible and bidirectional formatting characters.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace ringkv::tools {

// For example, `caf\xc3\xa9\x0a` becomes `café\x0a`. It changes nothing if the system has no C.UTF-8 locale.
std::string readable(std::string_view escaped_text);

// Apply readable() if the stream is a terminal, unless the user's locale names another character set.
// Never pass JSON or raw values.
std::string for_standard_output(std::string escaped_text);
std::string for_standard_error(std::string escaped_text);

// The columns that UTF-8 text takes on a terminal.
size_t terminal_columns(std::string_view text);

}  // namespace ringkv::tools
