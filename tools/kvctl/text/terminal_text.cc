#include "tools/kvctl/text/terminal_text.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <clocale>
#include <cstdlib>
#include <cwchar>
#include <optional>
#include <utility>

#include "ringkv/text.h"

namespace ringkv::tools {
namespace {

constexpr size_t kEscapeBytes = 4;
constexpr size_t kCharacterBytesMax = 4;

// The C library calls many of these printable, but they are blank or change how other text is drawn. They are
// Unicode's format characters, separators, private use areas and default ignorable code points, and the
// blank Braille pattern. console/format.js hides the same.
constexpr std::array<std::pair<wchar_t, wchar_t>, 32> kHiddenRanges = {{
    {0x80, 0xa0},       {0xad, 0xad},         {0x34f, 0x34f},     {0x600, 0x605},     {0x61c, 0x61c},
    {0x6dd, 0x6dd},     {0x70f, 0x70f},       {0x890, 0x891},     {0x8e2, 0x8e2},     {0x115f, 0x1160},
    {0x1680, 0x1680},   {0x17b4, 0x17b5},     {0x180b, 0x180f},   {0x2000, 0x200f},   {0x2028, 0x202f},
    {0x205f, 0x206f},   {0x2800, 0x2800},     {0x3000, 0x3000},   {0x3164, 0x3164},   {0xe000, 0xf8ff},
    {0xfe00, 0xfe0f},   {0xfeff, 0xfeff},     {0xffa0, 0xffa0},   {0xfff0, 0xfffb},   {0x110bd, 0x110bd},
    {0x110cd, 0x110cd}, {0x13430, 0x1343f},   {0x1bca0, 0x1bca3}, {0x1d173, 0x1d17a}, {0xe0000, 0xe0fff},
    {0xf0000, 0xfffff}, {0x100000, 0x10ffff},
}};

struct TerminalCharacter {
  wchar_t code = 0;
  size_t bytes = 0;
  size_t columns = 0;  // 0: it combines with the character before it
};

// Returns nothing unless the bytes begin with a character that the C library can print.
std::optional<TerminalCharacter> first_character(std::string_view bytes) {
  static const auto utf8 = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  if (utf8 == nullptr || bytes.empty()) return std::nullopt;
  const auto previous = ::uselocale(utf8);
  wchar_t code = 0;
  std::mbstate_t state{};
  const size_t length = std::mbrtowc(&code, bytes.data(), bytes.size(), &state);
  const int columns = length == 0 || length > kCharacterBytesMax ? -1 : ::wcwidth(code);
  ::uselocale(previous);
  if (columns < 0) return std::nullopt;
  return TerminalCharacter{code, length, static_cast<size_t>(columns)};
}

// A combining mark would be drawn onto a quote or an escape, so it is shown only after a letter or the like.
bool is_visible(const TerminalCharacter& character, bool follows_letter) {
  const auto hides = [&](const auto& range) {
    return character.code >= range.first && character.code <= range.second;
  };
  return character.bytes > 1 && (character.columns > 0 || follows_letter) &&
         std::none_of(kHiddenRanges.begin(), kHiddenRanges.end(), hides);
}

// The bytes of the escapes that the text begins with, as far as they may belong to one character.
std::string leading_escaped_bytes(std::string_view text) {
  std::string bytes;
  while (bytes.size() < kCharacterBytesMax && text.size() >= kEscapeBytes && text.starts_with("\\x")) {
    const std::optional<uint64_t> byte = from_hex(text.substr(2, 2));
    if (!byte) break;
    bytes.push_back(static_cast<char>(*byte));
    text.remove_prefix(kEscapeBytes);
  }
  return bytes;
}

// Containers and services often set no locale at all, and their terminals show UTF-8.
bool is_utf8_terminal(int descriptor) {
  if (::isatty(descriptor) == 0) return false;
  for (const char* variable : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    const char* value = std::getenv(variable);
    if (value == nullptr || *value == '\0') continue;
    const std::string locale = lower_case(value);
    return locale.contains("utf-8") || locale.contains("utf8");
  }
  return true;
}

}  // namespace

std::string readable(std::string_view escaped_text) {
  std::string text;
  bool follows_letter = false;
  while (!escaped_text.empty()) {
    const std::string bytes = leading_escaped_bytes(escaped_text);
    const std::optional<TerminalCharacter> character = first_character(bytes);
    if (character && is_visible(*character, follows_letter)) {
      text.append(bytes, 0, character->bytes);
      escaped_text.remove_prefix(character->bytes * kEscapeBytes);
      follows_letter = true;
      continue;
    }
    const char first = escaped_text.front();
    follows_letter = (first >= 'a' && first <= 'z') || (first >= 'A' && first <= 'Z');
    const size_t kept = bytes.empty() ? 1 : kEscapeBytes;
    text += escaped_text.substr(0, kept);
    escaped_text.remove_prefix(kept);
  }
  return text;
}

std::string for_standard_output(std::string escaped_text) {
  static const bool is_for_a_person = is_utf8_terminal(STDOUT_FILENO);
  if (is_for_a_person) return readable(escaped_text);
  return escaped_text;
}

std::string for_standard_error(std::string escaped_text) {
  static const bool is_for_a_person = is_utf8_terminal(STDERR_FILENO);
  if (is_for_a_person) return readable(escaped_text);
  return escaped_text;
}

size_t terminal_columns(std::string_view text) {
  size_t columns = 0;
  while (!text.empty()) {
    const TerminalCharacter character = first_character(text).value_or(TerminalCharacter{0, 1, 1});
    columns += character.columns;
    text.remove_prefix(character.bytes);
  }
  return columns;
}

}  // namespace ringkv::tools
