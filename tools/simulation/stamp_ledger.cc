#include "tools/simulation/stamp_ledger.h"

#include <algorithm>

#include "base/check.h"
#include "storage/record_codec.h"

namespace ringkv::simulation {

void StampLedger::wrote(std::string_view record, Stamped now) {
  const Result<RecordOutline> outline = decode_record_outline(record);
  CHECK(outline.ok());
  for (const Version& version : outline->versions) {
    if (!version.operation) continue;
    Stamps& stamps = stamps_[version.operation];
    if (std::find(stamps.dots.begin(), stamps.dots.end(), version.dot) != stamps.dots.end()) continue;
    stamps.dots.push_back(version.dot);
    stamps.last = now;
  }
}

std::optional<StampLedger::Stamped> StampLedger::last_of(const OperationId& operation) const {
  const auto stamps = stamps_.find(operation);
  return stamps == stamps_.end() ? std::nullopt : std::optional(stamps->second.last);
}

}  // namespace ringkv::simulation
