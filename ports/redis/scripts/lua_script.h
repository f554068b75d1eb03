// Runs one Lua script in a sandbox of its own, with the dialect and the conversions of Redis 7.0.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/requests/key_program.h"
#include "base/time.h"
#include "wire/resp/resp_parser.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

inline constexpr size_t kScriptBytesMax = size_t{64} << 10;

struct ScriptLimits {
  // A step is one instruction of Lua, or about as much work inside a library function or a command.
  uint64_t steps = 1'000'000;
  size_t memory_bytes = size_t{64} << 20;  // all allocations, including those that are freed again
  size_t reply_bytes = size_t{8} << 20;
  // The limit on CPU time. It catches single instructions that are slow, such as comparisons of very long
  // strings.
  Duration time = std::chrono::milliseconds(250);
};

// Carries out redis.call and redis.pcall.
class ScriptCommands {
 public:
  virtual ~ScriptCommands() = default;

  struct Reply {
    std::string encoded;  // one reply in the given version, which may be an error
    uint64_t steps = 0;   // the cost of the command's work
  };
  // `arguments` is not empty.
  virtual Reply call(RespArguments arguments, RespVersion version) = 0;
};

struct ScriptRun {
  std::string_view source;
  std::span<const std::string> keys;
  std::span<const std::string> arguments;
  RespVersion version = RespVersion::k2;  // of the client's connection
  uint64_t seed = 0;                      // for math.random
  ScriptLimits limits = {};
};

struct ScriptEnd {
  // A script has failed if it raises an error or exceeds a limit. Returning an error reply is no failure.
  ProgramEnd end;
  uint64_t steps = 0;  // the steps that the script has used
  bool has_exceeded_limit = false;
};

// Returns false in a build without Lua. The two functions below then return an error that says so.
bool has_lua();
// Compiles the script without running it. Returns the text of an error reply, or an empty text.
std::string lua_compile_error(std::string_view source, const Clock& clock);
ScriptEnd run_lua_script(const ScriptRun& run, ScriptCommands& commands, const Clock& clock);

}  // namespace ringkv
