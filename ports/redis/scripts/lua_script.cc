#include "ports/redis/scripts/lua_script.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.h"
#include "ports/redis/scripts/lua_globals.h"
#include "ports/redis/scripts/lua_redis.h"
#include "ports/redis/scripts/lua_replies.h"
#include "ports/redis/scripts/lua_state.h"
#include "ports/redis/scripts/script_cache.h"

namespace ringkv {
namespace {

constexpr size_t kLuaErrorBytesMax = size_t{4} << 10;  // Longer texts are cut.
constexpr size_t kLuaSourcePieceBytes = 1024;
constexpr size_t kLuaSourceBytesPerStep = 4;
// These flags are about states that a ringkv node is never in, so they change nothing.
constexpr std::array<std::string_view, 4> kIgnoredLuaFlags = {"allow-oom", "allow-stale", "no-cluster",
                                                              "allow-cross-slot-keys"};

// Removes the first word and its separator from `rest`.
std::string_view take_shebang_word(std::string_view& rest, char separator) {
  const std::string_view word = rest.substr(0, rest.find(separator));
  rest.remove_prefix(std::min(rest.size(), word.size() + 1));
  return word;
}

std::string lua_flags_error(std::string_view flags) {
  while (!flags.empty()) {
    const std::string_view flag = take_shebang_word(flags, ',');
    if (flag == "no-writes")
      return "ERR the script flag no-writes is not supported; use EVAL_RO or EVALSHA_RO";
    if (std::ranges::find(kIgnoredLuaFlags, flag) == kIgnoredLuaFlags.end())
      return "ERR Unexpected flag in script shebang: " + std::string(flag);
  }
  return {};
}

std::string lua_shebang_error(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  const std::string_view engine = take_shebang_word(line, ' ');
  if (engine != "#!lua") return "ERR Unexpected engine in script shebang: " + std::string(engine);
  constexpr std::string_view kFlags = "flags=";
  while (!line.empty()) {
    const std::string_view option = take_shebang_word(line, ' ');
    if (option.empty()) continue;
    if (!option.starts_with(kFlags)) return "ERR Unknown lua shebang option: " + std::string(option);
    if (std::string error = lua_flags_error(option.substr(kFlags.size())); !error.empty()) return error;
  }
  return {};
}

// Returns the text of an error reply if Lua must not be given the source.
std::string lua_source_error(std::string_view source) {
  if (source.size() > kScriptBytesMax)
    return cat("ERR the script exceeds the limit of ", kScriptBytesMax, " bytes");
  if (source.starts_with(LUA_SIGNATURE[0]))
    return "ERR Error compiling script (new function): a script must be source text, not bytecode";
  if (!source.starts_with("#!")) return {};
  const size_t line_end = source.find('\n');
  if (line_end == std::string_view::npos) return "ERR Invalid script shebang";
  return lua_shebang_error(source.substr(0, line_end));
}

// The compiler reads small pieces, so that the limits also hold while it works.
const char* read_lua_source(lua_State* lua, void* source, size_t* size) {
  auto& rest = *static_cast<std::string_view*>(source);
  const std::string_view piece = rest.substr(0, kLuaSourcePieceBytes);
  spend_lua_steps(lua, piece.size() / kLuaSourceBytesPerStep);
  rest.remove_prefix(piece.size());
  *size = piece.size();
  return piece.data();
}

// lua_source_error must have accepted the source.
void push_compiled_lua(lua_State* lua, std::string_view source) {
  // The shebang's line break stays. It keeps the line numbers right, and Lua can't take the rest for
  // bytecode.
  if (source.starts_with("#!")) source.remove_prefix(source.find('\n'));
  if (lua_load(lua, read_lua_source, &source, "@user_script") == 0) return;
  lua_pushfstring(lua, "Error compiling script (new function): %s", lua_tostring(lua, -1));
  lua_error(lua);
}

int compile_lua_only(lua_State* lua) {
  push_compiled_lua(lua, *static_cast<std::string_view*>(lua_touserdata(lua, 1)));
  return 0;
}

std::string shortened_lua_error(std::string error) {
  if (error.size() > kLuaErrorBytesMax) error.resize(kLuaErrorBytesMax);
  return error;
}

// The registry, which no script can reach, keeps two tables under these names.
constexpr const char* kLuaGlobalsName = "globals";
constexpr const char* kLuaEnvironmentName = "environment";

int prepare_lua_sandbox(lua_State* lua) {
  push_lua_globals(lua);
  LuaRedis::push_table(lua);
  lua_setfield(lua, -2, "redis");
  lua_pushvalue(lua, -1);
  lua_setfield(lua, LUA_REGISTRYINDEX, kLuaGlobalsName);
  protect_lua_globals(lua);
  lua_setfield(lua, LUA_REGISTRYINDEX, kLuaEnvironmentName);
  return 0;
}

// A script can neither run nor compile another one, so each thread needs only one image.
LuaImage& lua_sandbox(const Clock& clock) {
  thread_local LuaImage image = LuaState::make_image(prepare_lua_sandbox, clock);
  return image;
}

// One run of a script. Its fields are outside of the frames that Lua's errors cross.
class LuaExecution {
 public:
  LuaExecution(const ScriptRun& run, ScriptCommands& commands, const Clock& clock)
      : run_(run), sandbox_(lua_sandbox(clock)), state_(run.limits, clock), redis_(commands) {
    state_.host() = {.redis = &redis_, .random_state = run.seed};
  }

  ScriptEnd finish() {
    std::string error = lua_source_error(run_.source);
    if (error.empty()) error = state_.run(sandbox_, on_start, this);
    error = shortened_lua_error(std::move(error));
    if (error.empty() && !raised_.empty()) error = raised_ + place_of_error();
    if (!error.empty()) {
      reply_ = std::string();
      RespWriter(reply_, run_.version).error(error);
    }
    return {.end = {.reply = std::move(reply_), .has_failed = !error.empty()},
            .steps = run_.limits.steps - state_.steps_left(),
            .has_exceeded_limit = state_.is_stopped()};
  }

 private:
  static int on_start(lua_State* lua) {
    static_cast<LuaExecution*>(lua_touserdata(lua, 1))->execute(lua);
    return 0;
  }

  // Lua calls this while the frames of the script still exist.
  static int on_error(lua_State* lua) {
    auto& execution = *static_cast<LuaExecution*>(lua_touserdata(lua, lua_upvalueindex(1)));
    lua_Debug frame = {};
    for (int level = 1; execution.error_line_ <= 0 && lua_getstack(lua, level, &frame) != 0; ++level) {
      spend_lua_steps(lua, 1);
      lua_getinfo(lua, "l", &frame);
      execution.error_line_ = frame.currentline;
    }
    return 1;
  }

  static void set_strings(lua_State* lua, const char* name, std::span<const std::string> strings) {
    lua_createtable(lua, static_cast<int>(strings.size()), 0);
    int index = 0;
    for (const std::string& text : strings) {
      spend_lua_steps(lua, 1);
      push_lua_text(lua, text);
      lua_rawseti(lua, -2, ++index);
    }
    lua_setfield(lua, -2, name);
  }

  void execute(lua_State* lua) {
    lua_pushcclosure(lua, on_error, 1);  // Its upvalue is this object, the only value on the stack.
    push_compiled_lua(lua, run_.source);
    lua_getfield(lua, LUA_REGISTRYINDEX, kLuaGlobalsName);
    set_strings(lua, "KEYS", run_.keys);
    set_strings(lua, "ARGV", run_.arguments);
    lua_pop(lua, 1);
    lua_getfield(lua, LUA_REGISTRYINDEX, kLuaEnvironmentName);
    lua_setfenv(lua, -2);
    if (lua_pcall(lua, 0, 1, 1) != 0) return keep_raised_error(lua);
    RespWriter out(reply_, run_.version);
    write_lua_reply(lua, redis_.version(), out);
  }

  // An error reply keeps its own code. Any other value gets ERR.
  void keep_raised_error(lua_State* lua) {
    const char* code = "ERR ";
    const char* text = "unknown error";
    if (lua_istable(lua, -1)) {
      if (push_raw_lua_field(lua, -1, "err") == LUA_TSTRING && *lua_tostring(lua, -1) != '\0') {
        code = "";
        text = lua_tostring(lua, -1);
      }
    } else if (lua_isboolean(lua, -1)) {
      text = lua_toboolean(lua, -1) != 0 ? "true" : "false";
    } else {
      text = lua_isstring(lua, -1) != 0 ? lua_tostring(lua, -1) : luaL_typename(lua, -1);
    }
    raised_.append(code).append(std::string_view(text).substr(0, kLuaErrorBytesMax));
  }

  std::string place_of_error() const {
    if (error_line_ <= 0) return {};
    return " script: " + ScriptCache::digest_of(run_.source) +
           ", on @user_script:" + std::to_string(error_line_) + ".";
  }

  const ScriptRun& run_;
  LuaImage& sandbox_;
  LuaState state_;
  LuaRedis redis_;
  std::string reply_;
  std::string raised_;  // the error that the script has raised and not caught
  int error_line_ = 0;
};

}  // namespace

bool has_lua() { return true; }

std::string lua_compile_error(std::string_view source, const Clock& clock) {
  std::string error = lua_source_error(source);
  if (error.empty()) error = LuaState({}, clock).run(lua_sandbox(clock), compile_lua_only, &source);
  return shortened_lua_error(std::move(error));
}

ScriptEnd run_lua_script(const ScriptRun& run, ScriptCommands& commands, const Clock& clock) {
  return LuaExecution(run, commands, clock).finish();
}

}  // namespace ringkv
