#include "tools/common/units.h"

#include <algorithm>
#include <optional>
#include <sstream>
#include <string>

#include "ringkv/text.h"
#include "tools/common/typed_text.h"

namespace ringkv::tools {
namespace {

constexpr size_t kHostBytesMax = 253;

// Returns whether `text` can only be a host name, an IPv4 address or an IPv6 address in brackets.
bool is_host_alone(std::string_view text) {
  if (text.starts_with('[')) return text.ends_with(']');
  const bool is_number = text.find_first_not_of("0123456789") == std::string_view::npos;
  return !is_number &&
         lower_case(text).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") == std::string::npos;
}

}  // namespace

std::string counted(uint64_t count, std::string_view noun) {
  return std::to_string(count) + ' ' + std::string(noun) + (count == 1 ? "" : "s");
}

Result<HostPort> parse_address(std::string_view text) {
  Result<HostPort> parsed = host_port_from(text);
  const bool is_bracketed = parsed.ok() && parsed->host.size() < text.rfind(':');
  if (is_bracketed || (parsed.ok() && parsed->host.find_first_of("[]") == std::string::npos)) return parsed;
  return invalid_argument("'" + std::string(text) + "' isn't HOST:PORT, like 127.0.0.1:7401 or [::1]:7401");
}

Result<std::string> complete_address(std::string_view text, uint16_t default_port) {
  text = without_blanks(text);
  const std::string port = ":" + std::to_string(default_port);
  const std::string address = std::string(text) + (is_host_alone(text) ? port : "");
  const Result<HostPort> parsed = parse_address(address);
  if (!parsed.ok()) {
    return invalid_argument(display_key(text) + " isn't HOST or HOST:PORT, like 127.0.0.1" + port +
                            "; an IPv6 address needs brackets, like [::1]" + port);
  }
  if (parsed->host.size() > kHostBytesMax)
    return invalid_argument(display_key(text) + " is too long; a host name has at most 253 characters");
  return address;
}

Result<std::vector<std::string>> complete_addresses(std::string_view list, uint16_t default_port) {
  std::vector<std::string> addresses;
  std::istringstream entries{std::string(without_blanks(list))};
  for (std::string entry; std::getline(entries, entry, ',');) {
    Result<std::string> address = complete_address(entry, default_port);
    if (!address.ok()) return address.status();
    addresses.push_back(*std::move(address));
  }
  return addresses;
}

}  // namespace ringkv::tools
