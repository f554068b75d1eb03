// The patterns of KEYS and SCAN, with the rules of Redis: *, ?, [a-z], [^a-z], and \ before a literal byte.
//
// The matcher never backtracks. All partial matches advance together as bits (the shift-and algorithm), so
// each byte of a text takes one step for every 64 bytes of the pattern.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"

namespace ringkv {

class Glob {
 public:
  static constexpr size_t kPatternBytesMax = size_t{16} << 10;

  // Matches everything.
  Glob() = default;
  // Fails only if the pattern is too long.
  static Result<Glob> from(std::string_view pattern);

  bool matches(std::string_view text) const;
  // Every text that matches begins with this prefix.
  const std::string& literal_prefix() const { return prefix_; }

 private:
  std::string prefix_;
  // An element is a part of the pattern after the prefix that matches one byte. In the sets of bits, bit i
  // stands for the state in which i elements have matched.
  size_t elements_ = 0;
  std::vector<uint64_t> stars_ = {1};  // the states that stay active on any byte
  std::vector<uint64_t> advances_;     // for each byte value, the states that it advances
  bool takes_empty_text_ = true;
};

}  // namespace ringkv
