#include "ports/redis/scripts/lua_pattern.h"

#include <bitset>
#include <optional>

namespace ringkv {
namespace {

// Whether `byte` matches '%' followed by `name`. A name that is no class stands for itself.
bool is_in_lua_class(unsigned char byte, unsigned char name) {
  const auto between = [byte](char first, char last) { return byte >= first && byte <= last; };
  const bool is_letter = between('a', 'z') || between('A', 'Z');
  const bool is_digit = between('0', '9');
  const bool is_complement = name >= 'A' && name <= 'Z';
  switch (is_complement ? name - 'A' + 'a' : name) {
    case 'a':
      return is_complement != is_letter;
    case 'c':
      return is_complement != (byte < ' ' || byte == 0x7f);
    case 'd':
      return is_complement != is_digit;
    case 'l':
      return is_complement != between('a', 'z');
    case 'p':
      return is_complement != (between('!', '~') && !is_letter && !is_digit);
    case 's':
      return is_complement != (byte == ' ' || between('\t', '\r'));
    case 'u':
      return is_complement != between('A', 'Z');
    case 'w':
      return is_complement != (is_letter || is_digit);
    case 'x':
      return is_complement != (is_digit || between('a', 'f') || between('A', 'F'));
    case 'z':
      return is_complement != (byte == 0);
    default:
      return byte == name;
  }
}

// `members` is the text between the brackets of a set, without a leading '^'.
bool is_in_lua_set(unsigned char byte, std::string_view members) {
  for (size_t i = 0; i < members.size(); ++i) {
    const unsigned char first = members[i];
    if (first == '%') {
      // A range such as "a-%" can leave a '%' at the end. It then escapes the closing bracket.
      if (is_in_lua_class(byte, ++i < members.size() ? members[i] : ']')) return true;
    } else if (i + 2 < members.size() && members[i + 1] == '-') {
      i += 2;
      if (byte >= first && byte <= static_cast<unsigned char>(members[i])) return true;
    } else if (byte == first) {
      return true;
    }
  }
  return false;
}

// `item` is the part of a pattern that stands for one byte: a literal, '.', a class or a set.
bool is_in_lua_item(unsigned char byte, std::string_view item) {
  if (item[0] == '%') return is_in_lua_class(byte, item[1]);
  if (item[0] != '[') return item[0] == '.' || byte == static_cast<unsigned char>(item[0]);
  const bool is_complement = item[1] == '^';
  item.remove_prefix(is_complement ? 2 : 1);
  item.remove_suffix(1);
  return is_complement != is_in_lua_set(byte, item);
}

// A backtracking matcher. Like Lua, it notices a fault in the pattern only when it gets there.
//
// A function that returns bool says whether its part has matched. After a fault, or when the steps are used
// up, every call of spend() fails, so all open alternatives end at once.
class LuaMatcher {
 public:
  // How far the subject and the pattern have been consumed.
  struct Cursor {
    size_t subject = 0;
    size_t pattern = 0;
  };

  LuaMatcher(std::string_view subject, std::string_view pattern, uint64_t& steps, LuaMatch& match)
      : subject_(subject), pattern_(pattern), steps_(steps), match_(match) {}

  bool match_rest(Cursor at, size_t depth) {
    if (depth > kLuaPatternDepthMax) return refuse("pattern too complex");
    while (spend(1)) {
      const char symbol = symbol_at(at.pattern);
      const char next = symbol_at(at.pattern + 1);
      if (symbol == '\0') return accept(at);
      if (symbol == '$' && next == '\0') return at.subject == subject_.size() && accept(at);
      if (symbol == '(') return open_capture(at, depth);
      if (symbol == ')') return close_capture(at, depth);
      if (symbol == '%' && (next == 'b' || next == 'f' || is_in_lua_class(next, 'd'))) {
        if (!take_escape(next, at)) return false;
        continue;
      }
      const std::optional<std::string_view> item = take_item(at);
      if (!item) return false;
      if (std::string_view("?*+-").find(symbol_at(at.pattern)) != std::string_view::npos)
        return match_repeated(*item, at, depth);
      if (!has_item_at(at.subject++, *item)) return false;
    }
    return false;
  }

 private:
  static constexpr size_t kComparedBytesPerStep = 8;

  // In Lua 5.1 a zero byte ends the pattern.
  char symbol_at(size_t index) const { return index < pattern_.size() ? pattern_[index] : '\0'; }

  bool spend(uint64_t steps) {
    if (match_.outcome != LuaMatch::Outcome::kNotFound) return false;
    if (steps > steps_) {
      steps_ = 0;
      match_.outcome = LuaMatch::Outcome::kOutOfSteps;
      return false;
    }
    steps_ -= steps;
    return true;
  }

  bool refuse(const char* error) {
    match_.outcome = LuaMatch::Outcome::kBadPattern;
    match_.error = error;
    return false;
  }

  bool accept(Cursor at) {
    if (is_open_.any()) return refuse("unfinished capture");
    match_.outcome = LuaMatch::Outcome::kFound;
    match_.end = at.subject;
    return true;
  }

  std::optional<std::string_view> take_item(Cursor& at) {
    const size_t begin = at.pattern;
    const bool is_set = symbol_at(begin) == '[';
    if (is_set) at.pattern += symbol_at(begin + 1) == '^' ? 2 : 1;
    // The first member of a set may be ']'.
    do {
      if (symbol_at(at.pattern) == '%') ++at.pattern;
      if (symbol_at(at.pattern++) == '\0') {
        refuse(is_set ? "malformed pattern (missing ']')" : "malformed pattern (ends with '%')");
        return std::nullopt;
      }
    } while (is_set && symbol_at(at.pattern) != ']');
    if (is_set) ++at.pattern;
    if (!spend((at.pattern - begin) / kComparedBytesPerStep)) return std::nullopt;
    return pattern_.substr(begin, at.pattern - begin);
  }

  bool has_item_at(size_t index, std::string_view item) {
    return index < subject_.size() && spend(item.size() / kComparedBytesPerStep) &&
           is_in_lua_item(subject_[index], item);
  }

  // The cursor is at the quantifier.
  bool match_repeated(std::string_view item, Cursor at, size_t depth) {
    const char quantifier = symbol_at(at.pattern++);
    if (quantifier == '-') {
      while (!match_rest(at, depth + 1))
        if (!has_item_at(at.subject++, item)) return false;
      return true;
    }
    const size_t count_min = quantifier == '+' ? 1 : 0;
    const size_t count_max = quantifier == '?' ? 1 : subject_.size();
    size_t count = 0;
    while (count < count_max && spend(1) && has_item_at(at.subject + count, item)) ++count;
    for (size_t tries = count + 1; tries > count_min; --tries)
      if (match_rest({at.subject + tries - 1, at.pattern}, depth + 1)) return true;
    return false;
  }

  bool open_capture(Cursor at, size_t depth) {
    const size_t index = match_.capture_count;
    if (index == kLuaCapturesMax) return refuse("too many captures");
    const bool is_position = symbol_at(at.pattern + 1) == ')';
    match_.captures[index] = {.begin = at.subject, .is_position = is_position};
    match_.capture_count = index + 1;
    is_open_[index] = !is_position;
    if (match_rest({at.subject, at.pattern + (is_position ? 2 : 1)}, depth + 1)) return true;
    match_.capture_count = index;
    is_open_[index] = false;
    return false;
  }

  bool close_capture(Cursor at, size_t depth) {
    if (is_open_.none()) return refuse("invalid pattern capture");
    size_t index = match_.capture_count - 1;
    while (!is_open_[index]) --index;
    match_.captures[index].size = at.subject - match_.captures[index].begin;
    is_open_[index] = false;
    if (match_rest({at.subject, at.pattern + 1}, depth + 1)) return true;
    is_open_[index] = true;
    return false;
  }

  bool take_escape(char name, Cursor& at) {
    at.pattern += 2;
    if (name == 'b') return take_balanced(at);
    if (name == 'f') return take_frontier(at);
    return take_back_reference(name - '0', at);
  }

  bool take_balanced(Cursor& at) {
    const char opener = symbol_at(at.pattern++);
    const char closer = symbol_at(at.pattern++);
    if (opener == '\0' || closer == '\0') return refuse("unbalanced pattern");
    if (at.subject == subject_.size() || subject_[at.subject++] != opener) return false;
    for (size_t unclosed = 1; unclosed > 0; ++at.subject) {
      if (at.subject == subject_.size() || !spend(1)) return false;
      if (subject_[at.subject] == closer) {
        --unclosed;
      } else if (subject_[at.subject] == opener) {
        ++unclosed;
      }
    }
    return true;
  }

  bool take_frontier(Cursor& at) {
    if (symbol_at(at.pattern) != '[') return refuse("missing '[' after '%f' in pattern");
    const std::optional<std::string_view> set = take_item(at);
    const char before = at.subject > 0 ? subject_[at.subject - 1] : '\0';
    const char after = at.subject < subject_.size() ? subject_[at.subject] : '\0';
    return set && !is_in_lua_item(before, *set) && is_in_lua_item(after, *set);
  }

  bool take_back_reference(size_t number, Cursor& at) {
    if (number == 0 || number > match_.capture_count || is_open_[number - 1])
      return refuse("invalid capture index");
    const LuaCapture& capture = match_.captures[number - 1];
    if (capture.is_position || capture.size > subject_.size() - at.subject) return false;
    const std::string_view candidate = subject_.substr(at.subject, capture.size);
    at.subject += capture.size;
    return spend(capture.size / kComparedBytesPerStep) &&
           candidate == subject_.substr(capture.begin, capture.size);
  }

  const std::string_view subject_;
  const std::string_view pattern_;
  uint64_t& steps_;
  LuaMatch& match_;
  std::bitset<kLuaCapturesMax> is_open_;
};

}  // namespace

LuaMatch match_lua_pattern_at(std::string_view subject, size_t position, std::string_view pattern,
                              uint64_t& steps) {
  LuaMatch match;
  match.begin = position;
  if (position <= subject.size()) LuaMatcher(subject, pattern, steps, match).match_rest({position, 0}, 0);
  return match;
}

}  // namespace ringkv
