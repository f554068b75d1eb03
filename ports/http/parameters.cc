#include "ports/http/parameters.h"

#include <algorithm>
#include <charconv>

#include "base/text.h"
#include "client/api/json/known_names.h"
#include "ringkv/units.h"
#include "util/base64.h"

namespace ringkv {
namespace {

Result<std::string> form_decoded(std::string_view text) {
  std::string with_blanks(text);
  std::replace(with_blanks.begin(), with_blanks.end(), '+', ' ');
  return percent_decoded(with_blanks);
}

bool is_list_parameter(std::string_view name) { return name == "entry" || name == "entry_b64"; }

}  // namespace

Result<std::string> percent_decoded(std::string_view text) {
  std::string bytes;
  for (size_t percent = text.find('%'); percent != std::string_view::npos; percent = text.find('%')) {
    const std::string_view digits = text.substr(percent + 1, 2);
    const std::optional<uint64_t> byte = digits.size() == 2 ? from_hex(digits) : std::nullopt;
    if (!byte) {
      return invalid_argument(cat(display_key(text.substr(percent, 3)),
                                  " in the URL isn't a % with two hex digits; write a percent sign as %25"));
    }
    bytes.append(text.substr(0, percent)).push_back(static_cast<char>(*byte));
    text.remove_prefix(percent + 3);
  }
  bytes.append(text);
  return bytes;
}

Result<Parameters> Parameters::parse(std::string_view query, const std::vector<std::string>& known) {
  Parameters parameters;
  while (!query.empty()) {
    const std::string_view pair = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(pair.size() + 1, query.size()));
    if (pair.empty()) continue;
    const std::string_view encoded_name = pair.substr(0, pair.find('='));
    Result<std::string> name = form_decoded(encoded_name);
    if (!name.ok()) return name.status();
    if (Status status = check_known_name("parameter", *name, known); !status.ok()) return status;
    if (!is_list_parameter(*name) && parameters.text(*name))
      return invalid_argument(cat("the parameter ", *name, " is given twice"));
    Result<std::string> value = form_decoded(pair.substr(std::min(encoded_name.size() + 1, pair.size())));
    if (!value.ok()) return value.status();
    parameters.values_.emplace_back(*std::move(name), *std::move(value));
  }
  return parameters;
}

std::optional<std::string> Parameters::text(std::string_view name) const {
  for (const auto& [given, value] : values_) {
    if (given == name) return value;
  }
  return std::nullopt;
}

std::optional<std::string> Parameters::base64(std::string_view name) {
  std::optional<std::string> value = text(name);
  return value ? from_base64_value(name, *std::move(value)) : std::nullopt;
}

std::optional<std::string> Parameters::from_base64_value(std::string_view name, std::string value) {
  std::replace(value.begin(), value.end(), ' ', '+');  // It was a plus of the standard alphabet.
  std::optional<std::string> decoded = from_any_base64(value);
  if (!decoded) return refuse(name, cat(display_key(value), " isn't base64"));
  return decoded;
}

std::optional<std::string> Parameters::bytes(const std::string& name) {
  std::optional<std::string> plain = text(name);
  std::optional<std::string> decoded = base64(name + "_b64");
  if (plain && decoded) return refuse(name, cat("it can't be combined with ", name, "_b64"));
  return plain ? plain : decoded;
}

std::vector<std::string> Parameters::list_of_bytes(const std::string& name) {
  std::vector<std::string> list;
  for (const auto& [given, value] : values_) {
    if (!given.starts_with(name)) continue;
    if (given == name) list.push_back(value);
    if (given == name + "_b64") list.push_back(from_base64_value(given, value).value_or(""));
  }
  return list;
}

std::optional<uint64_t> Parameters::number(std::string_view name, uint64_t least, uint64_t most) {
  const std::optional<std::string> value = text(name);
  if (!value) return std::nullopt;
  uint64_t parsed = 0;
  const char* const end = value->data() + value->size();
  const std::from_chars_result result = std::from_chars(value->data(), end, parsed);
  if (result.ec != std::errc() || result.ptr != end || parsed < least || parsed > most)
    return refuse(name, cat(display_key(*value), " isn't a number from ", least, " to ", most));
  return parsed;
}

std::optional<std::chrono::milliseconds> Parameters::duration(std::string_view name) {
  const std::optional<std::chrono::milliseconds> time = duration_or_zero(name);
  if (time && time->count() == 0) return refuse(name, "it must be at least 1ms");
  return time;
}

std::optional<std::chrono::milliseconds> Parameters::duration_or_zero(std::string_view name) {
  const std::optional<std::string> value = text(name);
  if (!value) return std::nullopt;
  const Result<std::chrono::milliseconds> parsed = parse_duration(*value);
  if (!parsed.ok()) return refuse(name, parsed.status().message());
  return *parsed;
}

bool Parameters::flag(std::string_view name) {
  const std::string value = lower_case(text(name).value_or("false"));
  if (value == "true" || value == "1" || value.empty()) return true;
  if (value != "false" && value != "0") refuse(name, cat(display_key(value), " is neither true nor false"));
  return false;
}

std::optional<size_t> Parameters::choice(std::string_view name, const std::vector<std::string>& words) {
  const std::optional<std::string> value = text(name);
  if (!value) return std::nullopt;
  const auto found = std::find(words.begin(), words.end(), lower_case(*value));
  if (found == words.end())
    return refuse(name, cat(display_key(*value), " isn't one of: ", comma_separated(words)));
  return static_cast<size_t>(found - words.begin());
}

std::nullopt_t Parameters::refuse(std::string_view name, std::string_view why) {
  if (status_.ok()) status_ = invalid_argument(cat("parameter ", name, ": ", why));
  return std::nullopt;
}

}  // namespace ringkv
