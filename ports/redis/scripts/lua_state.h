// The Lua state of one run of a script, and its limits.
//
// Lua raises errors with longjmp, so a stack frame that an error can unwind must hold no object with a
// destructor. An exceeded limit is not a Lua error. It jumps out of Lua altogether, so no pcall or error
// handler sees it. The state is never used or closed after that. This class owns and frees the state's
// memory.
//
// Opening the libraries takes longer than most scripts do, so a run begins with a copy of a LuaImage.
#pragma once

#include <csetjmp>
#include <cstddef>
#include <cstdint>
#include <lua5.1/lua.hpp>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.h"
#include "ports/redis/scripts/lua_script.h"

namespace ringkv {

class LuaRedis;

// Copying this many bytes counts as one step.
inline constexpr size_t kLuaCopiedBytesPerStep = 64;

// The bytes of a prepared state. A state points into itself, so each run copies them back to the address at
// which they were made. That erases every trace of the run before. Only one run can use an image at a time.
struct LuaImage {
  std::unique_ptr<std::byte[]> memory;
  std::vector<std::byte> bytes;  // what `memory` begins with
  lua_State* lua = nullptr;
};

class LuaState {
 public:
  enum class Limit : uint8_t { kSteps, kTime, kMemory, kStack, kReply };

  LuaState(const ScriptLimits& limits, const Clock& clock);
  LuaState(const LuaState&) = delete;
  LuaState& operator=(const LuaState&) = delete;

  static LuaState& of(lua_State* lua);

  // `prepare` must not fail, and must leave no pointer to anything that changes between runs.
  static LuaImage make_image(lua_CFunction prepare, const Clock& clock);

  // Calls `body` in a copy of the image, with `context` as its argument. Returns the text of an error reply
  // if it exceeds a limit or raises an error, and otherwise an empty text. Call this only once.
  std::string run(LuaImage& image, lua_CFunction body, void* context);

  // The functions of an image find the objects of the present run here.
  struct Host {
    LuaRedis* redis = nullptr;
    uint64_t random_state = 0;  // for math.random
  };
  Host& host() { return host_; }

  const ScriptLimits& limits() const { return limits_; }
  uint64_t& steps_left() { return steps_left_; }
  bool is_stopped() const { return is_stopped_; }  // true if a limit has stopped the script

  // These don't return if a limit is exceeded.
  void spend_steps(uint64_t steps);
  void spend_memory(size_t bytes);
  [[noreturn]] void stop(Limit limit);

 private:
  static void* reallocate(void* state, void* old, size_t old_bytes, size_t bytes);
  static void on_instructions(lua_State* lua, lua_Debug* where);

  void* allocate(size_t bytes);
  std::byte* add_block(size_t bytes);
  void check_time();
  void set_hook();
  std::string limit_error() const;

  const ScriptLimits limits_;
  const Clock& clock_;
  const Duration thread_time_max_;
  // Reading the CPU time is slow, so it is not read before this moment. The time limit can't be reached
  // earlier.
  Time next_time_check_;

  Host host_;
  lua_State* lua_ = nullptr;
  std::jmp_buf exit_ = {};
  uintptr_t stack_begin_ = 0;
  Limit exceeded_ = Limit::kSteps;
  bool is_stopped_ = false;
  uint64_t steps_left_;
  size_t hook_period_ = 64;  // in instructions

  size_t spent_bytes_ = 0;
  std::vector<std::unique_ptr<std::byte[]>> blocks_;
  std::byte* unused_ = nullptr;
  size_t unused_bytes_ = 0;
};

// Returns the script's remaining steps, which a loop may decrement directly. Such a loop must call
// spend_lua_steps() when the count reaches zero, and when the loop ends.
uint64_t& lua_steps_left(lua_State* lua);
// Ends the script if fewer than `steps` are left, or if its time or its C stack is used up.
void spend_lua_steps(lua_State* lua, uint64_t steps);

// The value must be a string or a number. A number is turned into a string in place.
std::string_view lua_text_at(lua_State* lua, int index);
void push_lua_text(lua_State* lua, std::string_view text);
// Pushes a field of a table, without using its metatable. Returns the field's type.
int push_raw_lua_field(lua_State* lua, int table, const char* name);

}  // namespace ringkv
