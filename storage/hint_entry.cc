#include "storage/hint_entry.h"

#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr char kFormat = 1;
constexpr size_t kNodeBytes = 8;

}  // namespace

std::string hint_entry_key(NodeId intended, std::string_view storage_key) {
  std::string key;
  for (int shift = 56; shift >= 0; shift -= 8) key.push_back(static_cast<char>(intended.value >> shift));
  return key.append(storage_key);
}

std::string hint_entry_value(std::string_view record) { return std::string(1, kFormat).append(record); }

std::optional<HintEntry> parse_hint(std::string_view key, std::string_view value) {
  if (key.size() <= kNodeBytes || value.empty() || value.front() != kFormat) return std::nullopt;
  HintEntry hint{.storage_key = key.substr(kNodeBytes), .record = value.substr(1)};
  if (!parse_storage_key(hint.storage_key) || !decode_record_outline(hint.record).ok()) return std::nullopt;
  for (const char byte : key.substr(0, kNodeBytes))
    hint.intended.value = hint.intended.value << 8 | static_cast<uint8_t>(byte);
  return hint;
}

}  // namespace ringkv
