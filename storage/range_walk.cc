#include "storage/range_walk.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/text.h"
#include "storage/merkle/hash_subset.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

// Who sends or takes them is busy for a millisecond, and requests of clients wait behind that.
constexpr size_t kRecordsMax = 128;
constexpr size_t kRecordsOfLongStepMax = 512;
constexpr size_t kHeadsMax = 512;
constexpr size_t kLeafBytesMax = size_t{1} << 20;  // of one that is looked at as a whole
constexpr size_t kBytesReadMax = size_t{8} << 20;  // in a step that may send nothing of what it reads

Status damaged(std::string_view storage_key, const Status& why) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  return corruption(cat("key ", display_key(parts ? parts->key : storage_key), ": ", why.message()));
}

class RangeWalk {
 public:
  RangeWalk(Engine& engine, const RangeStep& step)
      : engine_(engine), step_(step), from_(step.after.empty() ? std::string() : step.after + '\0') {
    slice_.last = step.after;
  }

  Result<RangeSlice> run() {
    Status status;
    if (!step_.leaves_elsewhere.empty()) {
      status = take_differences();
    } else if (!step_.storage_keys.empty()) {
      status = look_up();
    } else {
      status = walk();
    }
    if (!status.ok()) return status;
    return std::move(slice_);
  }

 private:
  Status walk() {
    if (step_.known.records > 0) {
      const Result<bool> equal = has_just(step_.known);
      if (!equal.ok()) return equal.status();
      slice_.equal = *equal;
      cursor_.reset();
    }
    for (uint32_t leaf = 0; leaf < kLeavesPerPartition; ++leaf) {
      if (!is_walked(leaf)) continue;
      const std::string lower = lower_of(leaf);
      Leaf* sum = from_ <= lower ? sum_of(leaf) : nullptr;
      if (slice_.equal && sum == nullptr) continue;
      go_to(std::max(lower, from_));
      const size_t bytes_before = bytes_;
      finishes_leaf_ = sum != nullptr;
      if (Status status = walk_leaf(upper_of(leaf), sum); !status.ok()) return status;
      if (full_ || ends_behind_leaf(bytes_ - bytes_before)) return {};
      if (!cursor_->valid() && !step_.sum_leaves) break;  // the other leaves are empty
    }
    slice_.at_end = true;
    return {};
  }

  // A step that ends inside a leaf reads the rest for its sum, and the next step reads that rest again. The
  // next leaf is probably as large as this one.
  bool ends_behind_leaf(size_t leaf_bytes) const {
    return step_.sum_leaves && cursor_->valid() &&
           (slice_.entries.size() >= usual_entries() || bytes_ + leaf_bytes > step_.bytes_max);
  }
  size_t usual_entries() const {
    if (!step_.records) return kHeadsMax;
    return step_.is_long ? kRecordsOfLongStepMax : kRecordsMax;
  }

  Status walk_leaf(const std::string& upper, Leaf* sum) {
    for (; is_below(upper); cursor_->next()) {
      const bool is_listed = !full_ && !slice_.equal && !is_behind_walk(cursor_->key());
      if (!is_listed && sum == nullptr) return {};
      Result<RecordHead> head = decode_record_head(cursor_->value());
      if (!head.ok()) return damaged(cursor_->key(), head.status());
      if (sum != nullptr) add_record(*head, *sum);
      if (is_listed) take(cursor_->key(), *std::move(head), cursor_->value());
      if (full_ && sum == nullptr) return {};
    }
    return cursor_->status();
  }

  // Reads no more records than the digest counts.
  Result<bool> has_just(const WindowDigest& wanted) {
    WindowDigest found;
    for (uint32_t leaf = 0; leaf < kLeavesPerPartition; ++leaf) {
      if (!is_walked(leaf)) continue;
      const std::string upper = upper_of(leaf);
      go_to(std::max(lower_of(leaf), from_));
      for (; is_below(upper) && !is_behind_walk(cursor_->key()); cursor_->next()) {
        if (found.records++ == wanted.records) return false;
        const Result<RecordHead> head = decode_record_head(cursor_->value());
        if (!head.ok()) return damaged(cursor_->key(), head.status());
        found.hash ^= head->hash;
      }
      if (Status status = cursor_->status(); !status.ok()) return status;
    }
    return found == wanted;
  }

  bool is_behind_walk(std::string_view position) const {
    return !step_.through.empty() && position > step_.through;
  }
  bool is_walked(uint32_t leaf) const {
    if (!step_.leaves[leaf]) return false;
    const std::string upper = upper_of(leaf);
    return (upper.empty() || upper > from_) && !is_behind_walk(lower_of(leaf));
  }

  // Returns nullptr if no sums are wanted.
  Leaf* sum_of(uint32_t leaf) { return step_.sum_leaves ? &slice_.sums[id_of(leaf)] : nullptr; }

  // One cursor for all leaves: to make one costs more than to move it, and a neighbour is where it stands. It
  // looks one record past each leaf: damage there fails the step too, and is found sooner.
  void go_to(const std::string& lower) {
    if (cursor_ == nullptr) {
      cursor_ = seek_records(engine_, step_.ranges, lower, upper_of(kLeavesPerPartition - 1));
    } else if (cursor_->valid() && cursor_->key() < lower) {
      cursor_->skip_to(lower);
    }
  }
  bool is_below(const std::string& upper) const {
    return cursor_->valid() && (upper.empty() || cursor_->key() < upper);
  }
  LeafId id_of(uint32_t leaf) const { return step_.partition * kLeavesPerPartition + leaf; }
  std::string lower_of(uint32_t leaf) const { return first_key_of_leaf(id_of(leaf), step_.ring_partitions); }
  std::string upper_of(uint32_t leaf) const { return end_key_of_leaf(id_of(leaf), step_.ring_partitions); }

  // Whole leaves: what a part of one adds up to says nothing. Where nothing can be told nothing is sent, so
  // what is read is bounded too.
  Status take_differences() {
    for (const LeafHash& other : step_.leaves_elsewhere) {
      if (full_ || bytes_read_ > kBytesReadMax) return {};
      LeafContents contents;
      const Result<bool> whole = read_leaf(other.leaf, contents);
      if (!whole.ok()) return whole.status();
      LeafAnswer& answer = slice_.answered.emplace_back(LeafAnswer{other.leaf, {}});
      if (!*whole) continue;
      Leaf here;
      for (const RecordHead& head : contents.heads) add_record(head, here);
      if (Leaf* sum = sum_of(other.leaf)) *sum = here;
      answer.hash = here.hash;
      take_difference(other, here.hash, contents);
    }
    slice_.at_end = true;
    return {};
  }

  struct LeafContents {
    std::vector<std::string> keys;
    std::vector<RecordHead> heads;
    std::vector<Hash128> hashes;
    std::string bytes;  // of all records, one behind the other; where records are asked for
    std::vector<size_t> ends;

    std::string_view record(size_t i) const {
      const size_t begin = i == 0 ? 0 : ends[i - 1];
      return std::string_view(bytes).substr(begin, ends[i] - begin);
    }
  };

  // False where there is too much of it.
  Result<bool> read_leaf(uint32_t leaf, LeafContents& contents) {
    const std::string upper = upper_of(leaf);
    size_t bytes = 0;
    for (go_to(lower_of(leaf)); is_below(upper); cursor_->next()) {
      if (contents.hashes.size() == step_.leaf_records_max || bytes > kLeafBytesMax) return false;
      Result<RecordHead> head = decode_record_head(cursor_->value());
      if (!head.ok()) return damaged(cursor_->key(), head.status());
      bytes += cursor_->value().size();
      bytes_read_ += cursor_->value().size();
      contents.keys.emplace_back(cursor_->key());
      contents.hashes.push_back(head->hash);
      contents.heads.push_back(*std::move(head));
      if (step_.records) contents.bytes += cursor_->value();
      contents.ends.push_back(contents.bytes.size());
    }
    if (Status status = cursor_->status(); !status.ok()) return status;
    return true;
  }

  void take_difference(const LeafHash& other, const Hash128& here, LeafContents& contents) {
    Hash128 difference = here;
    difference ^= other.hash;
    const std::optional<uint64_t> members = subset_with_xor(contents.hashes, difference);
    slice_.told[other.leaf] = members.has_value();
    for (size_t i = 0; members && i < contents.hashes.size(); ++i) {
      if ((*members >> i & 1) != 0)
        append(contents.keys[i], std::move(contents.heads[i]), contents.record(i));
    }
  }

  Status look_up() {
    std::string bytes;
    for (const std::string& key : step_.storage_keys) {
      const Result<Lookup> found = engine_.get(Family::kData, key, bytes);
      if (!found.ok()) return found.status();
      if (*found == Lookup::kAbsent) {
        slice_.last = key;
        continue;
      }
      Result<RecordHead> head = decode_record_head(bytes);
      if (!head.ok()) return damaged(key, head.status());
      take(key, *std::move(head), bytes);
      if (full_) return {};
    }
    slice_.at_end = true;
    return {};
  }

  // Where there is no room left for it, it stays for the next step.
  void take(std::string_view storage_key, RecordHead head, std::string_view bytes) {
    full_ = !slice_.entries.empty() && bytes_ + size_of(storage_key, head, bytes) > step_.bytes_max;
    if (!full_) append(storage_key, std::move(head), bytes);
  }
  void append(std::string_view storage_key, RecordHead head, std::string_view bytes) {
    bytes_ += size_of(storage_key, head, bytes);
    slice_.last = storage_key;
    slice_.entries.push_back({std::string(storage_key), std::move(head),
                              step_.records ? std::make_shared<const std::string>(bytes) : nullptr});
    const size_t entries = slice_.entries.size();
    full_ = bytes_ >= step_.bytes_max || entries >= step_.entries_max ||
            (entries >= usual_entries() && !finishes_leaf_);
  }
  size_t size_of(std::string_view storage_key, const RecordHead& head, std::string_view bytes) const {
    return storage_key.size() + head.dots.size() * sizeof(Dot) + sizeof(RangeEntry) +
           (step_.records || head.dots.empty() ? bytes.size() : 0);
  }

  Engine& engine_;
  const RangeStep& step_;
  const std::string from_;          // the lowest position of the walk
  std::unique_ptr<Cursor> cursor_;  // of the partition
  RangeSlice slice_;
  size_t bytes_ = 0;       // of the answer
  size_t bytes_read_ = 0;  // of whole leaves
  bool full_ = false;
  bool finishes_leaf_ = false;  // Only `bytes_max` ends the step inside this leaf.
};

}  // namespace

Result<RangeSlice> range_slice(Engine& engine, const RangeStep& step) {
  return RangeWalk(engine, step).run();
}

}  // namespace ringkv
