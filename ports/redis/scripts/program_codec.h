// A program (base/requests/key_program.h) is one Redis command, and the protocol version for its reply.
// Programs are sent between nodes of different releases, so the format may only be extended.
//
//   u8 version (2 or 3), varint count of arguments, and for each a varint length and its bytes
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "wire/resp/resp_parser.h"
#include "wire/resp/resp_writer.h"

namespace ringkv {

struct RespProgram {
  RespArguments arguments;  // never empty
  RespVersion version = RespVersion::k2;
};

std::string encode_resp_program(const RespArguments& arguments, RespVersion version);
// Returns nothing if the bytes are malformed.
std::optional<RespProgram> decode_resp_program(std::string_view bytes);

}  // namespace ringkv
