// Tells where the committed records of each bucket lie, and how many there are, without reading the disk
// (docs/internals/storage.md#the-bucket-map). The map follows the store's batches. It must never hide a
// record, so a partition is walked whenever its rows are unknown or in doubt.
//
// All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/buckets/partition_count.h"
#include "storage/buckets/partition_tally.h"
#include "storage/buckets/row_table.h"

namespace ringkv {

struct MapSearch {
  std::span<const std::string> buckets;        // their stored names
  std::span<const Partition> partitions = {};  // in order; empty: all
  Token from = 0;
  // The search ends once it has found so many records. The rest of the ring is then one range.
  size_t records_wanted = 0;
};

class BucketMap {
 public:
  // `leaves` outlives the map. The table must show the committed records.
  BucketMap(const LeafTable& leaves, RowTable table);
  void adopt(RowTable table);

  // Call these two for each staged change. A drop comes before the partition's leaves are cleared.
  void on_change(Token token, std::string_view storage_key, const RecordHead& before,
                 const RecordHead& after);
  void on_drop(Partition partition);
  void on_batch_closed();
  void on_committed();

  // Every committed record of the buckets, from that token on and in those partitions, lies in the result.
  TokenRanges find(const MapSearch& search);
  // Counts the bucket's committed keys. It leaves out the partitions in which only a walk can do that.
  std::vector<PartitionCount> count(std::string_view bucket, std::span<const Partition> partitions);

  bool wants_build() const { return !to_build_.empty(); }
  // Returns the next partitions to build, which have about `keys_max` keys together. The caller must pin the
  // engine in the same turn, and no batch may be under way.
  std::vector<Partition> begin_build(uint64_t keys_max);
  // `found` has the partition's records in that pin. Returns false if some of them are lost.
  bool finish_build(Partition partition, const PartitionTally& found);
  // The partition can't be read. It and the unfinished ones are built later.
  void abandon_build(Partition unreadable);

  // Corrects the partition's rows and returns false if they differ from `found`. Records that were read while
  // the partition changed prove nothing, and are ignored.
  bool verify(Partition partition, const PartitionTally& found);

  const RowTable& table() const { return table_; }
  void set_counted(Partition partition, Counted counted) { table_.set_counted(partition, counted); }
  void note_saved(Partition partition) { table_.note_saved(partition); }
  uint64_t built() const { return built_; }  // partitions, in this boot
  // How often the rows of a partition were found to be wrong.
  uint64_t corrections() const { return corrections_; }

 private:
  struct Change {
    RowChange of_row;
    bool drops_partition = false;
  };
  struct Build {
    Hash128 pinned_hash;
    std::vector<RowChange> later = {};  // They were committed after the pin.
  };
  using HashChanges = std::map<Partition, Hash128>;

  void apply(const RowChange& change);
  void clear(Partition partition);
  void distrust(Partition partition);
  HashChanges uncommitted() const;
  Hash128 committed_hash(Partition partition, const HashChanges& uncommitted) const;
  size_t add_ranges(Partition partition, const std::vector<BucketNumber>& buckets, Token from, size_t wanted,
                    TokenRanges& ranges);

  const LeafTable& leaves_;
  RowTable table_;
  std::vector<Change> open_;
  std::vector<Change> under_way_;
  std::set<Partition> to_build_;  // These are unbuilt, deserve more positions, or can't be counted.
  std::set<Partition> damaged_;   // These have a record that can't be decoded, so a build gives no positions.
  std::map<Partition, Build> builds_;
  Partition next_to_build_ = 0;
  uint64_t built_ = 0;
  uint64_t corrections_ = 0;
};

}  // namespace ringkv
