#include "ports/redis/scripts/lua_replies.h"

#include <charconv>
#include <cstdint>
#include <limits>

#include "wire/resp/resp_parser.h"

namespace ringkv {
namespace {

// The slots of Lua's stack that one level of a reply needs.
constexpr int kLuaSlotsPerLevel = 8;

class LuaReplyReader {
 public:
  LuaReplyReader(lua_State* lua, std::string_view encoded) : lua_(lua), rest_(encoded) {}

  void push_value() {
    spend_lua_steps(lua_, 1);
    luaL_checkstack(lua_, kLuaSlotsPerLevel, "in the reply of a command");
    const std::string_view line = take(rest_.find("\r\n"));
    if (line.empty()) return fail();
    const char type = line.front();
    const std::string_view text = line.substr(1);
    if (type == '_') return lua_pushnil(lua_);
    if (type == '-') return push_lua_error_reply(lua_, text);
    if (type == '+') {
      push_lua_text(lua_, text);
      return wrap_lua_value(lua_, "ok");
    }
    const int64_t number = resp_integer_from(text).value_or(-1);
    if (type == ':') return lua_pushnumber(lua_, static_cast<double>(number));
    if (number < 0) return lua_pushboolean(lua_, 0);
    push_sized(type, static_cast<size_t>(number));
  }

 private:
  void push_sized(char type, size_t size) {
    if (type == '$') return push_lua_text(lua_, take(size));
    if (type == '=') return push_verbatim(take(size));
    if (type != '*' && type != '%' && type != '~') return fail();
    lua_newtable(lua_);
    for (size_t index = 1; index <= size; ++index) {
      if (type == '*') lua_pushnumber(lua_, static_cast<double>(index));
      push_value();
      if (type == '%') push_value();
      if (type == '~') lua_pushboolean(lua_, 1);
      lua_rawset(lua_, -3);
    }
    if (type != '*') wrap_lua_value(lua_, type == '%' ? "map" : "set");
  }

  // The text begins with a format of three letters and a colon.
  void push_verbatim(std::string_view text) {
    if (text.size() < 4) return fail();
    push_lua_text(lua_, text.substr(4));
    wrap_lua_value(lua_, "string");
    push_lua_text(lua_, text.substr(0, 3));
    lua_setfield(lua_, -2, "format");
    wrap_lua_value(lua_, "verbatim_string");
  }

  // Also removes the line break that follows.
  std::string_view take(size_t size) {
    if (rest_.size() < 2 || size > rest_.size() - 2) fail();
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size + 2);
    return taken;
  }

  void fail() { luaL_error(lua_, "a command gave a reply that scripts can't read"); }

  lua_State* lua_;
  std::string_view rest_;
};

class LuaReplyWriter {
 public:
  LuaReplyWriter(lua_State* lua, RespVersion script_version, RespWriter& out)
      : lua_(lua), script_version_(script_version), out_(out) {}

  // Writes the value on top of the stack, and pops it.
  void write_value(int depth) {
    spend_lua_steps(lua_, 1);
    const int value = lua_gettop(lua_);
    const int type = lua_type(lua_, value);
    if (type == LUA_TSTRING) {
      out_.bulk(admit_text());
    } else if (type == LUA_TNUMBER) {
      out_.integer(truncated(lua_tonumber(lua_, value)));
    } else if (type == LUA_TBOOLEAN) {
      write_boolean(lua_toboolean(lua_, value) != 0);
    } else if (type == LUA_TTABLE) {
      write_table(value, depth + 1);
    } else {
      out_.null();
    }
    require_room(0);
    lua_settop(lua_, value - 1);
  }

 private:
  // Numbers that don't fit become the lowest integer, as in Redis on x86-64.
  static int64_t truncated(double number) {
    return number >= -0x1p63 && number < 0x1p63 ? static_cast<int64_t>(number)
                                                : std::numeric_limits<int64_t>::min();
  }

  void write_boolean(bool value) {
    if (script_version_ == RespVersion::k2) return value ? out_.integer(1) : out_.null();
    if (out_.version() == RespVersion::k2) return out_.integer(value ? 1 : 0);
    out_.encoded(value ? "#t\r\n" : "#f\r\n");
  }

  void write_table(int table, int depth) {
    if (depth > kLuaReplyDepthMax)
      luaL_error(lua_, "the script's reply is cyclic, or exceeds the limit of %d nested tables",
                 kLuaReplyDepthMax);
    luaL_checkstack(lua_, kLuaSlotsPerLevel, "in the script's reply");
    if (push_field(table, "err", LUA_TSTRING)) return out_.error(admit_line());
    if (push_field(table, "ok", LUA_TSTRING)) return out_.simple(admit_line());
    if (push_field(table, "double", LUA_TNUMBER))
      return write_number(",", LuaNumberText(lua_tonumber(lua_, -1)).view());
    if (push_field(table, "big_number", LUA_TSTRING)) return write_number("(", admit_text());
    if (push_field(table, "verbatim_string", LUA_TTABLE) && write_verbatim(lua_gettop(lua_))) return;
    if (push_field(table, "map", LUA_TTABLE)) return write_entries(true, depth);
    if (push_field(table, "set", LUA_TTABLE)) return write_entries(false, depth);
    write_array(table, depth);
  }

  // RESP2 has strings for the kinds of number that RESP3 has added.
  void write_number(std::string_view type, std::string_view digits) {
    if (digits.contains('\r') || digits.contains('\n'))
      luaL_error(lua_, "a big_number in the script's reply has a line break");
    if (out_.version() == RespVersion::k2) return out_.bulk(digits);
    for (const std::string_view part : {type, digits, std::string_view("\r\n")}) out_.encoded(part);
  }

  bool write_verbatim(int table) {
    if (!push_field(table, "format", LUA_TSTRING)) return false;
    const std::string_view format = lua_tostring(lua_, -1);
    if (!push_field(table, "string", LUA_TSTRING)) return false;
    const std::string_view text = admit_text();
    if (out_.version() == RespVersion::k2) {
      out_.bulk(text);
      return true;
    }
    std::array<char, 4> prefix = {' ', ' ', ' ', ':'};
    format.copy(prefix.data(), 3);
    write_number("=", LuaNumberText(static_cast<double>(prefix.size() + text.size())).view());
    out_.encoded({prefix.data(), prefix.size()});
    out_.encoded(text);
    out_.encoded("\r\n");
    spend_lua_steps(lua_, format.size() / kLuaCopiedBytesPerStep);
    return true;
  }

  // Writes the table on top of the stack as a map, or its keys as a set.
  void write_entries(bool is_map, int depth) {
    const int table = lua_gettop(lua_);
    size_t count = 0;
    for (lua_pushnil(lua_); lua_next(lua_, table) != 0; lua_pop(lua_, 1)) {
      spend_lua_steps(lua_, 1);
      ++count;
    }
    is_map ? out_.map(count) : out_.set(count);
    for (lua_pushnil(lua_); lua_next(lua_, table) != 0; lua_settop(lua_, table + 1)) {
      lua_pushvalue(lua_, -2);
      write_value(depth);
      if (is_map) write_value(depth);
    }
  }

  // The first nil ends the array.
  void write_array(int table, int depth) {
    int count = 0;
    for (lua_rawgeti(lua_, table, 1); !lua_isnil(lua_, -1); lua_rawgeti(lua_, table, ++count + 1)) {
      spend_lua_steps(lua_, 1);
      lua_pop(lua_, 1);
    }
    out_.array(static_cast<size_t>(count));
    for (int index = 1; index <= count; ++index) {
      lua_rawgeti(lua_, table, index);
      write_value(depth);
    }
  }

  // Pushes the field only if it has that type.
  bool push_field(int table, const char* name, int type) {
    if (push_raw_lua_field(lua_, table, name) == type) return true;
    lua_pop(lua_, 1);
    return false;
  }

  // Returns the string on top of the stack, if the reply has room for it.
  std::string_view admit_text() {
    const std::string_view text = lua_text_at(lua_, -1);
    require_room(text.size());
    return text;
  }

  // Redis ends a status or an error at a zero byte.
  std::string_view admit_line() {
    const std::string_view line = lua_tostring(lua_, -1);
    require_room(line.size());
    return line;
  }

  void require_room(size_t bytes) {
    LuaState& state = LuaState::of(lua_);
    if (out_.bytes() + bytes > state.limits().reply_bytes) state.stop(LuaState::Limit::kReply);
  }

  lua_State* lua_;
  RespVersion script_version_;
  RespWriter& out_;
};

}  // namespace

LuaNumberText::LuaNumberText(double number) {
  char* begin = digits_.data();
  const char* end = std::to_chars(begin, begin + digits_.size(), number, std::chars_format::general, 17).ptr;
  size_ = static_cast<size_t>(end - begin);
}

void push_lua_error_reply(lua_State* lua, std::string_view text) {
  spend_lua_steps(lua, text.size() / kLuaCopiedBytesPerStep);
  while (text.ends_with('\r') || text.ends_with('\n')) text.remove_suffix(1);
  lua_pushstring(lua, !text.contains(' ') ? "ERR " : "");
  push_lua_text(lua, text);
  lua_concat(lua, 2);
  wrap_lua_value(lua, "err");
}

void wrap_lua_value(lua_State* lua, const char* name) {
  lua_createtable(lua, 0, 1);
  lua_insert(lua, -2);
  lua_setfield(lua, -2, name);
}

void push_lua_reply(lua_State* lua, std::string_view encoded) {
  spend_lua_steps(lua, encoded.size() / kLuaCopiedBytesPerStep);
  LuaReplyReader(lua, encoded).push_value();
}

void write_lua_reply(lua_State* lua, RespVersion script_version, RespWriter& out) {
  LuaReplyWriter(lua, script_version, out).write_value(0);
}

}  // namespace ringkv
