#include "client/api/json/json_credentials.h"

#include <algorithm>
#include <string>

#include "base/text.h"
#include "client/api/json/json_document.h"

namespace ringkv {
namespace {

// The parser's own message is not used, because it quotes the text.
Result<Json> parsed_credentials(std::string_view text) {
  // The depth is bounded, because Json copies nested values recursively.
  const auto is_shallow = [](int depth, Json::parse_event_t, Json&) { return depth <= 8; };
  try {
    return Json::parse(text, is_shallow);
  } catch (const Json::parse_error& error) {
    if (error.byte > text.size()) return invalid_argument("its JSON is cut off");
    const std::string_view before = text.substr(0, error.byte - 1);
    return invalid_argument(
        cat("it is not valid JSON (line ", 1 + std::count(before.begin(), before.end(), '\n'), ")"));
  } catch (const Json::exception&) {
    return invalid_argument("it is not valid JSON");
  }
}

}  // namespace

Result<Credentials> credentials_from_json(std::string_view text) {
  const Result<Json> parsed = parsed_credentials(text);
  if (!parsed.ok()) return parsed.status();
  const Json& json = *parsed;
  if (!json.is_object()) return invalid_argument("it must be a JSON object with `nodes`, `ca` and `token`");
  const auto has = [&json](const char* field) { return json.contains(field) && !json.at(field).is_null(); };
  Credentials credentials;
  if (!has("ca"))
    return invalid_argument("it has no `ca`; `kvctl token create --out` writes a complete file");
  if (!json.at("ca").is_string()) return invalid_argument("`ca` must be a string with PEM certificates");
  credentials.ca_pem = json.at("ca").get<std::string>();
  if (has("token")) {
    if (!json.at("token").is_string()) return invalid_argument("`token` must be a string");
    credentials.token = json.at("token").get<std::string>();
  }
  if (!has("nodes")) return credentials;
  const Json& nodes = json.at("nodes");
  if (!nodes.is_array() ||
      !std::all_of(nodes.begin(), nodes.end(), [](const Json& n) { return n.is_string(); }))
    return invalid_argument("`nodes` must be a list of strings, such as [\"10.0.0.1:7401\"]");
  for (const Json& node : nodes) credentials.nodes.push_back(node.get<std::string>());
  return credentials;
}

}  // namespace ringkv
