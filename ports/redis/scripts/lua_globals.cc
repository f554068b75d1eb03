#include "ports/redis/scripts/lua_globals.h"

#include <array>
#include <cmath>

#include "ports/redis/scripts/lua_library.h"

namespace ringkv {
namespace {

// Each of these does work that is at most linear in the script's memory, which LuaState allows for.
// Coroutines and userdata are missing on purpose, because they can run code without the hook.
constexpr std::array kLuaGlobalsKept = {
    "_VERSION", "assert", "error",  "getmetatable", "ipairs",       "math",  "next",     "pairs", "rawequal",
    "rawget",   "rawset", "select", "string",       "setmetatable", "table", "tostring", "type",  "xpcall"};

int global_unpack(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  const int64_t first = luaL_optint(lua, 2, 1);
  const int64_t last = luaL_optint(lua, 3, static_cast<lua_Integer>(lua_objlen(lua, 1)));
  if (first > last) return 0;
  const int64_t count = last - first + 1;
  if (count > LUAI_MAXCSTACK || lua_checkstack(lua, static_cast<int>(count)) == 0)
    return luaL_error(lua, "too many results to unpack");
  for (int64_t index = first; index <= last; ++index) {
    spend_lua_steps(lua, 1);
    lua_rawgeti(lua, 1, static_cast<int>(index));
  }
  return static_cast<int>(count);
}

// Its upvalue is Lua's own tonumber.
int global_tonumber(lua_State* lua) {
  if (lua_type(lua, 1) == LUA_TSTRING) spend_lua_steps(lua, lua_objlen(lua, 1) / 8);
  return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

// As in Redis, the caller gets the text of an error reply instead of its table.
int global_pcall(lua_State* lua) {
  luaL_checkany(lua, 1);
  lua_pushboolean(lua, 1);
  lua_insert(lua, 1);
  if (lua_pcall(lua, lua_gettop(lua) - 2, LUA_MULTRET, 0) == 0) return lua_gettop(lua);
  lua_pushboolean(lua, 0);
  if (!lua_istable(lua, 2) || push_raw_lua_field(lua, 2, "err") != LUA_TSTRING) {
    lua_settop(lua, 3);
    lua_pushvalue(lua, 2);
  }
  return 2;
}

int global_collectgarbage(lua_State* lua) {
  if (std::string_view(luaL_optstring(lua, 1, "collect")) != "count")
    return luaL_error(lua, "collectgarbage supports only the option 'count'");
  lua_pushnumber(lua, lua_gc(lua, LUA_GCCOUNT, 0) + lua_gc(lua, LUA_GCCOUNTB, 0) / 1024.0);
  return 1;
}

uint64_t& lua_random_state(lua_State* lua) { return LuaState::of(lua).host().random_state; }

// Returns a number in [0, 1), by SplitMix64.
double next_lua_fraction(uint64_t& state) {
  uint64_t bits = state += 0x9e3779b97f4a7c15;
  bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ (bits >> 27)) * 0x94d049bb133111eb;
  return static_cast<double>((bits ^ (bits >> 31)) >> 11) * 0x1p-53;
}

int global_math_random(lua_State* lua) {
  const int arguments = lua_gettop(lua);
  if (arguments > 2) return luaL_error(lua, "wrong number of arguments");
  double number = next_lua_fraction(lua_random_state(lua));
  if (arguments > 0) {
    const double low = arguments == 2 ? luaL_checkint(lua, 1) : 1;
    const double high = luaL_checkint(lua, arguments);
    if (low > high) return luaL_argerror(lua, arguments, "interval is empty");
    number = low + std::floor(number * (high - low + 1));
  }
  lua_pushnumber(lua, number);
  return 1;
}

int global_math_randomseed(lua_State* lua) {
  lua_random_state(lua) = static_cast<uint64_t>(luaL_checkinteger(lua, 1));
  return 0;
}

int refuse_unknown_lua_global(lua_State* lua) {
  if (lua_isstring(lua, 2) == 0) return luaL_error(lua, "The name of a global must be a string or number");
  return luaL_error(lua, "Script attempted to access nonexistent global variable '%s'", lua_tostring(lua, 2));
}

int refuse_lua_global_assignment(lua_State* lua) {
  return luaL_error(lua, "Attempt to modify a readonly table");
}

// Sets a field of the table below the upvalues.
void set_lua_function(lua_State* lua, const char* name, lua_CFunction function, int upvalues = 0) {
  lua_pushcclosure(lua, function, upvalues);
  lua_setfield(lua, -2, name);
}

// Lua's own generator is the C library's, which the whole process shares.
void open_lua_math(lua_State* lua) {
  lua_pushcfunction(lua, luaopen_math);
  lua_call(lua, 0, 1);
  set_lua_function(lua, "random", global_math_random);
  set_lua_function(lua, "randomseed", global_math_randomseed);
  lua_pop(lua, 1);
}

}  // namespace

// The libraries fill the state's own table of globals, which no script can reach.
void push_lua_globals(lua_State* lua) {
  lua_pushcfunction(lua, luaopen_base);
  lua_call(lua, 0, 0);
  open_lua_math(lua);
  open_bounded_string_and_table(lua);

  lua_createtable(lua, 0, 32);
  for (const char* name : kLuaGlobalsKept) {
    lua_getglobal(lua, name);
    lua_setfield(lua, -2, name);
  }
  lua_getglobal(lua, "tonumber");
  set_lua_function(lua, "tonumber", global_tonumber, 1);
  set_lua_function(lua, "unpack", global_unpack);
  set_lua_function(lua, "pcall", global_pcall);
  set_lua_function(lua, "collectgarbage", global_collectgarbage);
}

// The environment stays empty, because Lua calls __newindex only for fields that are missing.
void protect_lua_globals(lua_State* lua) {
  const int globals = lua_gettop(lua);
  lua_newtable(lua);
  lua_pushvalue(lua, -1);
  lua_setfield(lua, globals, "_G");

  lua_createtable(lua, 0, 1);
  set_lua_function(lua, "__index", refuse_unknown_lua_global);
  lua_setmetatable(lua, globals);

  lua_createtable(lua, 0, 3);
  lua_pushvalue(lua, globals);
  lua_setfield(lua, -2, "__index");
  set_lua_function(lua, "__newindex", refuse_lua_global_assignment);
  lua_newtable(lua);
  lua_setfield(lua, -2, "__metatable");
  lua_setmetatable(lua, -2);
  lua_replace(lua, globals);
}

}  // namespace ringkv
