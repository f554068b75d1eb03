#include "replication/index/check_step.h"

#include <memory>
#include <optional>

#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

// The commit thread derives each suspect again, and other writes wait meanwhile.
constexpr size_t kSuspectsOfStep = 256;
constexpr size_t kBytesOfStep = size_t{512} << 10;
// A look-up may have to wait for the disk, so it counts as this many bytes.
constexpr size_t kBytesOfLookUp = size_t{1} << 10;

class StepReader {
 public:
  StepReader(Engine& engine, const IndexedBuckets& buckets, const CheckStep& step, CheckFindings& findings)
      : engine_(engine), buckets_(buckets), step_(step), findings_(findings) {}

  Status run() {
    const bool of_records = step_.walk == CheckWalk::kRecords;
    const std::unique_ptr<Cursor> cursor = of_records ? seek_records(engine_, step_.ranges, step_.from, "")
                                                      : engine_.seek(Family::kIndexes, step_.from, "");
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
  struct Target {
    std::string_view bucket;
    EntryTarget record;
  };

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
      if (step_.is_summing) findings_.sums.toggle(parts->token, entry);
      if (step_.is_summing || !step_.ready.contains(index_of_entry(entry))) continue;
      std::string value;
      const Result<Lookup> found = engine_.get_in_passing(Family::kIndexes, entry, value);
      if (!found.ok()) return found.status();
      count({.seeks = 1});
      if (*found == Lookup::kAbsent) findings_.suspects.push_back({std::string(storage_key), entry});
    }
    return {};
  }

  Status check_entry(std::string_view entry) {
    const std::optional<Target> target = target_of(entry);
    if (step_.is_summing) {
      if (target) findings_.sums.toggle(target->record.token, entry);
      return {};
    }
    if (target && !contains_token(step_.ranges, target->record.token)) return {};
    const std::string key =
        target ? storage_key(target->record.token, target->bucket, target->record.key) : "";
    const Result<DueEntries> due = read_due_entries(engine_, buckets_, key);
    if (!due.ok()) return due.status();
    count({.seeks = 1, .bytes = due->record_bytes});
    if (!due->entries.contains(entry)) findings_.suspects.push_back({key, std::string(entry)});
    return {};
  }

  // Returns nothing if the entry belongs to no index.
  std::optional<Target> target_of(std::string_view entry) const {
    for (const auto& [stored_name, bucket] : buckets_) {
      for (const IndexDescription& index : bucket.indexes) {
        if (const std::optional<EntryTarget> record = target_of_entry(index, entry))
          return Target{stored_name, *record};
      }
    }
    return std::nullopt;
  }

  Engine& engine_;
  const IndexedBuckets& buckets_;
  const CheckStep& step_;
  CheckFindings& findings_;
  size_t bytes_ = 0;
};

}  // namespace

Status run_check_step(Engine& engine, const IndexedBuckets& buckets, const CheckStep& step,
                      CheckFindings& findings) {
  return StepReader(engine, buckets, step, findings).run();
}

}  // namespace ringkv
