#include "tools/formats/unread_fields.h"

#include <algorithm>
#include <set>
#include <string>

#include "ringkv/text.h"
#include "tools/common/typed_text.h"

namespace ringkv::tools {

bool is_ignored_field(std::string_view name, const ReadOptions& options) {
  return std::any_of(options.ignored_fields.begin(), options.ignored_fields.end(),
                     [name](const std::string& ignored) { return keyword_of(ignored) == keyword_of(name); });
}

Status check_field_of_whole_row(std::string_view name, const ReadOptions& options) {
  if (!is_ignored_field(name, options)) return {};
  return invalid_argument("the whole row is the value, and --ignore-field can't take " + display_key(name) +
                          " out of it; remove it from the file, or give --value-field");
}

bool names_an_expiry(std::string_view name) {
  static constexpr std::string_view kStems[] = {"expire", "expires", "expiry",     "expiration", "exptime",
                                                "ttl",    "pttl",    "timetolive", "validuntil"};
  static constexpr std::string_view kLinks[] = {"",     "at",       "on",        "in", "after", "date",
                                                "time", "datetime", "timestamp", "ts", "ttl"};
  static const std::set<std::string_view> kUnits = {"",     "ms",   "millis",  "milliseconds", "s",
                                                    "sec",  "secs", "seconds", "minutes",      "hours",
                                                    "days", "utc",  "unix",    "epoch"};
  std::string letters = lower_case(name);
  std::erase_if(letters, [](char letter) { return letter < 'a' || letter > 'z'; });
  for (const std::string_view stem : kStems) {
    if (!letters.starts_with(stem)) continue;
    const std::string_view rest = std::string_view(letters).substr(stem.size());
    for (const std::string_view link : kLinks) {
      if (rest.starts_with(link) && kUnits.contains(rest.substr(link.size()))) return true;
    }
  }
  return false;
}

Status check_unread_expiry(std::string_view name, std::string_view text) {
  static const std::set<std::string> kNoExpiry = {"", "0", "-1", "null", "false", "none", "never"};
  if (kNoExpiry.contains(keyword_of(text))) return {};
  return invalid_argument(display_key(name) +
                          " seems to hold an expiry, but load doesn't read it; put the expiry into 'ttl' or "
                          "'expires_at_ms' beside 'value', or give --ignore-field " +
                          display_key(name) + " to load the row without it");
}

}  // namespace ringkv::tools
