#include "ringkv/units.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <optional>
#include <string>

#include "ringkv/text.h"

namespace ringkv {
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

}  // namespace ringkv
