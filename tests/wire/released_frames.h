// Reads the frames that the codecs of a release have written.
//
// A file has one frame in each line: its kind, a blank, and its bytes in hex. These files stand for running
// programs, so never write them again to make a test pass.
#pragma once

#include <fstream>
#include <string>
#include <vector>

#include "tests/source_tree.h"
#include "wire/frame.h"

namespace ringkv {

// `path` begins in tests/wire/.
inline std::vector<std::string> released_frames(const std::string& path, const std::string& wanted_kind) {
  std::ifstream file(std::string(source_tree()) + "/tests/wire/" + path);
  std::vector<std::string> frames;
  for (std::string kind, digits; file >> kind >> digits;) {
    if (kind != wanted_kind) continue;
    std::string& frame = frames.emplace_back();
    for (size_t at = 0; at < digits.size(); at += 2)
      frame += static_cast<char>(std::stoi(digits.substr(at, 2), nullptr, 16));
  }
  return frames;
}

inline Frame frame_at_start(const std::string& bytes) {
  return read_frame(bytes, kFrameBytesMax)->value_or(Frame());
}

}  // namespace ringkv
