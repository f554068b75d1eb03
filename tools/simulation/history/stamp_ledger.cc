#include "tools/simulation/history/stamp_ledger.h"

#include <algorithm>

#include "base/check.h"
#include "storage/record/record_codec.h"

namespace ringkv::simulation {
namespace {

// Keeps the part of an id that is the same in a request and in its version; see ScopedOperation::stored().
OperationId without_api_token(const OperationId& operation) {
  return {operation.client & 0xFFFF'FFFF, operation.sequence};
}

}  // namespace

void StampLedger::wrote(KeyTag key, std::string_view record, Stamped now) {
  const Result<RecordOutline> outline = decode_record_outline(record);
  CHECK(outline.ok());
  for (const Version& version : outline->versions) {
    if (!version.operation) {
      const bool is_new =
          version.kind == VersionKind::kValue && without_operation_.emplace(key, version.dot).second;
      if (is_new) count_value(key, record, version.dot, now);
      continue;
    }
    Stamps& stamps = stamps_[without_api_token(version.operation)];
    if (std::find(stamps.dots.begin(), stamps.dots.end(), version.dot) != stamps.dots.end()) continue;
    stamps.dots.push_back(version.dot);
    stamps.last = now;
    if (version.kind == VersionKind::kValue) count_value(key, record, version.dot, now);
  }
}

void StampLedger::count_value(KeyTag key, std::string_view record, const Dot& dot, Stamped now) {
  const Result<Record> whole = decode_record(record);
  CHECK(whole.ok());
  for (const Version& version : whole->versions) {
    if (version.dot != dot) continue;
    Stamps& stamps = stamps_of_values_[{key, std::hash<std::string_view>()(version.value)}];
    stamps.dots.push_back(dot);
    stamps.last = now;
  }
}

std::optional<StampLedger::Stamped> StampLedger::last_of(const OperationId& operation) const {
  const auto stamps = stamps_.find(without_api_token(operation));
  return stamps == stamps_.end() ? std::nullopt : std::optional(stamps->second.last);
}

std::optional<StampLedger::Stamped> StampLedger::last_of(KeyTag key, std::string_view value) const {
  const auto stamps = stamps_of_values_.find({key, std::hash<std::string_view>()(value)});
  return stamps == stamps_of_values_.end() ? std::nullopt : std::optional(stamps->second.last);
}

size_t StampLedger::stamps_of(const OperationId& operation) const {
  const auto stamps = stamps_.find(without_api_token(operation));
  return stamps == stamps_.end() ? 0 : stamps->second.dots.size();
}

size_t StampLedger::stamps_of(KeyTag key, std::string_view value) const {
  const auto stamps = stamps_of_values_.find({key, std::hash<std::string_view>()(value)});
  return stamps == stamps_of_values_.end() ? 0 : stamps->second.dots.size();
}

}  // namespace ringkv::simulation
