#include "tools/formats/row.h"

#include <algorithm>
#include <charconv>

#include "ringkv/text.h"
#include "ringkv/units.h"
#include "tools/common/units.h"

namespace ringkv::tools {
namespace {

constexpr size_t kRemarksMax = 20;
constexpr uint64_t kPlacesOfRemarkMax = 3;

}  // namespace

Result<std::chrono::milliseconds> parse_row_ttl(const std::string& text) {
  const bool has_unit = text.find_first_not_of("0123456789.") != std::string::npos;
  Result<std::chrono::milliseconds> ttl = parse_duration(has_unit ? text : text + "s");
  if (ttl.ok() && ttl->count() > 0 && *ttl <= kLoadTtlMax) return ttl;
  return invalid_argument(
      "'ttl' isn't a duration from 1ms to 100 years, such as \"90s\" or \"7d\"; correct it, or remove it to "
      "load the row without it");
}

Result<uint64_t> parse_row_expiry_time(std::string_view text) {
  uint64_t time = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), time);
  if (error != std::errc() || end != text.data() + text.size()) {
    return invalid_argument(
        "'expires_at_ms' isn't a whole number of milliseconds since 1970; correct it, or remove it to load "
        "the row without it");
  }
  // These are the years 2001 to 9999 in seconds, and 1970 to 1978 in milliseconds.
  const bool looks_like_seconds = time >= 1'000'000'000 && time <= kExpiryMsMax / 1000;
  if (looks_like_seconds)
    return invalid_argument("'expires_at_ms' seems to be in seconds, not milliseconds; multiply it by 1000");
  return std::min(time, kExpiryMsMax);
}

Status check_entry(const LoadEntry& entry) {
  if (entry.key.empty()) return invalid_argument("the key is empty");
  if (entry.key.size() > kKeyBytesMax) {
    return too_large("the key has " + std::to_string(entry.key.size()) + " bytes, and the limit is " +
                     std::to_string(kKeyBytesMax));
  }
  if (entry.values.size() == 1 && entry.entries.empty() && entry.values.front().size() <= kValueBytesMax)
    return {};
  return check_import(whole_key_of(entry, 0));
}

WholeKey whole_key_of(const LoadEntry& entry, uint64_t now_ms) {
  WholeKey whole{.key = entry.key, .type = entry.type, .entries = entry.entries};
  const uint64_t by_ttl = entry.ttl ? now_ms + static_cast<uint64_t>(entry.ttl->count()) : 0;
  for (size_t i = 0; i < entry.values.size(); ++i)
    whole.siblings.push_back(
        {entry.values[i], entry.expires_at_ms.empty() ? by_ttl : entry.expires_at_ms[i]});
  return whole;
}

std::string LineRange::text() const {
  if (first == last) return "line " + std::to_string(first);
  return "lines " + std::to_string(first) + " to " + std::to_string(last);
}

void FileRow::append(std::string_view bytes, size_t bytes_max) {
  if (fault.code() == StatusCode::kTooLarge) return;
  if (text.size() + bytes.size() > bytes_max) {
    fault = too_large("the row is longer than the limit of " + human_bytes(bytes_max));
    return;
  }
  text += bytes;
}

void Remarks::add(const std::string& remark, const LineRange& lines) {
  auto found = std::find_if(remarks_.begin(), remarks_.end(),
                            [&remark](const Remark& one) { return one.text == remark; });
  if (found == remarks_.end()) {
    if (remarks_.size() < kRemarksMax)
      remarks_.push_back({remark});
    else if (remarks_.size() == kRemarksMax)
      remarks_.push_back({"further warnings are left out"});
    found = remarks_.end() - 1;
  }
  if (found->count++ >= kPlacesOfRemarkMax) return;
  found->places += (found->places.empty() ? "" : ", ") + lines.text();
}

void Remarks::add_counted(const std::string& remark, const LineRange& lines) {
  add(remark, lines);
  for (Remark& one : remarks_) one.is_counted = one.is_counted || one.text == remark;
}

std::vector<std::string> Remarks::texts() const {
  std::vector<std::string> texts;
  for (const Remark& remark : remarks_) {
    const uint64_t more = remark.count - std::min(remark.count, kPlacesOfRemarkMax);
    const std::string rows = remark.is_counted ? counted(remark.count, "row") + " had " : "";
    texts.push_back(rows + remark.text + " (" + remark.places +
                    (more == 0 ? "" : " and " + std::to_string(more) + " more") + ")");
  }
  return texts;
}

}  // namespace ringkv::tools
