// The global variables that a script can see, apart from those of Redis.
#pragma once

#include "ports/redis/scripts/lua_state.h"

namespace ringkv {

// Pushes a table with the parts of Lua's library that are safe and bounded.
void push_lua_globals(lua_State* lua);

// Replaces the table of globals on top of the stack by the script's environment. There, reading an unknown
// global is an error, and so is assigning to any.
void protect_lua_globals(lua_State* lua);

}  // namespace ringkv
