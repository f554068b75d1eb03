#include "storage/compaction.h"

#include <map>
#include <string>

namespace ringkv {

uint64_t stored_bytes(const Engine& engine) {
  std::map<std::string, uint64_t> figures = engine.statistics();
  return figures["table_bytes"] + figures["blob_bytes"] + figures["memtable_bytes"];
}

Result<CompactReport> compact_store(Engine& engine) {
  const uint64_t before = stored_bytes(engine);
  for (const Family family :
       {Family::kData, Family::kDigests, Family::kHints, Family::kMeta, Family::kIndexes}) {
    if (Status status = engine.reclaim(family, "", above_all_keys()); !status.ok()) return status;
  }
  return CompactReport{.bytes_before = before, .bytes_after = stored_bytes(engine)};
}

}  // namespace ringkv
