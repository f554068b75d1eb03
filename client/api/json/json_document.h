// The JSON type of the library's documents. Only client/api/json_*.cc includes this, because it is slow to
// compile.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace ringkv {

using Json = nlohmann::ordered_json;

// Text from a node may quote any bytes. Those that are not UTF-8 are replaced, where the default is to throw.
inline std::string one_line(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace ringkv
