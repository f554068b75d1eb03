#include "client/api/json/json_fields.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/text.h"
#include "client/api/json/known_names.h"
#include "ringkv/units.h"
#include "util/base64.h"

namespace ringkv {
namespace {

// The parser's message quotes the last token, which may be as long as the body.
std::string parser_message(std::string_view what) {
  constexpr size_t kShownBytesMax = 200;
  what.remove_prefix(std::min(what.find("] ") + 2, what.size()));
  return escaped(what.substr(0, std::min(what.find("; last read"), kShownBytesMax)));
}

}  // namespace

Result<nlohmann::json> parse_json_body(std::string_view body) {
  if (without_blanks(body).empty()) return nlohmann::json::object();
  // The parser would take a zero byte for the end of the body.
  if (body.contains('\0'))
    return invalid_argument(
        "the body isn't valid JSON in UTF-8: it has zero bytes, as UTF-16 or compressed data do");
  using Event = nlohmann::json::parse_event_t;
  size_t values = 0;
  std::vector<std::vector<std::string>> names(kJsonDepthMax + 2);  // of the open object at each depth
  std::vector<size_t> elements(kJsonDepthMax + 2);  // of the open array or object at each depth
  // The parser's callback can stop it only by throwing.
  const auto check = [&](int level, Event event, const nlohmann::json& parsed) {
    const auto depth = static_cast<size_t>(level);
    if (depth > kJsonDepthMax)
      throw invalid_argument(cat("the body is nested more than ", kJsonDepthMax, " deep"));
    if (event == Event::key) {
      constexpr size_t kFieldsMax = 64;
      const auto& name = parsed.get_ref<const std::string&>();
      if (std::find(names[depth].begin(), names[depth].end(), name) != names[depth].end())
        throw invalid_argument(cat("the field ", display_key(name), " is given twice"));
      if (names[depth].size() == kFieldsMax)
        throw invalid_argument(cat("an object has more than ", kFieldsMax, " fields"));
      names[depth].push_back(name);
    } else if (event != Event::object_end && event != Event::array_end) {
      if (++values > kJsonValuesMax)
        throw too_large(cat("the body has more than ", kJsonValuesMax, " JSON values; split it"));
      if (++elements[depth] > kJsonArrayElementsMax)
        throw too_large("an array has too many elements: a batch, an update or a plan takes at most 1000");
      elements[depth + 1] = 0;
    }
    if (event == Event::object_start) names[depth + 1].clear();
    return true;
  };
  try {
    return nlohmann::json::parse(body, check);
  } catch (const Status& refusal) {
    return refusal;
  } catch (const nlohmann::json::exception& error) {
    return invalid_argument(cat("the body isn't valid JSON in UTF-8: ", parser_message(error.what())));
  }
}

Status check_names_no_bucket(const nlohmann::json& body) {
  const auto names_bucket = [](const nlohmann::json& object) { return object.contains("bucket"); };
  const auto ops = body.find("ops");
  if (!names_bucket(body) && (ops == body.end() || std::none_of(ops->begin(), ops->end(), names_bucket)))
    return {};
  return invalid_argument(
      "the body takes no field 'bucket': add ?bucket=NAME to the URL, which applies to the whole request");
}

JsonFields::JsonFields(const nlohmann::json& object, std::string place, const std::vector<std::string>& known)
    : object_(object), place_(std::move(place)) {
  if (!object.is_object()) {
    status_ = invalid_argument(cat(place_, " must be a JSON object"));
    return;
  }
  for (auto field = object.begin(); field != object.end() && status_.ok(); ++field) {
    if (const Status status = check_known_name("field", field.key(), known); !status.ok())
      status_ = invalid_argument(cat(place_, ": ", status.message()));
  }
}

const nlohmann::json* JsonFields::find(const std::string& name) const {
  const auto found = object_.find(name);
  return found == object_.end() || found->is_null() ? nullptr : &*found;
}

void JsonFields::require(const std::string& name) {
  if (find(name) == nullptr) refuse(name, "is missing");
}

void JsonFields::refuse_null(const std::string& name, std::string_view advice) {
  if (object_.contains(name) && find(name) == nullptr) refuse(name, cat("is null: ", advice));
}

std::optional<std::string> JsonFields::text(const std::string& name) {
  const nlohmann::json* value = find(name);
  if (value == nullptr) return std::nullopt;
  if (!value->is_string()) return refuse(name, "must be a string");
  return value->get<std::string>();
}

std::optional<std::string> JsonFields::base64(const std::string& name) {
  const std::optional<std::string> value = text(name);
  if (!value) return std::nullopt;
  std::optional<std::string> decoded = from_any_base64(*value);
  if (!decoded) return refuse(name, "isn't base64");
  return decoded;
}

std::optional<std::string> JsonFields::bytes(const std::string& name) {
  std::optional<std::string> plain = text(name);
  std::optional<std::string> decoded = base64(name + "_b64");
  // An answer names a key in both ways, and may be sent back as it is.
  if (plain && decoded && *plain != *decoded) return refuse(name, cat("differs from ", name, "_b64"));
  return plain ? std::move(plain) : std::move(decoded);
}

std::string JsonFields::required_bytes(const std::string& name) {
  std::optional<std::string> given = bytes(name);
  if (!given) require(name);
  return std::move(given).value_or("");
}

std::optional<uint64_t> JsonFields::number(const std::string& name, uint64_t least, uint64_t most) {
  const nlohmann::json* value = find(name);
  if (value == nullptr) return std::nullopt;
  if (!value->is_number_unsigned() || value->get<uint64_t>() < least || value->get<uint64_t>() > most)
    return refuse(name, cat("must be a whole number from ", least, " to ", most));
  return value->get<uint64_t>();
}

std::optional<uint64_t> JsonFields::revision(const std::string& name) {
  refuse_null(name, "give a revision, or 0 if the key must be absent");
  return number(name, 0, std::numeric_limits<uint64_t>::max());
}

bool JsonFields::flag(const std::string& name) {
  const nlohmann::json* value = find(name);
  if (value == nullptr) return false;
  if (value->is_boolean()) return value->get<bool>();
  refuse(name, "must be true or false");
  return false;
}

std::optional<std::chrono::milliseconds> JsonFields::duration(const std::string& name) {
  const nlohmann::json* value = find(name);
  if (value == nullptr) return std::nullopt;
  if (!value->is_string()) return refuse(name, R"(must be a string with a unit, such as "60s")");
  const Result<std::chrono::milliseconds> parsed = parse_duration(value->get_ref<const std::string&>());
  if (!parsed.ok()) return refuse(name, cat("is wrong: ", parsed.status().message()));
  return *parsed;
}

const nlohmann::json* JsonFields::list(const std::string& name) {
  const nlohmann::json* value = find(name);
  if (value == nullptr || value->is_array()) return value;
  refuse(name, "must be an array");
  return nullptr;
}

std::nullopt_t JsonFields::refuse(const std::string& name, std::string_view why) {
  if (status_.ok()) status_ = invalid_argument(cat(place_, ": field ", name, " ", why));
  return std::nullopt;
}

void JsonFields::refuse_any(const std::vector<std::string>& names, std::string_view what) {
  for (const std::string& name : names) {
    if (find(name) != nullptr) refuse(name, cat("doesn't apply to ", what));
  }
}

}  // namespace ringkv
