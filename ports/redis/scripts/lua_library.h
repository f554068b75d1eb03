// The libraries `string` and `table` for untrusted scripts.
//
// Lua counts a call of a library function as one instruction, however long it runs. In these versions, every
// function whose work depends on its arguments charges that work to the script's step limit.
#pragma once

struct lua_State;

namespace ringkv {

// Sets both globals and the metatable of strings. There is no string.dump. The state must be a sandbox (see
// lua_state.h), and the call must be protected, because it can raise a Lua error.
void open_bounded_string_and_table(lua_State* lua);

}  // namespace ringkv
