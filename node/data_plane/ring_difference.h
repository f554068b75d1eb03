// Describes for the log how a new ring differs from the one that a node had.
#pragma once

#include <string>

#include "base/ring/ring_description.h"

namespace ringkv {

// Returns a text such as "n4 is joining, data transfer started". The rings may be several epochs apart. A
// long list is truncated.
std::string ring_difference(const RingDescription& before, const RingDescription& after);

}  // namespace ringkv
