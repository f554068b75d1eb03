#include "storage/scan.h"

#include <algorithm>
#include <utility>

#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "storage/fingerprints.h"
#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"
#include "storage/typed/renewed_values.h"

namespace ringkv {
namespace {

constexpr size_t kAnswerBytesMax = size_t{1} << 20;
constexpr size_t kRecordsSeenMax = 20'000;
constexpr size_t kSeenBytesMax = size_t{16} << 20;
// The coordinator mostly discards the records beyond those that it needs, so larger ones aren't read.
constexpr size_t kSpareRecordBytesMax = 1024;
constexpr size_t kReservedRecordsMax = 1024;

// Neighbouring partitions are one range of storage keys.
struct KeyRange {
  std::string lower;
  std::string upper;  // empty: to the end
  LeafId last_leaf = 0;

  bool is_empty() const { return !upper.empty() && upper <= lower; }
  void start_at_least_at(const std::string& position) {
    if (position > lower) lower = position;
  }
  void end_at_most_at(const std::string& position, uint32_t ring_partitions) {
    if (position.empty() || (!upper.empty() && upper <= position)) return;
    upper = position;
    last_leaf = leaf_at(position, ring_partitions);
  }
};

// Returns what the step has yet to walk, in the order of the walk.
std::vector<KeyRange> ranges_of(const ScanStep& step) {
  std::vector<KeyRange> ranges;
  for (size_t i = 0; i < step.partitions.size(); ++i) {
    const Partition partition = step.partitions[i];
    if (partition >= step.ring_partitions) break;
    if (i == 0 || step.partitions[i - 1] + 1 != partition)
      ranges.push_back({.lower = first_storage_key(partition, step.ring_partitions)});
    ranges.back().upper = end_storage_key(partition, step.ring_partitions);
    ranges.back().last_leaf = (partition + 1) * kLeavesPerPartition - 1;
  }
  for (KeyRange& range : ranges) {
    range.start_at_least_at(step.bounds.lower);
    range.end_at_most_at(step.bounds.upper, step.ring_partitions);
    if (step.bounds.reverse) {
      range.end_at_most_at(step.after, step.ring_partitions);
    } else if (!step.after.empty()) {
      range.start_at_least_at(step.after + '\0');  // the least key behind it
    }
  }
  std::erase_if(ranges, [](const KeyRange& range) { return range.is_empty(); });
  if (step.bounds.reverse) std::reverse(ranges.begin(), ranges.end());
  return ranges;
}

class Walk {
 public:
  Walk(Engine& engine, const ScanStep& step) : engine_(engine), step_(step) { slice_.last = step.after; }

  Result<ScanSlice> run() {
    slice_.records.reserve(std::min(step_.records_max, kReservedRecordsMax));
    for (const KeyRange& range : ranges_of(step_)) {
      if (Status status = step_.sum_leaves ? walk_and_sum(range) : walk(range); !status.ok()) return status;
      if (full()) break;
    }
    slice_.at_end = !full();
    if (step_.compares()) compare();
    return std::move(slice_);
  }

 private:
  bool full() const {
    const size_t records = slice_.records.size();
    if (step_.records_needed != 0 && records >= step_.records_needed &&
        bytes_ > records * kSpareRecordBytesMax)
      return true;
    return slice_.records.size() >= step_.records_max || bytes_ >= kAnswerBytesMax ||
           slice_.records_seen >= kRecordsSeenMax || slice_.bytes_seen >= kSeenBytesMax;
  }

  std::unique_ptr<Cursor> open(std::string_view lower, std::string_view upper, Caching caching) {
    return step_.bounds.reverse ? engine_.seek_back(Family::kData, lower, upper, caching)
                                : seek_records(engine_, step_.ranges, lower, upper, caching);
  }

  // Clients read the same part of a group again and again, such as its latest keys.
  Status walk(const KeyRange& range) {
    const std::unique_ptr<Cursor> cursor =
        open(range.lower, range.upper, step_.bounds.only_token() ? Caching::kOn : Caching::kOff);
    while (cursor->valid() && !full()) {
      if (Status status = look_at(*cursor); !status.ok()) return status;
      if (!full()) cursor->next();
    }
    return cursor->status();
  }

  // The cursor covers whole leaves, so it begins before the range and ends behind it.
  Status walk_and_sum(const KeyRange& range) {
    LeafId first = leaf_at(range.lower, step_.ring_partitions);
    LeafId last = range.last_leaf;
    const std::unique_ptr<Cursor> cursor = open(first_key_of_leaf(first, step_.ring_partitions),
                                                end_key_of_leaf(last, step_.ring_partitions), Caching::kOff);
    const ScanBounds wanted{range.lower, range.upper};
    for (; cursor->valid() && !full(); cursor->next()) {
      add_to_sums(*cursor);
      if (!wanted.contains(cursor->key())) continue;
      if (Status status = look_at(*cursor); !status.ok()) return status;
    }
    if (full()) {
      const LeafId reached = std::clamp(leaf_at(slice_.last, step_.ring_partitions), first, last);
      (step_.bounds.reverse ? first : last) = reached;
    }
    complete_sums(*cursor, first, last);
    return cursor->status();
  }

  Status look_at(const Cursor& at) {
    ++slice_.records_seen;
    slice_.bytes_seen += at.key().size() + at.value().size();
    slice_.last = at.key();
    return take(at.key(), at.value());
  }

  void add_to_sums(const Cursor& at) {
    add_stored_record(at.key(), at.value(), slice_.sums[leaf_at(at.key(), step_.ring_partitions)]);
  }

  // Reads the rest of the leaf that the walk has reached, and lists the leaves in which nothing was found.
  void complete_sums(Cursor& cursor, LeafId first, LeafId last) {
    for (; cursor.valid(); cursor.next()) {
      const LeafId leaf = leaf_at(cursor.key(), step_.ring_partitions);
      if (leaf < first || leaf > last) break;
      add_to_sums(cursor);
    }
    for (LeafId leaf = first; leaf <= last; ++leaf) {
      const Token token = first_token_of(leaf, step_.ring_partitions * kLeavesPerPartition);
      if (contains_token(step_.ranges, token)) slice_.sums.try_emplace(leaf);
    }
  }

  bool is_wanted(const StorageKeyParts& parts) const {
    if (step_.selection && !step_.selection->reads_any_of(parts.token, parts.token)) return false;
    if (step_.reads_all_buckets()) return parts.bucket != kSlotBucket;
    return parts.bucket == step_.bucket && parts.key.starts_with(step_.prefix);
  }

  static Status damage_of(const StorageKeyParts& parts, const Status& why) {
    return corruption(cat("key ", display_key(parts.key), ": ", why.message()));
  }

  // A record without a value or an intent gives a backup no line, so it counts as absent.
  Status take_fingerprint(const StorageKeyParts& parts, std::string_view bytes) {
    const Result<RecordHead> head = decode_record_head(bytes);
    if (!head.ok()) return damage_of(parts, head.status());
    if (head->content_bytes != 0 || encodes_intent(bytes))
      add_fingerprint({parts.token, head->hash.low}, found_);
    return {};
  }

  // A step may have seen only a part of its last token. That token then counts as changed.
  void compare() {
    const Token last = slice_.at_end ? kAllTokens.last : token_at(slice_.last);
    if (!slice_.at_end) {
      add_fingerprint({last, kNoFingerprint}, found_);
      slice_.last = position_before(last) + '\xff';
    }
    slice_.changed = changed_tokens(intersection(step_.compared, {{0, last}}), found_, *step_.selection);
  }

  Status take(std::string_view storage_key, std::string_view bytes) {
    const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
    if (!parts) return corruption(cat("record under ", display_key(storage_key), " has no key"));
    if (!is_wanted(*parts)) return {};
    if (step_.compares()) return take_fingerprint(*parts, bytes);
    outline_.clear();
    if (const std::optional<PlainValue> plain = plain_value_of(bytes)) {
      if (!step_.values) encode_without_value(bytes, *plain, outline_);
      add({storage_key, step_.values ? bytes : outline_, plain->stripped});
      return {};
    }
    Result<RecordOutline> outline = decode_record_outline(bytes);
    if (!outline.ok()) return damage_of(*parts, outline.status());
    const RecordHead& head = outline->head;
    const bool stays_whole = step_.values || (step_.whole_intents && encodes_intent(bytes));
    if (!stays_whole)
      encode_record({head.context, std::move(outline->versions)}, head.hash, head.content_bytes, outline_);
    add({storage_key, stays_whole ? bytes : outline_, head.context.stripped});
    return {};
  }

  void add(const ScanRecord& record) {
    bytes_ += record.storage_key.size() + record.bytes.size();
    ByteArena& arena = slice_.arena;
    slice_.records.push_back({arena.keep(record.storage_key), arena.keep(record.bytes), record.stripped});
  }

  Engine& engine_;
  const ScanStep& step_;
  ScanSlice slice_;
  std::vector<TokenFingerprint> found_;  // only in a comparison
  std::string outline_;  // It holds the present record without its values, and keeps its memory for the next.
  size_t bytes_ = 0;
};

}  // namespace

std::vector<std::string> live_values(Record record, uint64_t now_ms) {
  std::vector<std::string> values;
  for (Version& version : record.versions) {
    if (!is_live(version, now_ms)) continue;
    std::string value = as_plain_value(std::move(version)).value.take();
    if (std::find(values.begin(), values.end(), value) == values.end()) values.push_back(std::move(value));
  }
  return values;
}

std::optional<TokenRange> tokens_left(const ScanStep& step) {
  const std::string& from = std::max(step.after, step.bounds.lower);
  const Token reached = token_at(from);
  const bool is_done = from.size() > sizeof(Token);
  const Token last = step.bounds.upper.empty() ? kAllTokens.last : token_at(step.bounds.upper) - 1;
  if (reached > last || (is_done && reached == last)) return std::nullopt;
  return TokenRange{is_done ? reached + 1 : reached, last};
}

Result<ScanSlice> scan_slice(Engine& engine, const ScanStep& step) {
  if (!step.expiries) return Walk(engine, step).run();
  Result<ExpiredKeys> expired = find_expired_keys(engine, step.bucket, *step.expiries);
  if (!expired.ok()) return expired.status();
  return ScanSlice{.expired = *std::move(expired)};
}

}  // namespace ringkv
