#include "tools/common/units.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <optional>
#include <sstream>
#include <string>

#include "ringkv/text.h"
#include "tools/common/typed_text.h"

namespace ringkv::tools {
namespace {

struct Unit {
  std::string_view name;
  uint64_t factor;
};

constexpr uint64_t kSecondMs = 1000;
constexpr uint64_t kMinuteMs = 60 * kSecondMs;
constexpr uint64_t kHourMs = 60 * kMinuteMs;
constexpr uint64_t kDayMs = 24 * kHourMs;
constexpr uint64_t kKibi = 1024;
constexpr uint64_t kMebi = kKibi * kKibi;
constexpr uint64_t kGibi = kMebi * kKibi;
constexpr uint64_t kTebi = kGibi * kKibi;
constexpr double kAmountMax = 9e15;  // below 2^53: a double holds it exactly
constexpr size_t kHostBytesMax = 253;

// The units that we print.
constexpr std::array<Unit, 5> kDurations = {
    {{"d", kDayMs}, {"h", kHourMs}, {"m", kMinuteMs}, {"s", kSecondMs}, {"ms", 1}}};
constexpr std::array<Unit, 5> kSizes = {
    {{"TiB", kTebi}, {"GiB", kGibi}, {"MiB", kMebi}, {"KiB", kKibi}, {"", 1}}};

// The other units that we read. A duration's may have a plural "s", and a size's may have a final "b".
constexpr std::array<Unit, 8> kDurationWords = {{{"day", kDayMs},
                                                 {"hour", kHourMs},
                                                 {"hr", kHourMs},
                                                 {"minute", kMinuteMs},
                                                 {"min", kMinuteMs},
                                                 {"second", kSecondMs},
                                                 {"sec", kSecondMs},
                                                 {"millisecond", 1}}};
constexpr std::array<Unit, 9> kSizePrefixes = {{{"ti", kTebi},
                                                {"gi", kGibi},
                                                {"mi", kMebi},
                                                {"ki", kKibi},
                                                {"t", 1'000'000'000'000},
                                                {"g", 1'000'000'000},
                                                {"m", 1'000'000},
                                                {"k", 1'000},
                                                {"", 1}}};

template <size_t N>
std::optional<uint64_t> factor_of(std::string_view name, const std::array<Unit, N>& units) {
  for (const Unit& unit : units) {
    if (unit.name == name) return unit.factor;
  }
  return std::nullopt;
}

std::optional<uint64_t> duration_factor(std::string_view unit) {
  std::string name = lower_case(unit);
  if (const auto factor = factor_of(name, kDurations)) return factor;
  if (name.ends_with('s')) name.pop_back();
  return factor_of(name, kDurationWords);
}

std::optional<uint64_t> size_factor(std::string_view unit) {
  std::string name = lower_case(unit);
  if (name.ends_with('b')) name.pop_back();
  return factor_of(name, kSizePrefixes);
}

// A number and its unit, such as "1.5 GiB", and the text that follows them.
struct Quantity {
  double number = 0;
  std::string_view unit;
  std::string_view rest;
};

std::optional<Quantity> first_quantity(std::string_view text) {
  text = without_blanks(text);
  double number = 0;
  const auto [end, error] =
      std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
  if (error != std::errc() || !(number >= 0)) return std::nullopt;
  text = without_blanks(text.substr(static_cast<size_t>(end - text.data())));
  const size_t unit_end = std::min(text.find_first_of("0123456789. "), text.size());
  return Quantity{number, text.substr(0, unit_end), text.substr(unit_end)};
}

// Returns whether `text` can only be a host name, an IPv4 address or an IPv6 address in brackets.
bool is_host_alone(std::string_view text) {
  if (text.starts_with('[')) return text.ends_with(']');
  const bool is_number = text.find_first_not_of("0123456789") == std::string_view::npos;
  return !is_number &&
         lower_case(text).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") == std::string::npos;
}

// `units` from the largest to the smallest.
template <size_t N>
std::string amount_text(uint64_t amount, const std::array<Unit, N>& units) {
  for (const Unit& unit : units) {
    if (amount >= unit.factor && amount % unit.factor == 0)
      return std::to_string(amount / unit.factor) + std::string(unit.name);
  }
  return "0" + std::string(units.back().name);
}

}  // namespace

Result<std::chrono::milliseconds> parse_duration(std::string_view text) {
  const auto refuse = [text](const char* why) { return invalid_argument(display_key(text) + why); };
  constexpr const char* kMalformed = " isn't a duration like 500ms, 5s, 1m or 1h30m";
  if (without_blanks(text) == "0") return std::chrono::milliseconds(0);
  double total_ms = 0;
  uint64_t previous_factor = UINT64_MAX;
  std::string_view rest = text;
  do {
    const std::optional<Quantity> part = first_quantity(rest);
    if (!part) return refuse(kMalformed);
    const std::optional<uint64_t> factor = duration_factor(part->unit);
    if (!factor || *factor >= previous_factor) return refuse(kMalformed);
    if (part->unit == "M" && previous_factor == UINT64_MAX)
      return refuse(" could mean minutes or months; write m for minutes or d for days");
    total_ms += std::round(part->number * static_cast<double>(*factor));
    previous_factor = *factor;
    rest = part->rest;
  } while (!rest.empty());
  if (total_ms > kAmountMax) return refuse(" is too long; a duration is at most 9e15 milliseconds");
  return std::chrono::milliseconds(static_cast<int64_t>(total_ms));
}

std::string duration_text(std::chrono::milliseconds duration) {
  return amount_text(static_cast<uint64_t>(duration.count()), kDurations);
}

Result<uint64_t> parse_size(std::string_view text) {
  const auto malformed = [text] {
    return invalid_argument(display_key(text) + " isn't a size like 4096, 64KiB, 512Mi or 1G");
  };
  const std::optional<Quantity> size = first_quantity(text);
  if (!size || !size->rest.empty()) return malformed();
  const std::optional<uint64_t> factor = size_factor(size->unit);
  if (!factor) return malformed();
  const double bytes = std::round(size->number * static_cast<double>(*factor));
  if (bytes > kAmountMax)
    return invalid_argument(display_key(text) + " is too large; a size is at most 9000TB");
  return static_cast<uint64_t>(bytes);
}

std::string size_text(uint64_t bytes) { return amount_text(bytes, kSizes); }

std::string counted(uint64_t count, std::string_view noun) {
  return std::to_string(count) + ' ' + std::string(noun) + (count == 1 ? "" : "s");
}

Result<HostPort> parse_address(std::string_view text) {
  const Status refused =
      invalid_argument("'" + std::string(text) + "' isn't HOST:PORT, like 127.0.0.1:7401 or [::1]:7401");
  const size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return refused;
  std::string_view host = text.substr(0, colon);
  const std::string_view digits = text.substr(colon + 1);
  if (host.starts_with('[') && host.ends_with(']')) {
    host = host.substr(1, host.size() - 2);
  } else if (host.find_first_of("[]:") != std::string_view::npos) {
    return refused;
  }
  uint16_t port = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), port);
  if (host.empty() || error != std::errc() || end != digits.data() + digits.size()) return refused;
  return HostPort{std::string(host), port};
}

Result<std::string> complete_address(std::string_view text, uint16_t default_port) {
  text = without_blanks(text);
  const std::string port = ":" + std::to_string(default_port);
  const std::string address = std::string(text) + (is_host_alone(text) ? port : "");
  const Result<HostPort> parsed = parse_address(address);
  if (!parsed.ok()) {
    return invalid_argument(display_key(text) + " isn't HOST or HOST:PORT, like 127.0.0.1" + port +
                            "; an IPv6 address needs brackets, like [::1]" + port);
  }
  if (parsed->host.size() > kHostBytesMax)
    return invalid_argument(display_key(text) + " is too long; a host name has at most 253 characters");
  return address;
}

Result<std::vector<std::string>> complete_addresses(std::string_view list, uint16_t default_port) {
  std::vector<std::string> addresses;
  std::istringstream entries{std::string(without_blanks(list))};
  for (std::string entry; std::getline(entries, entry, ',');) {
    Result<std::string> address = complete_address(entry, default_port);
    if (!address.ok()) return address.status();
    addresses.push_back(*std::move(address));
  }
  return addresses;
}

}  // namespace ringkv::tools
