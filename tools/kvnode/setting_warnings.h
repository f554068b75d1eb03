// Finds settings that are valid, but probably do not do what the operator meant.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tools/kvnode/settings.h"

namespace ringkv::tools {

// Compares what was typed with the settings that it became. This uses no network.
std::vector<std::string> setting_warnings(const GivenSettings& given, const Settings& settings);

// Returns the first address of a host as numeric text, which is the address that a listener binds. The result
// is empty if the lookup fails.
std::string first_address_of(const std::string& host);

// Warns of each listener whose host name resolves to a loopback address, unless the name is localhost. Debian
// maps a machine's own name to 127.0.1.1, so `--peer $(hostname)` starts a node that no other machine can
// reach.
std::vector<std::string> loopback_name_warnings(
    const Options& options, const std::function<std::string(const std::string&)>& resolve = first_address_of);

}  // namespace ringkv::tools
