#include "ports/redis/glob.h"

#include <algorithm>
#include <bitset>

#include "base/text.h"

namespace ringkv {
namespace {

constexpr size_t kByteValues = 256;
constexpr size_t kWordBits = 64;
using ByteSet = std::bitset<kByteValues>;

// Each of these removes what it has read from `rest`.
unsigned char take_literal(std::string_view& rest) {
  if (rest.size() >= 2 && rest[0] == '\\') rest.remove_prefix(1);
  const auto byte = static_cast<unsigned char>(rest[0]);
  rest.remove_prefix(1);
  return byte;
}

// A class that isn't closed ends with the pattern.
ByteSet take_class(std::string_view& rest) {
  const bool is_negated = rest.starts_with("[^");
  rest.remove_prefix(is_negated ? 2 : 1);
  ByteSet bytes;
  while (!rest.empty() && rest[0] != ']') {
    if (rest.size() < 3 || rest[0] == '\\' || rest[1] != '-') {
      bytes.set(take_literal(rest));
      continue;
    }
    const size_t from = static_cast<unsigned char>(rest[0]);
    const size_t to = static_cast<unsigned char>(rest[2]);
    for (size_t byte = std::min(from, to); byte <= std::max(from, to); ++byte) bytes.set(byte);
    rest.remove_prefix(3);
  }
  if (!rest.empty()) rest.remove_prefix(1);
  return is_negated ? ~bytes : bytes;
}

ByteSet take_element(std::string_view& rest) {
  if (rest[0] == '[') return take_class(rest);
  if (rest[0] != '?') return ByteSet().set(take_literal(rest));
  rest.remove_prefix(1);
  return ~ByteSet();
}

}  // namespace

Result<Glob> Glob::from(std::string_view pattern) {
  if (pattern.size() > kPatternBytesMax)
    return too_large(cat("a pattern has ", pattern.size(), " bytes, and the limit is ", kPatternBytesMax));
  Glob glob;
  // In Redis, "**" doesn't match an empty text.
  glob.takes_empty_text_ = pattern.empty() || pattern == "*";
  std::string_view rest = pattern;
  while (!rest.empty() && rest[0] != '*' && rest[0] != '?' && rest[0] != '[')
    glob.prefix_ += static_cast<char>(take_literal(rest));
  const size_t words = rest.size() / kWordBits + 1;
  glob.stars_.assign(words, 0);
  glob.advances_.assign(words * kByteValues, 0);
  while (!rest.empty()) {
    const size_t word = glob.elements_ / kWordBits;
    const uint64_t bit = uint64_t{1} << glob.elements_ % kWordBits;
    if (rest[0] == '*') {
      glob.stars_[word] |= bit;
      rest.remove_prefix(1);
      continue;
    }
    const ByteSet bytes = take_element(rest);
    for (size_t byte = 0; byte < kByteValues; ++byte) {
      if (bytes[byte]) glob.advances_[byte * words + word] |= bit;
    }
    ++glob.elements_;
  }
  return glob;
}

bool Glob::matches(std::string_view text) const {
  if (text.empty()) return takes_empty_text_;
  if (!text.starts_with(prefix_) || text.size() < prefix_.size() + elements_) return false;
  text.remove_prefix(prefix_.size());
  if (elements_ == 0) return text.empty() || stars_[0] != 0;
  const size_t words = stars_.size();
  std::vector<uint64_t> states(elements_ / kWordBits + 1);
  states[0] = 1;
  for (const char byte : text) {
    const uint64_t* advances = &advances_[static_cast<unsigned char>(byte) * words];
    uint64_t carry = 0;
    for (size_t word = 0; word < states.size(); ++word) {
      const uint64_t advancing = states[word] & advances[word];
      states[word] = (states[word] & stars_[word]) | advancing << 1 | carry;
      carry = advancing >> (kWordBits - 1);
    }
  }
  return (states.back() >> elements_ % kWordBits & 1) != 0;
}

}  // namespace ringkv
