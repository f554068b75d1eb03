// The table `redis` that a script sees.
#pragma once

#include <string>
#include <string_view>

#include "ports/redis/scripts/lua_script.h"
#include "ports/redis/scripts/lua_state.h"

namespace ringkv {

// This object must outlive the script. During a command it owns all values that have a destructor, because a
// Lua error would skip the destructors of local variables.
class LuaRedis {
 public:
  explicit LuaRedis(ScriptCommands& commands) : commands_(commands) {}

  // The table's functions use the object that is in LuaState::host() when they are called.
  static void push_table(lua_State* lua);
  // The script chooses this with redis.setresp.
  RespVersion version() const { return version_; }

 private:
  static LuaRedis& of(lua_State* lua);
  static int on_call(lua_State* lua);
  static int on_pcall(lua_State* lua);
  static int on_setresp(lua_State* lua);
  static int on_sha1hex(lua_State* lua);

  // Runs the command that is on the stack, and pushes its reply. Returns false if that is an error.
  bool run_command(lua_State* lua);
  void call_port(lua_State* lua) noexcept;

  ScriptCommands& commands_;
  RespVersion version_ = RespVersion::k2;
  ScriptCommands::Reply reply_;
  std::string digest_;
};

}  // namespace ringkv
