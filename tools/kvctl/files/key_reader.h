// Reads keys in either form that scan prints: one a line with \xHH escapes, or raw with a zero byte after
// each.
//
// Escaped lines never contain a zero byte, and raw output has one right after its first key. So the input is
// raw if there is a zero byte within the length of the longest key.
#pragma once

#include <cstddef>
#include <cstdint>
#include <istream>
#include <optional>
#include <string>

#include "ringkv/status.h"

namespace ringkv::tools {

class KeyReader {
 public:
  // `raw`: the input is known to be raw, even if it has no zero byte.
  KeyReader(std::istream& in, bool raw) : in_(in), raw_(raw) {}

  // Returns nothing at the end of the input. Empty entries are skipped. An error names the entry's number.
  Result<std::optional<std::string>> next();

 private:
  void read_more();
  Status bad_entry(StatusCode code, const std::string& why) const;

  std::istream& in_;
  bool raw_;
  bool begun_ = false;
  std::string buffer_;
  size_t taken_ = 0;  // of the buffer
  uint64_t entries_ = 0;
};

}  // namespace ringkv::tools
