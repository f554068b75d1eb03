// Durations, sizes and addresses as they are typed on command lines and in configuration files.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/units.h"
#include "util/address.h"

namespace ringkv::tools {

// "1 line", "2 lines".
std::string counted(uint64_t count, std::string_view noun);

// Like host_port_from(), but it also refuses stray brackets, and its error shows examples.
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
