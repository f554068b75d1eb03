// A Lua error may leave any function of this file by longjmp, so no object here has a destructor.
#include "ports/redis/scripts/lua_library.h"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <initializer_list>
#include <string_view>

#include "ports/redis/scripts/lua_pattern.h"
#include "ports/redis/scripts/lua_state.h"

namespace ringkv {
namespace {
namespace lua_library {

constexpr uint64_t kBytesPerStep = 16;
constexpr uint64_t kStepsPerCallback = 4;
constexpr uint64_t kStepsPerFormattedValue = 16;

void charge_bytes(lua_State* lua, uint64_t bytes) { spend_lua_steps(lua, 1 + bytes / kBytesPerStep); }

std::string_view text_argument(lua_State* lua, int index) {
  size_t size = 0;
  const char* data = luaL_checklstring(lua, index, &size);
  return {data, size};
}

size_t size_if_text(lua_State* lua, int index) {
  return lua_type(lua, index) == LUA_TSTRING ? lua_objlen(lua, index) : 0;
}

// Positions count from 1, and negative ones from the end. The result is between 0 and size + 1.
int64_t position_argument(lua_State* lua, int index, int64_t fallback, std::string_view text) {
  const int64_t position = luaL_optinteger(lua, index, fallback);
  const int64_t beyond = static_cast<int64_t>(text.size()) + 1;
  return std::clamp<int64_t>(position < 0 ? position + beyond : position, 0, beyond);
}

// The length of the table that is the first argument. A sparse table with 31 entries can claim a billion.
int64_t table_length(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  return static_cast<int>(lua_objlen(lua, 1));
}

// Pattern matching

struct Search {
  std::string_view subject;
  std::string_view pattern;
  bool is_anchored = false;
};

Search search_arguments(lua_State* lua) {
  Search search = {.subject = text_argument(lua, 1), .pattern = text_argument(lua, 2)};
  search.is_anchored = search.pattern.starts_with('^');
  if (search.is_anchored) search.pattern.remove_prefix(1);
  return search;
}

bool is_found(const LuaMatch& match) { return match.outcome == LuaMatch::Outcome::kFound; }

LuaMatch next_match(lua_State* lua, const Search& search, size_t position) {
  for (;; ++position) {
    const uint64_t allowed = lua_steps_left(lua);
    uint64_t left = allowed;
    const LuaMatch match = match_lua_pattern_at(search.subject, position, search.pattern, left);
    // The extra step raises the error if the matcher has run out of steps.
    spend_lua_steps(lua, allowed - left + 1);
    if (match.outcome == LuaMatch::Outcome::kBadPattern) luaL_error(lua, "%s", match.error);
    if (is_found(match) || search.is_anchored || position >= search.subject.size()) return match;
  }
}

void push_slice(lua_State* lua, const Search& search, size_t begin, size_t size) {
  charge_bytes(lua, size);
  lua_pushlstring(lua, search.subject.data() + begin, size);
}

// In a pattern without captures, the whole match counts as the first capture.
void push_capture(lua_State* lua, const Search& search, const LuaMatch& match, size_t index) {
  if (index >= match.capture_count) {
    if (index > 0) luaL_error(lua, "invalid capture index");
    push_slice(lua, search, match.begin, match.end - match.begin);
  } else if (const LuaCapture& capture = match.captures[index]; capture.is_position) {
    lua_pushinteger(lua, capture.begin + 1);
  } else {
    push_slice(lua, search, capture.begin, capture.size);
  }
}

int push_captures(lua_State* lua, const Search& search, const LuaMatch& match, size_t count_min) {
  const int count = std::max(match.capture_count, count_min);
  luaL_checkstack(lua, count, "too many captures");
  for (int i = 0; i < count; ++i) push_capture(lua, search, match, i);
  return count;
}

int push_not_found(lua_State* lua) {
  lua_pushnil(lua);
  return 1;
}

int push_range(lua_State* lua, size_t begin, size_t end) {
  lua_pushinteger(lua, begin + 1);
  lua_pushinteger(lua, end);
  return 2;
}

size_t start_argument(lua_State* lua, std::string_view subject) {
  return std::max<int64_t>(position_argument(lua, 3, 1, subject), 1) - 1;
}

int find_plain(lua_State* lua, std::string_view subject, std::string_view wanted, size_t start) {
  if (wanted.empty()) return push_range(lua, start, start);
  for (;;) {
    const size_t begin = std::min(subject.find(wanted[0], start), subject.size());
    charge_bytes(lua, begin - start);
    if (wanted.size() > subject.size() - begin) return push_not_found(lua);
    const size_t equal =
        std::mismatch(wanted.begin(), wanted.end(), subject.begin() + begin).first - wanted.begin();
    charge_bytes(lua, equal);
    if (equal == wanted.size()) return push_range(lua, begin, begin + equal);
    start = begin + 1;
  }
}

int find(lua_State* lua) {
  const Search search = search_arguments(lua);
  const size_t start = start_argument(lua, search.subject);
  const std::string_view wanted = text_argument(lua, 2);
  charge_bytes(lua, wanted.size());
  // Lua's strings end with a zero byte, and Lua doesn't look for special characters after the first one.
  if (lua_toboolean(lua, 4) || std::strpbrk(wanted.data(), "$%(*+-.?[^") == nullptr)
    return find_plain(lua, search.subject, wanted, start);
  const LuaMatch match = next_match(lua, search, start);
  if (!is_found(match)) return push_not_found(lua);
  push_range(lua, match.begin, match.end);
  return 2 + push_captures(lua, search, match, 0);
}

int first_match(lua_State* lua) {
  const Search search = search_arguments(lua);
  const LuaMatch match = next_match(lua, search, start_argument(lua, search.subject));
  return is_found(match) ? push_captures(lua, search, match, 1) : push_not_found(lua);
}

size_t position_after(const LuaMatch& match) { return std::max(match.end, match.begin + 1); }

// The upvalues are the subject, the pattern and the position. In gmatch, '^' is an ordinary character.
int continue_gmatch(lua_State* lua) {
  const Search search = {.subject = text_argument(lua, lua_upvalueindex(1)),
                         .pattern = text_argument(lua, lua_upvalueindex(2))};
  const LuaMatch match = next_match(lua, search, lua_tointeger(lua, lua_upvalueindex(3)));
  if (!is_found(match)) return 0;
  lua_pushinteger(lua, position_after(match));
  lua_replace(lua, lua_upvalueindex(3));
  return push_captures(lua, search, match, 1);
}

int gmatch(lua_State* lua) {
  search_arguments(lua);
  lua_settop(lua, 2);
  lua_pushinteger(lua, 0);
  lua_pushcclosure(lua, continue_gmatch, 3);
  return 1;
}

void append_text(lua_State* lua, std::string_view text, luaL_Buffer& out) {
  charge_bytes(lua, text.size());
  luaL_addlstring(&out, text.data(), text.size());
}

// Appends gsub's third argument, with captures in the place of %0 to %9.
void append_expansion(lua_State* lua, const Search& search, const LuaMatch& match, luaL_Buffer& out) {
  std::string_view rest = text_argument(lua, 3);
  for (size_t escape = rest.find('%'); escape != std::string_view::npos; escape = rest.find('%')) {
    append_text(lua, rest.substr(0, escape), out);
    const char name = escape + 1 < rest.size() ? rest[escape + 1] : '\0';
    rest.remove_prefix(std::min(escape + 2, rest.size()));
    if (name == '0') {
      append_text(lua, search.subject.substr(match.begin, match.end - match.begin), out);
    } else if (name >= '1' && name <= '9') {
      push_capture(lua, search, match, name - '1');
      luaL_addvalue(&out);
    } else {
      luaL_addlstring(&out, &name, 1);
    }
  }
  append_text(lua, rest, out);
}

// Appends the value that gsub's third argument, a function or a table, has for the match.
void append_lookup(lua_State* lua, const Search& search, const LuaMatch& match, luaL_Buffer& out) {
  spend_lua_steps(lua, kStepsPerCallback);
  if (lua_istable(lua, 3)) {
    push_capture(lua, search, match, 0);
    lua_gettable(lua, 3);
  } else {
    lua_pushvalue(lua, 3);
    lua_call(lua, push_captures(lua, search, match, 1), 1);
  }
  if (!lua_toboolean(lua, -1)) {
    lua_pop(lua, 1);
    push_slice(lua, search, match.begin, match.end - match.begin);
  }
  if (!lua_isstring(lua, -1)) luaL_error(lua, "invalid replacement value (a %s)", luaL_typename(lua, -1));
  charge_bytes(lua, text_argument(lua, -1).size());
  luaL_addvalue(&out);
}

int gsub(lua_State* lua) {
  const Search search = search_arguments(lua);
  const int count_max = luaL_optint(lua, 4, search.subject.size() + 1);
  const bool is_lookup = lua_istable(lua, 3) || lua_isfunction(lua, 3);
  if (!is_lookup && !lua_isstring(lua, 3)) luaL_argerror(lua, 3, "string/function/table expected");
  luaL_Buffer out;
  luaL_buffinit(lua, &out);
  int count = 0;
  size_t copied = 0;
  for (size_t position = 0; count < count_max && !(search.is_anchored && count == 1); ++count) {
    const LuaMatch match = next_match(lua, search, position);
    if (!is_found(match)) break;
    append_text(lua, search.subject.substr(copied, match.begin - copied), out);
    (is_lookup ? append_lookup : append_expansion)(lua, search, match, out);
    copied = match.end;
    position = position_after(match);
  }
  append_text(lua, search.subject.substr(copied), out);
  luaL_pushresult(&out);
  lua_pushinteger(lua, count);
  return 2;
}

// Moving the elements of a table. A single move can make Lua rehash the whole table, so a charge in advance
// would not bound the time. These functions pay for each move, which lets the time limit interrupt them.

void move_element(lua_State* lua, int64_t from, int64_t to) {
  spend_lua_steps(lua, 1);
  lua_rawgeti(lua, 1, static_cast<int>(from));
  lua_rawseti(lua, 1, static_cast<int>(to));
}

int insert_element(lua_State* lua) {
  const int64_t end = table_length(lua) + 1;
  const int arguments = lua_gettop(lua);
  if (arguments != 2 && arguments != 3) return luaL_error(lua, "wrong number of arguments to 'insert'");
  const int64_t position = arguments == 3 ? luaL_checkint(lua, 2) : end;
  for (int64_t to = end; to > position; --to) move_element(lua, to - 1, to);
  lua_rawseti(lua, 1, static_cast<int>(position));
  return 0;
}

int remove_element(lua_State* lua) {
  const int last = table_length(lua);
  const int position = luaL_optint(lua, 2, last);
  if (position < 1 || position > last) return 0;
  lua_rawgeti(lua, 1, position);
  for (int to = position; to < last; ++to) move_element(lua, to + 1, to);
  lua_pushnil(lua);
  lua_rawseti(lua, 1, last);
  return 1;
}

// Charges for Lua's own functions. Each of these sees the arguments before the function does.

void charge_text(lua_State* lua) { charge_bytes(lua, text_argument(lua, 1).size()); }

void charge_char(lua_State* lua) { spend_lua_steps(lua, lua_gettop(lua)); }

void charge_rep(lua_State* lua) {
  const uint64_t size = std::max<size_t>(text_argument(lua, 1).size(), 1);
  charge_bytes(lua, size * std::max(luaL_checkint(lua, 2), 0));
}

void charge_sub(lua_State* lua) {
  const std::string_view text = text_argument(lua, 1);
  const int64_t first = position_argument(lua, 2, 1, text);
  charge_bytes(lua, std::max<int64_t>(position_argument(lua, 3, -1, text) - first, 0));
}

void charge_byte(lua_State* lua) {
  const std::string_view text = text_argument(lua, 1);
  const int64_t first = position_argument(lua, 2, 1, text);
  spend_lua_steps(lua, std::max<int64_t>(position_argument(lua, 3, first, text) - first, 0));
}

void charge_format(lua_State* lua) {
  for (int i = 1; i <= lua_gettop(lua); ++i)
    spend_lua_steps(lua, kStepsPerFormattedValue + size_if_text(lua, i) / kBytesPerStep);
}

void charge_concat(lua_State* lua) {
  size_t separator_size = 0;
  luaL_optlstring(lua, 2, "", &separator_size);
  const int length = table_length(lua);
  const int first = luaL_optint(lua, 3, 1);
  const int last = luaL_optint(lua, 4, length);
  for (int64_t i = first; i <= last; ++i) {
    lua_rawgeti(lua, 1, static_cast<int>(i));
    const int type = lua_type(lua, -1);
    charge_bytes(lua, separator_size + size_if_text(lua, -1));
    lua_pop(lua, 1);
    if (type == LUA_TNUMBER) {
      spend_lua_steps(lua, kStepsPerFormattedValue);
    } else if (type != LUA_TSTRING) {
      return;  // Lua's function raises its error at this element.
    }
  }
}

void charge_maxn(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  for (lua_pushnil(lua); lua_next(lua, 1) != 0; lua_pop(lua, 1)) spend_lua_steps(lua, 2);
}

int call_charged_callback(lua_State* lua) {
  spend_lua_steps(lua, kStepsPerCallback);
  lua_pushvalue(lua, lua_upvalueindex(1));
  lua_insert(lua, 1);
  lua_call(lua, lua_gettop(lua) - 1, 1);
  return 1;
}

// The callback may be a library function, which runs no instructions and would be free.
void charge_callback(lua_State* lua) {
  if (!lua_isfunction(lua, 2)) return;
  lua_pushvalue(lua, 2);
  lua_pushcclosure(lua, call_charged_callback, 1);
  lua_replace(lua, 2);
}

int is_less_charged(lua_State* lua) {
  const size_t compared_bytes = std::min(size_if_text(lua, 1), size_if_text(lua, 2));
  spend_lua_steps(lua, kStepsPerCallback + compared_bytes / kBytesPerStep);
  lua_pushboolean(lua, lua_lessthan(lua, 1, 2));
  return 1;
}

void charge_sort(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  if (!lua_isnoneornil(lua, 2)) return charge_callback(lua);
  lua_settop(lua, 1);
  lua_pushcfunction(lua, is_less_charged);
}

struct Charge {
  const char* function;
  void (*charge)(lua_State*);
};

// The upvalues are a Charge and Lua's function. That function runs in this call's frame, so its errors carry
// the usual name and line.
int call_charged(lua_State* lua) {
  static_cast<const Charge*>(lua_touserdata(lua, lua_upvalueindex(1)))->charge(lua);
  return lua_tocfunction(lua, lua_upvalueindex(2))(lua);
}

// Leaves the library on the stack.
void open_library(lua_State* lua, lua_CFunction open, std::initializer_list<luaL_Reg> replacements,
                  std::initializer_list<Charge> charges) {
  lua_pushcfunction(lua, open);
  lua_call(lua, 0, 1);
  for (const luaL_Reg& replacement : replacements) {
    lua_pushcfunction(lua, replacement.func);
    lua_setfield(lua, -2, replacement.name);
  }
  for (const Charge& charge : charges) {
    *static_cast<Charge*>(lua_newuserdata(lua, sizeof(Charge))) = charge;
    lua_getfield(lua, -2, charge.function);
    lua_pushcclosure(lua, call_charged, 2);
    lua_setfield(lua, -2, charge.function);
  }
}

}  // namespace lua_library
}  // namespace

void open_bounded_string_and_table(lua_State* lua) {
  using namespace lua_library;
  open_library(lua, luaopen_string,
               {{"find", lua_library::find},
                {"match", first_match},
                {"gmatch", gmatch},
                {"gfind", gmatch},
                {"gsub", gsub}},
               {{"byte", charge_byte},
                {"char", charge_char},
                {"format", charge_format},
                {"lower", charge_text},
                {"rep", charge_rep},
                {"reverse", charge_text},
                {"sub", charge_sub},
                {"upper", charge_text}});
  lua_pushnil(lua);
  lua_setfield(lua, -2, "dump");
  open_library(lua, luaopen_table, {{"insert", insert_element}, {"remove", remove_element}},
               {{"concat", charge_concat},
                {"foreach", charge_callback},
                {"foreachi", charge_callback},
                {"maxn", charge_maxn},
                {"sort", charge_sort}});
  lua_pop(lua, 2);
}

}  // namespace ringkv
