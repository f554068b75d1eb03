#include "ports/redis/scripts/lua_redis.h"

#include <array>
#include <utility>

#include "ports/redis/scripts/lua_replies.h"
#include "ports/redis/scripts/script_cache.h"

namespace ringkv {
namespace {

constexpr std::array kRedisLogLevels = {"LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING"};
constexpr const char* kRedisHelperMisuse = "ERR wrong number or type of arguments";

int raise_redis_error(lua_State* lua, const char* text) {
  push_lua_error_reply(lua, text);
  return lua_error(lua);
}

bool has_one_lua_string(lua_State* lua) { return lua_gettop(lua) == 1 && lua_type(lua, 1) == LUA_TSTRING; }

int redis_error_reply(lua_State* lua) {
  std::string_view text = has_one_lua_string(lua) ? lua_tostring(lua, 1) : kRedisHelperMisuse;
  if (text.starts_with('-')) text.remove_prefix(1);
  push_lua_error_reply(lua, text);
  return 1;
}

int redis_status_reply(lua_State* lua) {
  if (has_one_lua_string(lua)) {
    wrap_lua_value(lua, "ok");
  } else {
    push_lua_error_reply(lua, kRedisHelperMisuse);
  }
  return 1;
}

// Replicas always get a script's effects, which is what this function asks for.
int redis_replicate_commands(lua_State* lua) {
  lua_pushboolean(lua, 1);
  return 1;
}

// It checks its arguments and logs nothing, because a script does no I/O.
int redis_log(lua_State* lua) {
  if (lua_gettop(lua) < 2) return raise_redis_error(lua, "ERR redis.log() requires two arguments or more.");
  if (lua_isnumber(lua, 1) == 0)
    return raise_redis_error(lua, "ERR First argument must be a number (log level).");
  const lua_Integer level = lua_tointeger(lua, 1);
  if (level < 0 || level >= std::ssize(kRedisLogLevels))
    return raise_redis_error(lua, "ERR Invalid debug level.");
  return 0;
}

}  // namespace

void LuaRedis::push_table(lua_State* lua) {
  static constexpr std::array<luaL_Reg, 8> kFunctions = {{{"call", on_call},
                                                          {"pcall", on_pcall},
                                                          {"setresp", on_setresp},
                                                          {"sha1hex", on_sha1hex},
                                                          {"error_reply", redis_error_reply},
                                                          {"status_reply", redis_status_reply},
                                                          {"replicate_commands", redis_replicate_commands},
                                                          {"log", redis_log}}};
  lua_createtable(lua, 0, static_cast<int>(kFunctions.size() + kRedisLogLevels.size()));
  for (const luaL_Reg& function : kFunctions) {
    lua_pushcfunction(lua, function.func);
    lua_setfield(lua, -2, function.name);
  }
  lua_Integer level = 0;
  for (const char* name : kRedisLogLevels) {
    lua_pushinteger(lua, level++);
    lua_setfield(lua, -2, name);
  }
}

LuaRedis& LuaRedis::of(lua_State* lua) { return *LuaState::of(lua).host().redis; }

int LuaRedis::on_call(lua_State* lua) { return of(lua).run_command(lua) ? 1 : lua_error(lua); }

int LuaRedis::on_pcall(lua_State* lua) {
  of(lua).run_command(lua);
  return 1;
}

int LuaRedis::on_setresp(lua_State* lua) {
  if (lua_gettop(lua) != 1) return raise_redis_error(lua, "ERR redis.setresp() requires one argument.");
  const lua_Integer version = lua_tointeger(lua, 1);
  if (version != 2 && version != 3) return raise_redis_error(lua, "ERR RESP version must be 2 or 3.");
  of(lua).version_ = static_cast<RespVersion>(version);
  return 0;
}

int LuaRedis::on_sha1hex(lua_State* lua) {
  if (lua_gettop(lua) != 1) return raise_redis_error(lua, "ERR wrong number of arguments");
  const std::string_view text = lua_isstring(lua, 1) != 0 ? lua_text_at(lua, 1) : "";
  spend_lua_steps(lua, 10 + text.size() / 8);
  std::string& digest = of(lua).digest_;
  digest = ScriptCache::digest_of(text);
  push_lua_text(lua, digest);
  return 1;
}

bool LuaRedis::run_command(lua_State* lua) {
  const int count = lua_gettop(lua);
  if (count == 0) {
    push_lua_error_reply(lua, "ERR Please specify at least one argument for this redis lib call");
    return false;
  }
  LuaState& state = LuaState::of(lua);
  for (int index = 1; index <= count; ++index) {
    if (lua_type(lua, index) == LUA_TNUMBER) {
      push_lua_text(lua, LuaNumberText(lua_tonumber(lua, index)).view());
      lua_replace(lua, index);
    } else if (lua_type(lua, index) != LUA_TSTRING) {
      push_lua_error_reply(lua, "ERR Lua redis lib command arguments must be strings or integers");
      return false;
    }
    // The command gets a copy of each argument, even if all of them are the same string.
    const size_t bytes = lua_objlen(lua, index);
    state.spend_memory(bytes);
    state.spend_steps(1 + bytes / kLuaCopiedBytesPerStep);
  }
  call_port(lua);
  state.spend_steps(reply_.steps);
  push_lua_reply(lua, reply_.encoded);
  return !reply_.encoded.starts_with('-');
}

// The stack holds only strings, so nothing here raises a Lua error.
void LuaRedis::call_port(lua_State* lua) noexcept {
  const int count = lua_gettop(lua);
  RespArguments arguments;
  arguments.reserve(static_cast<size_t>(count));
  for (int index = 1; index <= count; ++index) arguments.emplace_back(lua_text_at(lua, index));
  reply_ = commands_.call(std::move(arguments), version_);
}

}  // namespace ringkv
