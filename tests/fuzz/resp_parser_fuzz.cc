// libFuzzer: any bytes from a Redis client give the same commands and the same error, however they are cut.
//
// The first byte says whether the client has authenticated, and how long the pieces are.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "base/text.h"
#include "wire/resp/resp_parser.h"

namespace ringkv {
namespace {

struct Parsed {
  std::vector<RespArguments> commands;
  std::string error;

  friend bool operator==(const Parsed&, const Parsed&) = default;
};

Parsed parse(std::string_view bytes, size_t piece_bytes, bool authenticated) {
  RespParser parser;
  Parsed parsed;
  size_t arrived = 0;  // since the last command
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, piece_bytes);
    const Result<size_t> used = parser.read(piece, authenticated);
    if (!used.ok()) {
      parsed.error = used.status().message();
      CHECK(parsed.error.starts_with("Protocol error: "));
      break;
    }
    CHECK(*used > 0 && (*used == piece.size() || (*used < piece.size() && parser.has_command())));
    bytes.remove_prefix(*used);
    arrived += *used;
    CHECK(parser.held_bytes() <= arrived * (1 + sizeof(std::string)));
    if (!parser.has_command()) continue;
    const RespArguments& command = parsed.commands.emplace_back(parser.take());
    CHECK(!command.empty() && command.size() <= kRespArgumentsMax && parser.held_bytes() == 0);
    arrived = 0;
  }
  return parsed;
}

std::string as_arrays(const std::vector<RespArguments>& commands) {
  std::string bytes;
  for (const RespArguments& command : commands) {
    bytes += cat("*", command.size(), "\r\n");
    for (const std::string& argument : command) bytes += cat("$", argument.size(), "\r\n", argument, "\r\n");
  }
  return bytes;
}

void check_stream(std::string_view bytes, size_t piece_bytes, bool authenticated) {
  const Parsed whole = parse(bytes, std::string_view::npos, authenticated);
  CHECK(parse(bytes, piece_bytes, authenticated) == whole);
  const Parsed again = parse(as_arrays(whole.commands), std::string_view::npos, true);
  CHECK(again.error.empty() && again.commands == whole.commands);
}

}  // namespace
}  // namespace ringkv

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  ringkv::check_stream({reinterpret_cast<const char*>(data) + 1, size - 1}, 1 + data[0] / 2,
                       data[0] % 2 == 0);
  return 0;
}
