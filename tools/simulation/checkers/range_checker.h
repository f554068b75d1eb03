// Checks the form of each page of a range. The key checker judges what the page says about each key.
#pragma once

#include <optional>

#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

// "range": the keys of a scan are strictly ordered, also from page to page, and keep to its bounds and its
// limit. I3: an entry with values has a context that is bound to its own key.
std::optional<Violation> check_ranges(const History& history);

}  // namespace ringkv::simulation
