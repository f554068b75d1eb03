#include "tools/kvnode/setting_warnings.h"

#include <netdb.h>
#include <sys/socket.h>

#include <array>

#include "tools/common/typed_text.h"
#include "tools/common/units.h"

namespace ringkv::tools {
namespace {

struct ListenerAddresses {
  std::string setting;
  std::string address;
  std::string advertised;
};

std::array<ListenerAddresses, 2> listeners_of(const Options& options) {
  return {{{"peer", options.peer_address, options.advertised_peer_address},
           {"client", options.client_address, options.advertised_client_address}}};
}

// An operator who types one of these knows whether it is a loopback address.
bool is_numeric_or_localhost(const std::string& host) {
  const std::string name = lower_case(host);
  return name.find(':') != std::string::npos || name.find_first_not_of("0123456789.") == std::string::npos ||
         name.find("localhost") != std::string::npos || name == "ip6-loopback";
}

}  // namespace

std::vector<std::string> setting_warnings(const GivenSettings& given, const Settings& settings) {
  std::vector<std::string> warnings;
  const auto warn_of_literal_tilde = [&](const std::string& name, const std::string& path) {
    const auto typed = given.find(name);
    if (typed == given.end() || path != "./" + typed->second.text) return;
    warnings.push_back(typed->second.place + ": ~ is not expanded, because " + path +
                       " exists in the working directory; move it, or give its full path");
  };
  warn_of_literal_tilde("data", settings.options.data_directory);
  warn_of_literal_tilde("log-file", settings.log_file);

  for (const ListenerAddresses& listener : listeners_of(settings.options)) {
    const auto typed = given.find("advertise-" + listener.setting);
    if (typed == given.end() || without_blanks(typed->second.text) == listener.advertised) continue;
    const Result<HostPort> bound = parse_address(listener.address);
    const Result<HostPort> advertised = parse_address(listener.advertised);
    if (!bound.ok() || !advertised.ok() || bound->port == advertised->port) continue;
    warnings.push_back(typed->second.place + " has no port, so it means " + listener.advertised +
                       ", but the node listens on " + listener.address);
  }
  return warnings;
}

std::string first_address_of(const std::string& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), nullptr, &hints, &found) != 0) return "";
  std::array<char, NI_MAXHOST> text{};
  const int error =
      ::getnameinfo(found->ai_addr, found->ai_addrlen, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  ::freeaddrinfo(found);
  return error == 0 ? text.data() : "";
}

std::vector<std::string> loopback_name_warnings(
    const Options& options, const std::function<std::string(const std::string&)>& resolve) {
  std::vector<std::string> warnings;
  for (const ListenerAddresses& listener : listeners_of(options)) {
    const Result<HostPort> parsed = parse_address(listener.address);
    if (!parsed.ok() || is_numeric_or_localhost(parsed->host)) continue;
    const std::string address = resolve(parsed->host);
    if (!address.starts_with("127.") && address != "::1") continue;
    warnings.push_back(
        "--" + listener.setting + " " + listener.address + ": " + parsed->host +
        " resolves to the loopback address " + address +
        " here, so other machines can't connect. Give this machine's network address, or correct "
        "/etc/hosts");
  }
  return warnings;
}

}  // namespace ringkv::tools
