#include "base/text.h"

#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <numeric>

namespace ringkv {
namespace {

constexpr size_t kDisplayedBytesMax = 64;
// OpenSSL counts in int, so it gets long base64 in pieces. A group is three bytes, or four digits.
constexpr size_t kBase64PieceGroups = size_t{1} << 20;

size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), size_t{0});
  for (size_t i = 1; i <= a.size(); ++i) {
    size_t diagonal = row[0];
    row[0] = i;
    for (size_t j = 1; j <= b.size(); ++j) {
      const size_t replaced = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, replaced});
    }
  }
  return row.back();
}

}  // namespace

std::string hex(uint64_t value) {
  std::string digits(16, '0');
  for (auto digit = digits.rbegin(); value != 0; ++digit, value >>= 4)
    *digit = "0123456789abcdef"[value & 15];
  return digits;
}

std::optional<uint64_t> from_hex(std::string_view digits) {
  if (digits.empty() || digits.size() > 16) return std::nullopt;
  uint64_t value = 0;
  for (const char c : digits) {
    const bool decimal = c >= '0' && c <= '9';
    const bool letter = (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
    if (!decimal && !letter) return std::nullopt;
    value = value << 4 | static_cast<uint64_t>(decimal ? c - '0' : (c | 0x20) - 'a' + 10);
  }
  return value;
}

std::string escaped(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  text.reserve(bytes.size());
  for (const char c : bytes) {
    const auto byte = static_cast<uint8_t>(c);
    if (byte >= 0x20 && byte < 0x7F && c != '\\') {
      text.push_back(c);
    } else {
      text += {'\\', 'x', kDigits[byte >> 4], kDigits[byte & 0xF]};
    }
  }
  return text;
}

std::string unescaped(std::string_view text) {
  constexpr size_t kEscapeBytes = 4;
  std::string bytes;
  while (!text.empty()) {
    const bool may_be_escape = text.size() >= kEscapeBytes && text.starts_with("\\x");
    const std::optional<uint64_t> byte = may_be_escape ? from_hex(text.substr(2, 2)) : std::nullopt;
    bytes.push_back(byte ? static_cast<char>(*byte) : text.front());
    text.remove_prefix(byte ? kEscapeBytes : 1);
  }
  return bytes;
}

std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return lower;
}

std::string_view without_blanks(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  const size_t first = text.find_first_not_of(kBlanks);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(kBlanks) - first + 1);
}

std::string display_key(std::string_view key) {
  if (key.size() <= kDisplayedBytesMax) return "'" + escaped(key) + "'";
  return "'" + escaped(key.substr(0, kDisplayedBytesMax)) + "…' (" + std::to_string(key.size()) + " bytes)";
}

std::string base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '\0');
  auto* out = reinterpret_cast<unsigned char*>(text.data());
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, 3 * kBase64PieceGroups);
    // OpenSSL adds a zero byte. The last one lands on the string's own terminator.
    out += EVP_EncodeBlock(out, reinterpret_cast<const unsigned char*>(piece.data()),
                           static_cast<int>(piece.size()));
    bytes.remove_prefix(piece.size());
  }
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  // OpenSSL reads '=' as a zero digit wherever it stands.
  const size_t padding = text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0;
  if (text.find('=') < text.size() - padding) return std::nullopt;
  std::string bytes(text.size() / 4 * 3, '\0');
  auto* out = reinterpret_cast<unsigned char*>(bytes.data());
  while (!text.empty()) {
    const std::string_view piece = text.substr(0, 4 * kBase64PieceGroups);
    const int length = static_cast<int>(piece.size());
    const int decoded = EVP_DecodeBlock(out, reinterpret_cast<const unsigned char*>(piece.data()), length);
    // OpenSSL skips blanks at both ends, and then returns fewer bytes.
    if (decoded != length / 4 * 3) return std::nullopt;
    out += decoded;
    text.remove_prefix(piece.size());
  }
  bytes.erase(bytes.size() - padding);
  return bytes;
}

std::string human_bytes(uint64_t bytes) {
  constexpr std::array<const char*, 5> kUnits = {"bytes", "KiB", "MiB", "GiB", "TiB"};
  double value = static_cast<double>(bytes);
  size_t unit = 0;
  while (value >= 1024 && unit + 1 < kUnits.size()) {
    value /= 1024;
    ++unit;
  }
  std::array<char, 32> text{};
  const bool whole = value == static_cast<double>(static_cast<uint64_t>(value));
  std::snprintf(text.data(), text.size(), whole ? "%.0f %s" : "%.1f %s", value, kUnits.at(unit));
  return text.data();
}

std::string short_list(const std::vector<std::string>& names, std::string_view last_separator) {
  constexpr size_t kCompleteMax = 12;
  constexpr size_t kShownOfMore = 8;
  if (names.empty()) return "none";
  const size_t shown = names.size() <= kCompleteMax ? names.size() : kShownOfMore;
  std::string text = names.front();
  for (size_t i = 1; i < shown; ++i)
    text.append(i + 1 == names.size() ? last_separator : ", ").append(names[i]);
  return shown == names.size() ? text : cat(text, " and ", names.size() - shown, " more");
}

std::optional<std::string> nearest(std::string_view word, const std::vector<std::string>& candidates) {
  std::optional<std::string> best;
  size_t best_distance = word.size() / 3 + 2;
  for (const std::string& candidate : candidates) {
    const size_t distance = edit_distance(word, candidate);
    if (distance < best_distance) {
      best_distance = distance;
      best = candidate;
    }
  }
  return best;
}

}  // namespace ringkv
