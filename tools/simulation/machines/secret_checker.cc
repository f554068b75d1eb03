#include "tools/simulation/machines/secret_checker.h"

#include <string_view>

#include "base/text.h"
#include "tools/simulation/checkers/copies_checker.h"

namespace ringkv::simulation {

std::optional<Violation> check_no_ca_key_in_frame(const std::string& sender, const Frame& frame) {
  for (const std::string_view part : {frame.message, frame.values}) {
    if (part.contains(kAuthorityKeyLabel)) return Violation{"secret", cat(sender, " sends the key of a CA")};
  }
  return std::nullopt;
}

std::optional<Violation> check_no_ca_key_in_tls_files(const SimulatedNode& node) {
  if (node.keyring().files().authority_keys.empty()) return std::nullopt;
  return Violation{"secret", cat(node.name(), " has the key of a CA among its TLS files")};
}

std::optional<Violation> check_no_ca_key_in_store(const SimulatedNode& node) {
  if (!has_value_with(node.disk(), kAuthorityKeyLabel)) return std::nullopt;
  return Violation{"secret", cat(node.name(), " has the key of a CA in its store")};
}

}  // namespace ringkv::simulation
