#include "replication/index/check_step.h"

#include <memory>

#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

// The commit thread derives each suspect again, and other writes wait meanwhile.
constexpr size_t kSuspectsOfStep = 256;
constexpr size_t kBytesOfStep = size_t{512} << 10;
// A look-up may have to wait for the disk, so it counts as this many bytes.
constexpr size_t kBytesOfLookUp = size_t{1} << 10;

class CheckStep {
 public:
  CheckStep(Engine& engine, const IndexedBuckets& buckets, const CheckState& state, CheckFindings& findings)
      : engine_(engine), buckets_(buckets), state_(state), findings_(findings) {}

  Status run(const TokenRanges& ranges) {
    const bool of_records = state_.walk == CheckWalk::kRecords;
    const std::unique_ptr<Cursor> cursor = of_records ? seek_records(engine_, ranges, state_.position, "")
                                                      : engine_.seek(Family::kIndexes, state_.position, "");
    for (; cursor->valid() && bytes_ < kBytesOfStep && findings_.suspects.size() < kSuspectsOfStep;
         cursor->next()) {
      count({.records = 1, .bytes = cursor->key().size() + cursor->value().size()});
      Status status = of_records ? check_record(cursor->key(), cursor->value()) : check_entry(cursor->key());
      if (!status.ok()) return status;
    }
    if (cursor->valid()) findings_.next = cursor->key();
    return cursor->valid() ? Status() : cursor->status();
  }

 private:
  void count(const DiskWork& work) {
    findings_.work += work;
    bytes_ += work.bytes + work.seeks * kBytesOfLookUp;
  }

  Status check_record(std::string_view storage_key, std::string_view record) {
    const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
    const auto named = parts ? buckets_.find(parts->bucket) : buckets_.end();
    if (!parts || named == buckets_.end()) return {};
    bytes_ += kBytesOfStep / kRecordsOfCheckStep;
    const DueEntries due(named->second, storage_key, record);
    for (const std::string& entry : due.entries) {
      if (!state_.ready.contains(index_of_entry(entry))) continue;
      std::string value;
      const Result<Lookup> found = engine_.get_in_passing(Family::kIndexes, entry, value);
      if (!found.ok()) return found.status();
      count({.seeks = 1});
      if (*found == Lookup::kAbsent) findings_.suspects.push_back({std::string(storage_key), entry});
    }
    return {};
  }

  Status check_entry(std::string_view entry) {
    const std::string storage_key = storage_key_of(entry);
    const Result<DueEntries> due = read_due_entries(engine_, buckets_, storage_key);
    if (!due.ok()) return due.status();
    count({.seeks = 1, .bytes = due->record_bytes});
    if (!due->entries.contains(entry)) findings_.suspects.push_back({storage_key, std::string(entry)});
    return {};
  }

  // Returns an empty key if the entry belongs to no index.
  std::string storage_key_of(std::string_view entry) const {
    for (const auto& [stored_name, bucket] : buckets_) {
      for (const IndexDescription& index : bucket.indexes) {
        if (const std::optional<EntryTarget> target = target_of_entry(index, entry))
          return storage_key(target->token, stored_name, target->key);
      }
    }
    return {};
  }

  Engine& engine_;
  const IndexedBuckets& buckets_;
  const CheckState& state_;
  CheckFindings& findings_;
  size_t bytes_ = 0;
};

}  // namespace

Status run_check_step(Engine& engine, const IndexedBuckets& buckets, const CheckState& state,
                      const TokenRanges& ranges, CheckFindings& findings) {
  return CheckStep(engine, buckets, state, findings).run(ranges);
}

}  // namespace ringkv
