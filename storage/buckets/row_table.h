// The rows of all partitions, within a limit on their positions (docs/internals/storage.md#the-bucket-map).
// A partition is built if its rows are known. The table also sums up the rows of chosen partitions by bucket.
//
// A copy shares the rows of each partition with its original until one of them changes. Another thread may
// read a copy.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/buckets/packed_rows.h"
#include "storage/merkle/leaf_table.h"

namespace ringkv {

struct MapLimits {
  uint64_t positions_max = uint64_t{16} << 20;  // of all rows together
  // A row gives up its positions above both this many records and this part of its partition. A seek costs
  // as much as 30 steps of a walk. Only tests change these two.
  uint64_t short_list = 64;
  uint64_t parts_of_partition = 32;
};

// A change of one record.
struct RowChange {
  Partition partition = 0;
  MapPosition position = 0;
  Hash128 hash = {};  // the XOR of the record's hashes before and after
  RowCounts before = {};
  RowCounts after = {};
  std::string bucket = {};
  bool was_unclear = false;
  bool is_unclear = false;
};

// Says how a partition counts towards the sizes of the buckets.
enum class Counted : uint8_t { kNot, kAsCopy, kAsFirstOwner };

struct BucketTotals {
  __extension__ using Wide = unsigned __int128;

  RowCounts copies;        // of all partitions that count
  RowCounts first_owned;   // of those that count as kAsFirstOwner
  Wide squared_bytes = 0;  // the sum over the rows of `copies`

  void on_row_changed(Counted counted, const RowCounts& before, const RowCounts& after);
};

class RowTable {
 public:
  // The partitions without records are built.
  explicit RowTable(const LeafTable& leaves);
  void set_limits(const MapLimits& limits);

  uint32_t partitions() const { return static_cast<uint32_t>(partitions_.size()); }
  bool is_built(Partition partition) const { return partitions_[partition].is_built; }
  uint32_t unbuilt() const { return unbuilt_; }
  // These describe a built partition. Its hash is the XOR of the hashes of the records in its rows.
  const Hash128& hash(Partition partition) const { return partitions_[partition].hash; }
  const RowCounts& counts(Partition partition) const { return partitions_[partition].counts; }
  // How many of its records are unclear, in all buckets. Rows that release 0.7.0 has saved don't tell.
  std::optional<uint64_t> unclear(Partition partition) const { return partitions_[partition].unclear; }

  std::optional<BucketNumber> number_of(std::string_view bucket) const;
  std::vector<std::string> buckets() const;  // those that have a row
  // The results of these two are valid until the next change.
  BucketRow find(Partition partition, BucketNumber bucket) const;
  NamedRows rows_of(Partition partition) const;

  // Replaces the partition's rows, and makes it built.
  void install(Partition partition, const Hash128& hash, const NamedRows& rows,
               std::optional<uint64_t> unclear = {});
  void forget(Partition partition);
  // The partition must be built. Returns false if the change doesn't fit its row.
  bool apply(const RowChange& change);

  // Whether the row has no positions, although it is small and there is room for them.
  bool deserves_positions(Partition partition, const BucketRow& row) const;

  // A partition is saved if the store holds its present rows, or needs none.
  bool is_saved(Partition partition) const { return partitions_[partition].is_saved; }
  bool needs_saving(Partition partition) const { return is_built(partition) && !is_saved(partition); }
  void note_saved(Partition partition) { partitions_[partition].is_saved = true; }

  void set_counted(Partition partition, Counted counted);
  BucketTotals totals(std::string_view bucket, const CountsByPartition& left_out = {}) const;

  uint64_t positions() const { return positions_; }
  uint64_t memory_bytes() const { return memory_bytes_; }

 private:
  struct PartitionRows {
    std::shared_ptr<PackedRows> packed;  // It may be null if there are no rows.
    Hash128 hash;
    RowCounts counts;
    std::optional<uint64_t> unclear = 0;
    uint64_t positions = 0;
    Counted counted = Counted::kNot;
    bool is_built = true;
    bool is_saved = true;
  };
  struct Bucket {
    std::string name;
    uint32_t rows = 0;  // 0: its number is free
    BucketTotals totals = {};
  };

  BucketNumber take_number(std::string_view bucket);
  std::vector<std::pair<BucketNumber, BucketRow>> all_rows(Partition partition) const;
  bool is_too_long(const BucketRow& row, uint64_t records_of_partition) const;
  void replace_row(Partition partition, BucketNumber bucket, const BucketRow& before, const BucketRow& after);
  void remove_rows(Partition partition);
  void keep_to_limit();

  MapLimits limits_;
  std::vector<PartitionRows> partitions_;
  std::vector<Bucket> buckets_;  // by number
  std::map<std::string, BucketNumber, std::less<>> numbers_;
  uint32_t unbuilt_ = 0;
  uint64_t positions_ = 0;
  uint64_t memory_bytes_ = 0;
  std::string changed_positions_;  // It keeps its memory for the next change.
};

}  // namespace ringkv
