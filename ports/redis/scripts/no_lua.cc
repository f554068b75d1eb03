// Provides lua_script.h in a build with RINGKV_LUA=OFF.
#include "ports/redis/scripts/lua_script.h"

namespace ringkv {
namespace {

constexpr std::string_view kBuiltWithoutLua =
    "ERR this node can't run scripts, because it was built without Lua (RINGKV_LUA=OFF)";

}  // namespace

bool has_lua() { return false; }

std::string lua_compile_error(std::string_view, const Clock&) { return std::string(kBuiltWithoutLua); }

ScriptEnd run_lua_script(const ScriptRun& run, ScriptCommands&, const Clock&) {
  ScriptEnd refusal = {.end = {.has_failed = true}};
  RespWriter(refusal.end.reply, run.version).error(kBuiltWithoutLua);
  return refusal;
}

}  // namespace ringkv
