// In a cluster that was founded from a cluster secret, no node stores or sends the key of a CA.
#pragma once

#include <optional>
#include <string>

#include "tools/simulation/history/history.h"
#include "tools/simulation/machines/simulated_node.h"
#include "wire/frame.h"

namespace ringkv::simulation {

std::optional<Violation> check_no_ca_key_in_frame(const std::string& sender, const Frame& frame);
std::optional<Violation> check_no_ca_key_in_tls_files(const SimulatedNode& node);
// This reads the whole store, so it is too slow for every step.
std::optional<Violation> check_no_ca_key_in_store(const SimulatedNode& node);

}  // namespace ringkv::simulation
