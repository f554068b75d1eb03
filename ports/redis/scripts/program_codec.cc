#include "ports/redis/scripts/program_codec.h"

#include <cstddef>
#include <cstdint>

#include "base/bytes.h"

namespace ringkv {

std::string encode_resp_program(const RespArguments& arguments, RespVersion version) {
  std::string bytes;
  ByteWriter out(bytes);
  out.u8(static_cast<uint8_t>(version));
  out.varint(arguments.size());
  for (const std::string& argument : arguments) out.string(argument);
  return bytes;
}

std::optional<RespProgram> decode_resp_program(std::string_view bytes) {
  ByteReader in(bytes);
  const uint8_t version = in.u8();
  const size_t count = in.count(1);
  if ((version != 2 && version != 3) || count == 0 || count > kRespArgumentsMax) return std::nullopt;
  RespProgram program{RespArguments(count), static_cast<RespVersion>(version)};
  for (std::string& argument : program.arguments) argument = in.string(kRespCommandBytesMax);
  if (!in.finished()) return std::nullopt;
  return program;
}

}  // namespace ringkv
