// Text with one "NAME VALUE" a line. A value may be empty, and has \xHH for bytes that are not printable.
#pragma once

#include <map>
#include <sstream>
#include <string>

#include "base/text.h"

namespace ringkv {

inline std::string encode_named_lines(const std::map<std::string, std::string>& values) {
  std::string text;
  for (const auto& [name, value] : values) text += cat(name, " ", escaped(value), "\n");
  return text;
}

inline std::map<std::string, std::string> decode_named_lines(const std::string& text) {
  std::map<std::string, std::string> values;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const size_t blank = line.find(' ');
    if (blank != std::string::npos) values[line.substr(0, blank)] = unescaped(line.substr(blank + 1));
  }
  return values;
}

}  // namespace ringkv
