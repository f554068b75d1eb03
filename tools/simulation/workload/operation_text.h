// Requests and replies as the trace and the shrinker's report show them.
#pragma once

#include <string>

#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

std::string text_of(const Operation& operation);
std::string text_of(const ClientReply& reply);

}  // namespace ringkv::simulation
