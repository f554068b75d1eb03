#include "tools/common/environment.h"

#include <unistd.h>

#include <algorithm>
#include <optional>
#include <string_view>

#include "ringkv/text.h"
#include "tools/common/typed_text.h"

namespace ringkv::tools {
namespace {

constexpr std::string_view kVariablePrefix = "ringkv_";

// The common prefix would make all names look alike.
std::string stem_of(const std::string& variable) {
  return lower_case(variable).substr(kVariablePrefix.size());
}

bool belongs_to_others(const std::string& name, const std::string& value) {
  const bool of_our_tools = name == "RINGKV_NODE" || name == "RINGKV_URL" || name == "RINGKV_REDIS_URL" ||
                            name == "RINGKV_BIN" || name == "RINGKV_OLD_BIN" || name == "RINGKV_LONG" ||
                            name == "RINGKV_CREDENTIALS" || name == "RINGKV_TOKEN" || name == "RINGKV_CA" ||
                            name == "RINGKV_TOKEN_FILE" || name == "RINGKV_CURL_CONFIG" ||
                            name.starts_with("RINGKV_DEMO_") || name.starts_with("RINGKV_LOCK_");
  // Kubernetes sets these in every pod for a service whose name begins with "ringkv".
  const bool of_kubernetes =
      value.starts_with("tcp://") || name.contains("_SERVICE_") || name.contains("_TCP_");
  return of_our_tools || of_kubernetes;
}

// Finds misspellings (RINGKV_MEMROY) and longer forms (RINGKV_DATA_DIR).
std::optional<std::string> variable_meant(const std::string& name, const std::vector<std::string>& known) {
  const std::string stem = stem_of(name);
  std::vector<std::string> stems;
  for (const std::string& variable : known) stems.push_back(stem_of(variable));
  const auto position_of = [&](const std::string& one) { return std::find(stems.begin(), stems.end(), one); };
  auto found = position_of(stem);
  if (found == stems.end()) found = position_of(stem.substr(0, stem.rfind('_')));
  if (found == stems.end()) found = position_of(nearest(stem, stems).value_or(""));
  if (found == stems.end()) return std::nullopt;
  return known[static_cast<size_t>(found - stems.begin())];
}

std::string ignored_variable_text(const std::string& name, const std::optional<std::string>& meant) {
  return escaped(name) + " is not a setting and is ignored" + (meant ? "; did you mean " + *meant + "?" : "");
}

}  // namespace

Variables ringkv_variables() {
  Variables variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const size_t equals = text.find('=');
    if (equals != std::string_view::npos &&
        lower_case(text.substr(0, kVariablePrefix.size())) == kVariablePrefix)
      variables.emplace(text.substr(0, equals), text.substr(equals + 1));
  }
  return variables;
}

std::vector<std::string> unknown_variable_warnings(const Variables& variables,
                                                   const std::vector<std::string>& known) {
  std::vector<std::string> warnings;
  for (const auto& [name, value] : variables) {
    if (std::ranges::contains(known, name) || belongs_to_others(name, value)) continue;
    warnings.push_back(ignored_variable_text(name, variable_meant(name, known)));
  }
  return warnings;
}

std::vector<std::string> misspelled_node_warnings(const Variables& variables) {
  std::vector<std::string> warnings;
  for (const auto& [name, value] : variables) {
    if (name == "RINGKV_NAME" || name == "RINGKV_SITE" || belongs_to_others(name, value)) continue;
    if (const auto meant = variable_meant(name, {"RINGKV_NODE"}))
      warnings.push_back(ignored_variable_text(name, meant));
  }
  return warnings;
}

}  // namespace ringkv::tools
