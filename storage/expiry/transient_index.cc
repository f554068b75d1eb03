#include "storage/expiry/transient_index.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/bytes.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr char kTransientPrefix = 't';
constexpr uint64_t kTransientBytesOfStep = uint64_t{8} << 20;
constexpr uint64_t kEntriesNotDueOfStep = 20'000;

class TransientWalk {
 public:
  TransientWalk(Engine& engine, const TransientStep& step) : engine_(engine), step_(step) {
    slice_.last = step.after;
  }

  Result<TransientSlice> run() {
    const std::string from = step_.after.empty() ? "" : step_.after + '\0';
    for (const TokenRange& range : step_.ranges) {
      if (range.last < token_at(from)) continue;
      // The upper bound keeps the cursor from stepping over the erased entries of other partitions.
      const std::string upper = range.last == kAllTokens.last
                                    ? std::string(1, kTransientPrefix + 1)
                                    : transient_key(position_before(range.last + 1));
      const std::unique_ptr<Cursor> cursor =
          engine_.seek(Family::kDigests, transient_key(std::max(from, position_before(range.first))), upper);
      for (; cursor->valid(); cursor->next()) {
        if (is_full()) return std::move(slice_);
        if (Status status = take(cursor->key().substr(1), cursor->value()); !status.ok()) return status;
      }
      if (!cursor->status().ok()) return cursor->status();
    }
    slice_.at_end = true;
    return std::move(slice_);
  }

 private:
  bool is_full() const {
    return slice_.entries.size() >= step_.records_max || slice_.record_bytes > kTransientBytesOfStep ||
           slice_.not_due >= kEntriesNotDueOfStep;
  }

  Status take(std::string_view storage_key, std::string_view value) {
    slice_.last = storage_key;
    const uint64_t due_ms = value.empty() ? 0 : ByteReader(value).varint();
    if (due_ms > step_.expired_until_ms) {
      pass_over({partition_of(token_at(storage_key), step_.ring_partitions), due_ms});
      return {};
    }
    TransientSlice::Entry entry{slice_.last, {}, due_ms};
    const Result<Lookup> found = engine_.get(Family::kData, storage_key, record_);
    if (!found.ok()) return found.status();
    if (*found == Lookup::kFound) {
      slice_.record_bytes += record_.size();
      Result<RecordOutline> outline = decode_record_outline(record_);
      if (!outline.ok()) return {};
      entry.outline = *std::move(outline);
    }
    slice_.entries.push_back(std::move(entry));
    return {};
  }

  void pass_over(const DueRecord& record) {
    ++slice_.not_due;
    std::vector<DueRecord>& first = slice_.first_not_due;
    if (first.empty() || first.back().partition != record.partition) first.push_back(record);
    first.back().due_ms = std::min(first.back().due_ms, record.due_ms);
  }

  Engine& engine_;
  const TransientStep& step_;
  TransientSlice slice_;
  std::string record_;
};

}  // namespace

std::string transient_key(std::string_view storage_key) {
  return std::string(1, kTransientPrefix).append(storage_key);
}

std::string transient_value(uint64_t due_ms) {
  std::string value;
  if (due_ms != 0) ByteWriter(value).varint(due_ms);
  return value;
}

Result<TransientSlice> transient_slice(Engine& engine, const TransientStep& step) {
  return TransientWalk(engine, step).run();
}

}  // namespace ringkv
