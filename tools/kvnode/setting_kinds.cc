#include "tools/kvnode/setting_kinds.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <sstream>
#include <utility>

#include "ringkv/text.h"
#include "tools/common/home_path.h"
#include "tools/common/typed_text.h"
#include "tools/common/units.h"

namespace ringkv::tools {
namespace {

using Kind = Setting::Kind;

template <class T>
Result<T> number_of(std::string_view text, const char* what) {
  text = without_blanks(text);
  T number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error == std::errc() && end == text.data() + text.size()) return number;
  return invalid_argument(display_key(text) + " isn't " + what);
}

// What was read goes into the field, else the field stays as it is.
template <class T, class Target>
Status take(const Result<T>& read, Target& target) {
  if (read.ok()) target = *read;
  return read.status();
}

Result<bool> switch_of(const std::string& text) {
  const std::string word = keyword_of(text);
  if (word == "true" || word == "1" || word == "yes" || word == "on") return true;
  if (word == "false" || word == "0" || word == "no" || word == "off") return false;
  return invalid_argument(display_key(text) + " is neither true (1, yes, on) nor false (0, no, off)");
}

Result<std::vector<std::string>> addresses_of(const std::string& text) {
  Result<std::vector<std::string>> addresses = complete_addresses(text, kPeerPortDefault);
  if (!addresses.ok()) return addresses;
  for (const std::string& address : *addresses) {
    if (parse_address(address)->port == 0)
      return invalid_argument("'" + address + "': can't connect to port 0; give the node's peer port");
  }
  return addresses;
}

std::string joined(const std::vector<std::string>& parts, char between) {
  std::string text;
  for (const std::string& part : parts) text += (text.empty() ? "" : std::string(1, between)) + part;
  return text;
}

Setting setting(SettingWords words, Kind kind, std::function<Status(Settings&, const std::string&)> set,
                std::function<std::optional<std::string>(const Settings&)> text) {
  return {std::move(words.name), std::move(words.value_name), std::move(words.help), kind, std::move(set),
          std::move(text)};
}

template <class Number>
Setting optional_setting(SettingWords words, std::optional<Number> Options::* field, const char* what,
                         std::string (*text_of)(Number)) {
  return setting(
      std::move(words), Kind::kNumber,
      [field, what](Settings& settings, const std::string& text) {
        return take(number_of<Number>(text, what), settings.options.*field);
      },
      [field, text_of](const Settings& settings) -> std::optional<std::string> {
        const std::optional<Number>& number = settings.options.*field;
        return number ? std::optional(text_of(*number)) : std::nullopt;
      });
}

}  // namespace

std::string decimal(double number) {
  std::array<char, 32> digits{};
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr};
}

Setting text_setting(SettingWords words, std::string Options::* field) {
  return setting(
      std::move(words), Kind::kText,
      [field](Settings& settings, const std::string& text) {
        settings.options.*field = text;
        return Status();
      },
      [field](const Settings& settings) { return settings.options.*field; });
}

Setting path_setting(SettingWords words, std::string Options::* field) {
  Setting path = text_setting(std::move(words), field);
  path.set = [field](Settings& settings, const std::string& text) {
    return take(expand_home(text), settings.options.*field);
  };
  return path;
}

Setting path_setting(SettingWords words, std::string Settings::* field) {
  return setting(
      std::move(words), Kind::kText,
      [field](Settings& settings, const std::string& text) {
        return take(expand_home(text), settings.*field);
      },
      [field](const Settings& settings) { return settings.*field; });
}

Setting address_setting(SettingWords words, std::string Options::* field, uint16_t default_port) {
  Setting address = text_setting(std::move(words), field);
  address.set = [field, default_port](Settings& settings, const std::string& text) {
    return take(text.empty() ? text : complete_address(text, default_port), settings.options.*field);
  };
  return address;
}

Setting bytes_setting(SettingWords words, uint64_t Options::* field) {
  return setting(
      std::move(words), Kind::kText,
      [field](Settings& settings, const std::string& text) {
        return take(parse_size(text), settings.options.*field);
      },
      [field](const Settings& settings) { return size_text(settings.options.*field); });
}

Setting duration_setting(SettingWords words, std::chrono::milliseconds Options::* field) {
  return setting(
      std::move(words), Kind::kText,
      [field](Settings& settings, const std::string& text) {
        return take(parse_duration(text), settings.options.*field);
      },
      [field](const Settings& settings) { return duration_text(settings.options.*field); });
}

Setting overload_setting(SettingWords words, std::chrono::milliseconds Options::Overload::* field,
                         std::chrono::milliseconds off) {
  return setting(
      std::move(words), Kind::kText,
      [field, off](Settings& settings, const std::string& text) {
        return take(parse_duration(text == "off" ? duration_text(off) : text),
                    settings.options.overload.*field);
      },
      [field](const Settings& settings) { return duration_text(settings.options.overload.*field); });
}

Setting addresses_setting(SettingWords words, std::vector<std::string> Options::* field) {
  Setting addresses = setting(
      std::move(words), Kind::kText,
      [field](Settings& settings, const std::string& text) {
        return take(addresses_of(text), settings.options.*field);
      },
      [field](const Settings& settings) { return joined(settings.options.*field, ','); });
  addresses.takes_list = true;
  return addresses;
}

Setting names_setting(SettingWords words, std::vector<std::string> Options::* field) {
  Setting names = addresses_setting(std::move(words), field);
  names.set = [field](Settings& settings, const std::string& text) {
    std::vector<std::string>& list = settings.options.*field;
    list.clear();
    std::istringstream entries{std::string(without_blanks(text))};
    for (std::string entry; std::getline(entries, entry, ',');) list.emplace_back(without_blanks(entry));
    return Status();
  };
  return names;
}

Setting optional_text_setting(SettingWords words, std::optional<std::string> Options::* field) {
  return setting(
      std::move(words), Kind::kText,
      [field](Settings& settings, const std::string& text) {
        settings.options.*field = text;
        return Status();
      },
      [field](const Settings& settings) { return settings.options.*field; });
}

Setting optional_number_setting(SettingWords words, std::optional<double> Options::* field) {
  return optional_setting<double>(std::move(words), field, "a number",
                                  [](double number) { return decimal(number); });
}

Setting optional_count_setting(SettingWords words, std::optional<uint32_t> Options::* field) {
  return optional_setting<uint32_t>(std::move(words), field, "a non-negative integer",
                                    [](uint32_t count) { return std::to_string(count); });
}

Setting switch_setting(std::string name, std::string help, const std::function<bool&(Settings&)>& field) {
  return setting(
      {std::move(name), "", std::move(help)}, Kind::kSwitch,
      [field](Settings& settings, const std::string& text) { return take(switch_of(text), field(settings)); },
      [field](const Settings& settings) {
        Settings copy = settings;
        return field(copy) ? "true" : "false";
      });
}

Setting choice_setting(const Choice& choice) {
  SettingWords words{choice.name, joined(choice.names, '|'), choice.help};
  return setting(
      std::move(words), Kind::kText,
      [choice](Settings& settings, const std::string& text) -> Status {
        std::string word = keyword_of(text);
        if (const auto alias = choice.aliases.find(word); alias != choice.aliases.end()) word = alias->second;
        const auto found = std::find(choice.names.begin(), choice.names.end(), word);
        if (found == choice.names.end())
          return invalid_argument(display_key(text) + " isn't one of " + joined(choice.names, ' '));
        choice.set(settings, static_cast<size_t>(found - choice.names.begin()));
        return {};
      },
      [choice](const Settings& settings) -> std::optional<std::string> {
        const std::optional<size_t> at = choice.get(settings);
        return at ? std::optional(choice.names[*at]) : std::nullopt;
      });
}

}  // namespace ringkv::tools
