// The global variables that a script can see, apart from those of Redis.
#pragma once

#include <cstdint>

#include "ports/redis/scripts/lua_state.h"

namespace ringkv {

// Pushes a table with the parts of Lua's library that are safe and bounded. math.random uses `random_state`
// for as long as the script runs.
void push_lua_globals(lua_State* lua, uint64_t& random_state);

// Replaces the table of globals on top of the stack by the script's environment. There, reading an unknown
// global is an error, and so is assigning to any.
void protect_lua_globals(lua_State* lua);

}  // namespace ringkv
