// Durations, sizes and addresses as they are typed on command lines and in configuration files.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/units.h"

namespace ringkv::tools {

// "1 line", "2 lines".
std::string counted(uint64_t count, std::string_view noun);

struct HostPort {
  std::string host;  // without the brackets of [IPv6]
  uint16_t port = 0;
};

// HOST:PORT, where HOST is a name, IPv4 or [IPv6].
Result<HostPort> parse_address(std::string_view text);

inline constexpr uint16_t kPeerPortDefault = 7400;
inline constexpr uint16_t kClientPortDefault = 7401;
inline constexpr uint16_t kRespPortDefault = 7402;
inline constexpr uint16_t kHttpPortDefault = 7403;

// Reads HOST or HOST:PORT and returns HOST:PORT.
Result<std::string> complete_address(std::string_view text, uint16_t default_port);

// Does the same for each entry of a comma-separated list, which may be empty.
Result<std::vector<std::string>> complete_addresses(std::string_view list, uint16_t default_port);

}  // namespace ringkv::tools
