// Finds settings that are valid, but probably do not do what the operator meant.
#pragma once

#include <string>
#include <vector>

#include "tools/kvnode/settings.h"

namespace ringkv::tools {

// Compares what was typed with the settings that it became. This uses no network.
std::vector<std::string> setting_warnings(const GivenSettings& given, const Settings& settings);

}  // namespace ringkv::tools
