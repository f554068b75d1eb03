#include <toml++/toml.h>

#include <algorithm>
#include <sstream>

#include "ringkv/text.h"
#include "tools/common/home_path.h"
#include "tools/common/typed_text.h"
#include "tools/kvnode/setting_kinds.h"
#include "tools/kvnode/settings.h"
#include "tools/kvnode/text_file.h"

namespace ringkv::tools {
namespace {

constexpr size_t kConfigBytesMax = size_t{1} << 20;

// A scalar as it would be typed after a flag; nothing for tables, lists and dates.
std::optional<std::string> scalar_text(const toml::node& node) {
  if (const auto* text = node.as_string()) return text->get();
  if (const auto* count = node.as_integer()) return std::to_string(count->get());
  if (const auto* number = node.as_floating_point()) return decimal(number->get());
  if (const auto* on = node.as_boolean()) return on->get() ? "true" : "false";
  return std::nullopt;
}

// Returns the value as it would be typed after the setting's flag.
Result<std::string> value_text(const Setting& setting, const toml::node& node) {
  if (std::optional<std::string> text = scalar_text(node)) return *std::move(text);
  if (!setting.takes_list) return invalid_argument("must be a string, a number, true or false");
  const Status wrong =
      invalid_argument(R"(must be a string or a list of strings, like ["n1:7400", "n2:7400"])");
  const toml::array* list = node.as_array();
  if (list == nullptr) return wrong;
  std::string text;
  for (const toml::node& element : *list) {
    const auto* entry = element.as_string();
    if (entry == nullptr || entry->get().empty()) return wrong;
    text += (text.empty() ? "" : ",") + entry->get();
  }
  return text;
}

Result<GivenSettings> settings_of_table(const std::string& path, const toml::table& table) {
  GivenSettings given;
  for (const auto& [key, node] : table) {
    const std::string place =
        path + ":" + std::to_string(key.source().begin.line) + ": " + escaped(key.str());
    if (node.is_table())
      return invalid_argument(place + ": the file has no [sections]; put settings at the top level");
    std::string name = lower_case(key.str());
    std::replace(name.begin(), name.end(), '_', '-');
    const Setting* setting = find_setting(name);
    if (setting == nullptr) {
      const auto meant = nearest(name, setting_names());
      return invalid_argument(place + ": no such setting" + (meant ? "; did you mean " + *meant + "?" : ""));
    }
    if (given.contains(name))
      return invalid_argument(place + ": this setting is also at " + given[name].place);
    Result<std::string> text = value_text(*setting, node);
    if (!text.ok()) return invalid_argument(place + ": " + text.status().message());
    given[name] = {*std::move(text), place};
  }
  return given;
}

// The parser's messages describe its own state. This adds advice for the usual mistakes.
std::string syntax_advice(const std::string& text, const toml::parse_error& error) {
  if (lower_case(error.description()).find("utf-8") != std::string::npos) return "; save the file as UTF-8";
  std::istringstream lines(text);
  std::string line;
  for (uint32_t number = 0; number < error.source().begin.line; ++number) std::getline(lines, line);
  if (line.find_first_of("\"'") == std::string::npos || line.find('=') == std::string::npos)
    return R"(; a line has the form name = "value", with plain quotes around text)";
  return line.find('\\') == std::string::npos ? "" : "; put text with backslashes in single quotes";
}

std::string quoted(const std::string& text) {
  std::ostringstream out;
  out << toml::value<std::string>(text);
  return out.str();
}

}  // namespace

Result<GivenSettings> settings_from_file(const std::string& path) {
  const Result<std::string> expanded = expand_home(path);
  if (!expanded.ok()) return expanded.status();
  const Result<std::string> text = read_text_file(*expanded, "a configuration file", kConfigBytesMax);
  if (!text.ok()) return text.status();
  try {
    return settings_of_table(path, toml::parse(*text));
  } catch (const toml::parse_error& error) {
    const uint32_t line = error.source().begin.line;
    return invalid_argument(path + (line > 0 ? ":" + std::to_string(line) : "") + ": " +
                            std::string(error.description()) + syntax_advice(*text, error));
  }
}

std::string to_toml(const Settings& settings) {
  std::string text;
  for (const Setting& setting : all_settings()) {
    const std::optional<std::string> value = setting.text(settings);
    if (!value) {
      text += "# " + setting.name + ": not given\n";
      continue;
    }
    text += setting.name + " = " + (setting.kind == Setting::Kind::kText ? quoted(*value) : *value) + '\n';
  }
  return text;
}

}  // namespace ringkv::tools
