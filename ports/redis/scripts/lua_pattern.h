// The patterns of Lua 5.1, with a bound on the work. Lua's own matcher can't be interrupted, and can take
// exponential time or overflow the stack. This one doesn't use Lua, and allocates nothing.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace ringkv {

inline constexpr size_t kLuaCapturesMax = 32;
inline constexpr size_t kLuaPatternDepthMax = 200;

struct LuaCapture {
  size_t begin = 0;
  size_t size = 0;
  bool is_position = false;  // The pattern has "()".
};

struct LuaMatch {
  enum class Outcome : uint8_t { kFound, kNotFound, kBadPattern, kOutOfSteps };

  Outcome outcome = Outcome::kNotFound;
  const char* error = nullptr;  // Lua's error message, for kBadPattern
  size_t begin = 0;
  size_t end = 0;
  size_t capture_count = 0;
  std::array<LuaCapture, kLuaCapturesMax> captures = {};
};

// Tries the pattern at exactly `position`. The caller handles a leading '^'. The work is subtracted from
// `steps`.
LuaMatch match_lua_pattern_at(std::string_view subject, size_t position, std::string_view pattern,
                              uint64_t& steps);

}  // namespace ringkv
