#include "ports/redis/scripts/lua_state.h"

#include <chrono>
#include <cstring>
#include <new>

#include "base/check.h"
#include "ports/redis/c_locale.h"

namespace ringkv {
namespace {

constexpr size_t kLuaBlockBytes = size_t{32} << 10;
constexpr size_t kLuaImageBytesMax = size_t{64} << 10;
constexpr size_t kLuaAlignment = alignof(std::max_align_t);
// Lua allows 200 nested C calls, but a library function with a buffer takes about 10 KiB for each.
constexpr size_t kLuaCStackBytesMax = size_t{512} << 10;
// One instruction can read all of the script's memory, for example by comparing two strings. The more memory
// a script has, the more often we read the clock, so that it reads about this much in between.
constexpr size_t kLuaBytesBetweenHooks = size_t{4} << 20;

}  // namespace

LuaState::LuaState(const ScriptLimits& limits, const Clock& clock)
    : limits_(limits),
      clock_(clock),
      thread_time_max_(clock.thread_time() + limits.time),
      next_time_check_(clock.now() + limits.time),
      steps_left_(limits.steps) {}

LuaState& LuaState::of(lua_State* lua) {
  void* state = nullptr;
  lua_getallocf(lua, &state);
  return *static_cast<LuaState*>(state);
}

LuaImage LuaState::make_image(lua_CFunction prepare, const Clock& clock) {
  LuaImage image{.memory = std::make_unique<std::byte[]>(kLuaImageBytesMax)};
  LuaState state({}, clock);
  state.unused_ = image.memory.get();
  state.unused_bytes_ = kLuaImageBytesMax;
  image.lua = lua_newstate(reallocate, &state);
  // Freed memory is not used again, so the collector would only take time.
  lua_gc(image.lua, LUA_GCSTOP, 0);
  const int error = lua_cpcall(image.lua, prepare, nullptr);
  CHECK(error == 0 && state.blocks_.empty());
  image.bytes.assign(image.memory.get(), state.unused_);
  return image;
}

std::string LuaState::run(LuaImage& image, lua_CFunction body, void* context) {
  const CLocaleScope locale;  // Lua calls strtod, sprintf and strcoll. No jump may skip this object.
  std::memcpy(image.memory.get(), image.bytes.data(), image.bytes.size());
  unused_ = image.memory.get() + image.bytes.size();
  unused_bytes_ = kLuaImageBytesMax - image.bytes.size();
  lua_ = image.lua;
  lua_setallocf(lua_, reallocate, this);
  stack_begin_ = reinterpret_cast<uintptr_t>(__builtin_frame_address(0));
  if (setjmp(exit_) != 0) return limit_error();
  spend_memory(image.bytes.size());
  set_hook();
  if (lua_cpcall(lua_, body, context) == 0) return {};
  if (lua_type(lua_, -1) != LUA_TSTRING) return "ERR unknown error";
  return std::string("ERR ").append(lua_text_at(lua_, -1));
}

void LuaState::spend_steps(uint64_t steps) {
  if (steps > steps_left_) {
    steps_left_ = 0;
    stop(Limit::kSteps);
  }
  steps_left_ -= steps;
  if (clock_.now() > next_time_check_) check_time();
  if (reinterpret_cast<uintptr_t>(__builtin_frame_address(0)) + kLuaCStackBytesMax < stack_begin_)
    stop(Limit::kStack);
}

void LuaState::spend_memory(size_t bytes) {
  if (bytes > limits_.memory_bytes - spent_bytes_) stop(Limit::kMemory);
  spent_bytes_ += bytes;
  while (hook_period_ > 1 && spent_bytes_ > kLuaBytesBetweenHooks / hook_period_) {
    hook_period_ /= 2;
    if (lua_ != nullptr) set_hook();
  }
}

void LuaState::stop(Limit limit) {
  exceeded_ = limit;
  is_stopped_ = true;
  std::longjmp(exit_, 1);
}

void* LuaState::reallocate(void* state, void* old, size_t old_bytes, size_t bytes) {
  if (bytes == 0) return nullptr;
  if (bytes <= old_bytes) return old;
  void* larger = static_cast<LuaState*>(state)->allocate(bytes);
  if (old_bytes > 0) std::memcpy(larger, old, old_bytes);
  return larger;
}

void LuaState::on_instructions(lua_State* lua, lua_Debug*) {
  LuaState& state = of(lua);
  state.spend_steps(state.hook_period_);
}

void* LuaState::allocate(size_t bytes) {
  const size_t padding = (kLuaAlignment - bytes % kLuaAlignment) % kLuaAlignment;
  spend_memory(bytes);
  spend_memory(padding);
  bytes += padding;
  if (bytes > unused_bytes_) {
    if (bytes > kLuaBlockBytes / 16) return add_block(bytes);
    unused_ = add_block(kLuaBlockBytes);
    unused_bytes_ = kLuaBlockBytes;
  }
  void* memory = unused_;
  unused_ += bytes;
  unused_bytes_ -= bytes;
  return memory;
}

std::byte* LuaState::add_block(size_t bytes) {
  try {
    return blocks_.emplace_back(std::make_unique_for_overwrite<std::byte[]>(bytes)).get();
  } catch (const std::bad_alloc&) {
    exceeded_ = Limit::kMemory;  // We must leave the handler before we jump.
  }
  stop(exceeded_);
}

void LuaState::check_time() {
  const Duration left = thread_time_max_ - clock_.thread_time();
  if (left <= Duration::zero()) stop(Limit::kTime);
  next_time_check_ = clock_.now() + left;
}

void LuaState::set_hook() {
  lua_sethook(lua_, on_instructions, LUA_MASKCOUNT, static_cast<int>(hook_period_));
}

std::string LuaState::limit_error() const {
  const auto text = [](uint64_t limit, const char* unit) {
    return "ERR the script exceeded its limit of " + std::to_string(limit) + " " + unit;
  };
  switch (exceeded_) {
    case Limit::kSteps:
      return text(limits_.steps, "steps");
    case Limit::kTime:
      return text(static_cast<uint64_t>(limits_.time / std::chrono::milliseconds(1)), "ms of time");
    case Limit::kMemory:
      return text(limits_.memory_bytes, "bytes of memory");
    case Limit::kStack:
      return text(kLuaCStackBytesMax, "bytes of C stack");
    case Limit::kReply:
      break;
  }
  return text(limits_.reply_bytes, "bytes in a reply");
}

uint64_t& lua_steps_left(lua_State* lua) { return LuaState::of(lua).steps_left(); }

void spend_lua_steps(lua_State* lua, uint64_t steps) { LuaState::of(lua).spend_steps(steps); }

std::string_view lua_text_at(lua_State* lua, int index) {
  size_t size = 0;
  const char* text = lua_tolstring(lua, index, &size);
  return {text, size};
}

void push_lua_text(lua_State* lua, std::string_view text) {
  lua_pushlstring(lua, text.empty() ? "" : text.data(), text.size());
}

int push_raw_lua_field(lua_State* lua, int table, const char* name) {
  lua_pushstring(lua, name);
  lua_rawget(lua, table < 0 ? table - 1 : table);
  return lua_type(lua, -1);
}

}  // namespace ringkv
