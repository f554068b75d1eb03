// Converts between Redis replies and Lua values, as Redis 7.0 does.
#pragma once

#include <array>
#include <string_view>

#include "ports/redis/scripts/lua_state.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

inline constexpr int kLuaReplyDepthMax = 100;

// Formats a number with 17 significant digits, as Redis does when it passes on a Lua number.
class LuaNumberText {
 public:
  explicit LuaNumberText(double number);
  std::string_view view() const { return {digits_.data(), size_}; }

 private:
  std::array<char, 32> digits_ = {};
  size_t size_ = 0;
};

// Pushes {err = text}. A text of one word gets the code ERR.
void push_lua_error_reply(lua_State* lua, std::string_view text);
// Replaces the value on top of the stack by {[name] = value}.
void wrap_lua_value(lua_State* lua, const char* name);

// Pushes the value for a reply that RespWriter has encoded.
void push_lua_reply(lua_State* lua, std::string_view encoded);

// Writes the value on top of the stack, and pops it. It runs no code of the script. `script_version` is what
// the script has chosen with redis.setresp, and decides what booleans mean.
void write_lua_reply(lua_State* lua, RespVersion script_version, RespWriter& out);

}  // namespace ringkv
