#include "tools/kvnode/setting_warnings.h"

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

std::array<ListenerAddresses, 3> listeners_of(const Options& options) {
  return {{{"peer", options.peer_address, options.advertised_peer_address},
           {"client", options.client_address, options.advertised_client_address},
           {"resp", options.resp_address, options.advertised_resp_address}}};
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

}  // namespace ringkv::tools
